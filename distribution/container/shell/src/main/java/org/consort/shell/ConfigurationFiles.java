package org.consort.shell;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.consort.internal.osgi.ConfigurationFile;
import org.consort.shell.Problems.Problem;
import org.osgi.framework.BundleContext;

/**
 * Finds Consort's files in {@code etc/} that are unreadable or have not been applied. File Install only writes a log
 * message if it cannot read a file.
 */
final class ConfigurationFiles {

    private ConfigurationFiles() {}

    /** Compares the files with the PIDs that Config Admin has. */
    static List<Problem> problems(BundleContext context, Path etc, List<String> pids) {
        File[] files = etc.toFile()
                .listFiles((folder, name) -> name.matches("(?i)org\\.consort\\..*\\.(cfg|cfg\\.txt|conf|properties)"));
        if (files == null) {
            return List.of(new Problem("etc/ can't be read: check its owner and permissions", true));
        }
        return Stream.of(files)
                .sorted()
                .flatMap(file -> problem(context, file, pids).stream())
                .toList();
    }

    private static Optional<Problem> problem(BundleContext context, File file, List<String> pids) {
        String name = "etc/" + file.getName();
        if (!name.endsWith(".cfg")) {
            return Optional.of(new Problem(name + " is not read: its name must end with .cfg", true));
        }
        try {
            Optional<String> mistake =
                    new ConfigurationFile(context, file.toPath()).text().mistake();
            if (mistake.isPresent()) {
                return Optional.of(new Problem(name + " " + mistake.get(), true));
            }
        } catch (IOException e) {
            return Optional.of(new Problem(
                    name + " can't be read: " + e + ". Correct its owner and permissions, then touch it to reload it",
                    true));
        }
        return pids.contains(file.getName().replaceFirst("\\.cfg$", "").replaceFirst("-", "~"))
                ? Optional.empty()
                : Optional.of(new Problem(
                        name + " has not been applied yet: if this persists, see the files in log/", false));
    }
}
