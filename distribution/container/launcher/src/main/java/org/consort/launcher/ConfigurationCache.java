package org.consort.launcher;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** The configurations that Felix Config Admin keeps in the bundle cache between starts. */
final class ConfigurationCache {

    private static final String FROM_FILE = "felix.fileinstall.filename=";

    /**
     * Marks a configuration that belongs to a feature. The deployer writes such a configuration again after the node
     * has joined, if the group still has the feature.
     */
    private static final String FROM_FEATURE = ".consort.feature.group=";

    /** The HTTP API writes this configuration once its access check is in place. A killed process leaves it behind. */
    private static final String OF_FELIX_HTTP = "service.pid=\"org.apache.felix.http\"";

    private ConfigurationCache() {}

    /**
     * Deletes the cached configurations that are recreated from other sources. Configurations from files are deleted
     * because they would otherwise apply until File Install reads the files again, and forever if a file is gone or
     * invalid. The configurations of features are deleted too, as is the configuration of Felix HTTP, which would open
     * a port without an access check. Call this method while the home is locked, and before any bundle starts.
     */
    static void dropDerived(Path bundleCache) throws IOException {
        try (Stream<Path> bundles = Files.list(bundleCache)) {
            for (Path store : bundles.map(bundle -> bundle.resolve("data/config"))
                    .filter(Files::isDirectory)
                    .toList()) {
                dropIn(store);
            }
        }
    }

    private static void dropIn(Path store) throws IOException {
        try (Stream<Path> files = Files.walk(store)) {
            for (Path file :
                    files.filter(each -> each.toString().endsWith(".config")).toList()) {
                if (Files.readAllLines(file, StandardCharsets.ISO_8859_1).stream()
                        .anyMatch(line -> line.startsWith(FROM_FILE)
                                || line.startsWith(FROM_FEATURE)
                                || line.equals(OF_FELIX_HTTP))) {
                    Files.delete(file);
                }
            }
        }
    }
}
