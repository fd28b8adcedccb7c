package org.consort.launcher;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Stream;

/** The configurations that Felix Config Admin keeps in the bundle cache between starts. */
final class ConfigurationCache {

    private static final String FROM_FILE = "felix.fileinstall.filename=";

    private ConfigurationCache() {}

    /**
     * Deletes those that came from files, which File Install reads again. Otherwise they would be in force until then, and for ever if the file is
     * gone or invalid. Call it when the framework has locked the cache, and before bundles start.
     */
    static void dropCopiesOfFiles(Path bundleCache) throws IOException {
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
                        .anyMatch(line -> line.startsWith(FROM_FILE))) {
                    Files.delete(file);
                }
            }
        }
    }
}
