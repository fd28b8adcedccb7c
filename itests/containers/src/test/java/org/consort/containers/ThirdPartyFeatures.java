package org.consort.containers;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.function.IntUnaryOperator;
import java.util.stream.Stream;

/** Features with bundles from Felix, Sling and Karaf. The Maven profile {@code features} downloads them. */
final class ThirdPartyFeatures {

    static final String EVENTS = "events";
    static final String COMPILER = "compiler";

    /** A feature that resolves only if {@link #EVENTS} is installed. */
    static final String PROPERTIES = "properties";

    static final List<String> NAMES = List.of(EVENTS, PROPERTIES, COMPILER, "settings", "threads", "jdbc");

    private static final String FELIX = "org.apache.felix:org.apache.felix.";
    private static final String SLING = "org.apache.sling:org.apache.sling.";

    /** A bundle that two features share. */
    private static final String COORDINATOR = FELIX + "coordinator:1.0.2";

    /** The bundles of each feature. A {@code |} separates the alternative versions of a bundle. */
    private static final Map<String, List<String>> BUNDLES = Map.of(
            EVENTS,
            List.of(FELIX + "eventadmin:1.6.2|1.6.4"),
            PROPERTIES,
            List.of(SLING + "commons.osgi:2.4.0|2.4.2"),
            COMPILER,
            List.of(SLING + "commons.compiler:2.3.6|2.4.0", SLING + "commons.classloader:1.4.2|1.4.4"),
            "settings",
            List.of(SLING + "settings:1.3.10|1.4.2", SLING + "discovery.api:1.0.2|1.0.4", FELIX + "shell:1.4.3"),
            "threads",
            List.of(SLING + "commons.threads:3.2.4|3.2.6", COORDINATOR),
            "jdbc",
            List.of(
                    "org.apache.karaf.jdbc:org.apache.karaf.jdbc.core:4.4.9|4.4.10",
                    "org.osgi:org.osgi.service.jdbc:1.1.0",
                    FELIX + "dependencymanager:4.6.0|4.6.1",
                    COORDINATOR));

    private final Path folder;

    /** Copies the jars to the folder in which the features will be written. */
    ThirdPartyFeatures(Path folder) throws IOException {
        this.folder = folder;
        try (Stream<Path> jars = Files.list(Path.of("target", "third-party"))) {
            for (Path jar : jars.toList()) {
                Files.copy(jar, folder.resolve(jar.getFileName()));
            }
        }
    }

    /**
     * Creates a version of a feature.
     *
     * @param choice is given the number of available versions of a bundle, and returns the index of the version to use
     */
    TestFeature version(String name, int number, IntUnaryOperator choice) {
        TestFeature feature = new TestFeature(folder, name, number);
        for (String bundle : BUNDLES.get(name)) {
            int split = bundle.lastIndexOf(':') + 1;
            String[] versions = bundle.substring(split).split("\\|", -1);
            feature.bundle(bundle.substring(0, split) + versions[choice.applyAsInt(versions.length)]);
        }
        return switch (name) {
            case EVENTS ->
                feature.configure(
                        "org.apache.felix.eventadmin.impl.EventAdmin",
                        Map.of("org.apache.felix.eventadmin.Timeout", 5000 + number));
            case "threads" ->
                feature.configure(
                        "org.apache.sling.commons.threads.impl.DefaultThreadPool.factory~test",
                        Map.of("name", "pool-" + number));
            default -> feature;
        };
    }
}
