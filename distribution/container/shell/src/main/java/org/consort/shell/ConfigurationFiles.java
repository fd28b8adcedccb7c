package org.consort.shell;

import java.io.File;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.consort.Health.Problem;
import org.consort.internal.osgi.ConfigurationFile;
import org.consort.internal.osgi.ProblemCode;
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
            return List.of(ProblemCode.CONFIGURATION_REJECTED.of(
                    "etc/", "etc/ can't be read: check its owner and permissions"));
        }
        return Stream.of(files)
                .sorted()
                .flatMap(file -> problem(context, file, pids).stream())
                .toList();
    }

    private static Optional<Problem> problem(BundleContext context, File file, List<String> pids) {
        String name = "etc/" + file.getName();
        if (!name.endsWith(".cfg")) {
            return Optional.of(
                    ProblemCode.CONFIGURATION_REJECTED.of(name, name + " is not read: its name must end with .cfg"));
        }
        try {
            Optional<String> mistake =
                    new ConfigurationFile(context, file.toPath()).text().mistake();
            if (mistake.isPresent()) {
                return Optional.of(ProblemCode.CONFIGURATION_REJECTED.of(name, name + " " + mistake.get()));
            }
        } catch (IOException e) {
            return Optional.of(ProblemCode.CONFIGURATION_REJECTED.of(
                    name,
                    name + " can't be read: " + e + ". Correct its owner and permissions, then touch it to reload it"));
        }
        return pids.contains(file.getName().replaceFirst("\\.cfg$", "").replaceFirst("-", "~"))
                ? Optional.empty()
                : Optional.of(ProblemCode.CONFIGURATION_PENDING.of(
                        name, name + " has not been applied yet: if this persists, see the files in log/"));
    }
}
