package org.consort.config;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.Properties;
import java.util.Set;
import java.util.stream.Collectors;
import org.consort.internal.osgi.ConfigurationText;

/**
 * What Config Admin does not say about the file of a configuration.
 *
 * @param stamp the file's time and size, by which File Install detects changes too
 * @param variables the keys whose values File Install takes from variables
 */
record FileFacts(String stamp, Set<String> variables) {

    /** For a configuration without a file. */
    static final FileFacts NONE = new FileFacts("", Set.of());

    /**
     * Reads a file. Returns empty if the file can't be read, or lacks one of the expected keys, which happens while it
     * is being written.
     */
    static Optional<FileFacts> read(String uri, String encoding, Set<String> expected) {
        Properties lines = new Properties();
        String stamp;
        try {
            Path file = Path.of(URI.create(uri));
            byte[] bytes = Files.readAllBytes(file);
            stamp = Files.getLastModifiedTime(file) + " " + bytes.length;
            if (uri.endsWith(".json")) {
                // Karaf replaces no variables when it reads JSON.
                return Optional.of(new FileFacts(stamp, Set.of()));
            } else if (bytes.length > 0 && bytes[0] == '<') {
                lines.loadFromXML(new ByteArrayInputStream(bytes));
            } else {
                lines.putAll(new ConfigurationText(new String(bytes, encoding), variable -> null).written());
            }
        } catch (IOException | RuntimeException reportedByCaller) {
            return Optional.empty();
        }
        Set<String> keys = Values.newKeySet();
        keys.addAll(lines.stringPropertyNames());
        if (!keys.containsAll(expected)) {
            return Optional.empty();
        }
        return Optional.of(new FileFacts(
                stamp,
                lines.stringPropertyNames().stream()
                        .filter(key -> lines.getProperty(key, "").contains("${"))
                        .collect(Collectors.toSet())));
    }
}
