package org.consort.shell;

import java.io.File;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.stream.Stream;
import org.consort.shell.Problems.Problem;

/**
 * Finds Consort's files in {@code etc/} that are unreadable or have not been applied. File Install only writes a log
 * message if it cannot read a file.
 */
final class ConfigurationFiles {

    private ConfigurationFiles() {}

    /** Compares the files with the PIDs that Config Admin has. */
    static List<Problem> problems(Path etc, List<String> pids) {
        File[] files =
                etc.toFile().listFiles((folder, name) -> name.startsWith("org.consort.") && name.endsWith(".cfg"));
        if (files == null) {
            return List.of(new Problem("etc/ can't be read: check its owner and permissions", true));
        }
        return Stream.of(files)
                .sorted()
                .flatMap(file -> problem(file, pids).stream())
                .toList();
    }

    private static Optional<Problem> problem(File file, List<String> pids) {
        String name = "etc/" + file.getName();
        Properties settings = new Properties();
        try {
            String text = new String(Files.readAllBytes(file.toPath()), StandardCharsets.UTF_8);
            settings.load(new StringReader(text.replaceFirst("^\ufeff", "")));
        } catch (IOException e) {
            return Optional.of(new Problem(
                    name + " can't be read: " + e + ". Correct its owner and permissions, then touch it to reload it",
                    true));
        } catch (IllegalArgumentException e) {
            return Optional.of(new Problem(
                    name + " can't be read: " + e.getMessage() + " Write each backslash as two backslashes", true));
        }
        if (settings.toString().contains("\ufffd")) {
            return Optional.of(new Problem(name + " has a setting that is not UTF-8: save it as UTF-8", true));
        }
        return pids.contains(file.getName().replaceFirst("\\.cfg$", "").replaceFirst("-", "~"))
                ? Optional.empty()
                : Optional.of(new Problem(
                        name + " has not been applied yet: if this persists, see the files in log/", false));
    }
}
