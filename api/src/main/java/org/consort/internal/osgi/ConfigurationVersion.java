package org.consort.internal.osgi;

import java.lang.reflect.Array;
import java.net.URI;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.consort.spi.Settings;
import org.osgi.framework.BundleContext;
import org.osgi.framework.Constants;

/**
 * One version of a configuration in Config Admin.
 *
 * @param file the file from which File Install has read the configuration, if any
 * @param settings the settings as strings, without the container's own keys. Arrays and collections are comma-separated
 *     lists
 */
public record ConfigurationVersion(String pid, Optional<Path> file, Map<String, String> settings) {

    /** Creates a configuration version from the properties of an OSGi component or configuration. */
    public static ConfigurationVersion of(Map<String, ?> properties) {
        Map<String, String> settings = new TreeMap<>();
        properties.forEach((key, value) -> settings.put(key, text(value)));
        Optional<Path> file = file(settings.getOrDefault("felix.fileinstall.filename", ""));
        String pid = settings.getOrDefault(Constants.SERVICE_PID, "");
        settings.keySet().removeIf(Settings::isContainerKey);
        return new ConfigurationVersion(pid, file, Map.copyOf(settings));
    }

    /**
     * Returns the settings of a component that does not use a {@link ManagedConfiguration}.
     *
     * @throws IllegalArgumentException if the configuration's file has a {@linkplain ConfigurationText#mistake mistake}
     */
    public static Map<String, String> checkedSettings(BundleContext context, Map<String, ?> properties) {
        ConfigurationVersion version = of(properties);
        ConfigurationFile.of(context, version)
                .flatMap(ConfigurationFile::mistake)
                .ifPresent(mistake -> {
                    throw new IllegalArgumentException(version.source() + " " + mistake);
                });
        return version.settings();
    }

    /** Returns the name of the configuration for messages to the operator, such as {@code etc/org.consort.node.cfg}. */
    String source() {
        return file.map(path -> path.subpath(Math.max(0, path.getNameCount() - 2), path.getNameCount()))
                .map(Path::toString)
                .orElse("configuration " + pid);
    }

    private static Optional<Path> file(String uri) {
        try {
            return uri.startsWith("file:") ? Optional.of(Path.of(URI.create(uri))) : Optional.empty();
        } catch (IllegalArgumentException notFromFileInstall) {
            return Optional.empty();
        }
    }

    private static String text(Object value) {
        if (value instanceof Collection<?> many) {
            return text(many.toArray());
        }
        return value.getClass().isArray()
                ? IntStream.range(0, Array.getLength(value))
                        .mapToObj(index -> String.valueOf(Array.get(value, index)))
                        .collect(Collectors.joining(","))
                : value.toString().trim();
    }
}
