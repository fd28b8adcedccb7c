package org.consort.launcher.client;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;

/**
 * Remembers the data directory that the container of a home has used last. The configuration does not tell, because it
 * may have been edited since, or may use variables that have other values in another process.
 */
public record DataLocation(Path home) {

    private static final String FILE = "run/data-directory";

    /** Returns the directory of the running container, or of the last one, or else the configured directory. */
    public Path inUse() throws IOException {
        Optional<Path> last = last();
        return last.isPresent() ? last.get() : new EtcFolder(home).dataDirectory();
    }

    /** Records the directory of a container that is starting. A path within the home stays valid if the home moves. */
    public void record(Path data) throws IOException {
        if (!last().equals(Optional.of(data))) {
            Files.writeString(home.resolve(FILE), String.valueOf(data.startsWith(home) ? home.relativize(data) : data));
        }
    }

    /** Throws if a container with this directory would leave the state of a group behind in the last one. */
    public void check(Path data) throws IOException {
        Path last = last().orElse(data);
        if (last.equals(data)) {
            return;
        }
        for (Path log : HomeFolders.list(last)) {
            if (hasState(log) && !hasState(data.resolve(log.getFileName()))) {
                throw new IOException("the node's state is in " + log + ", but its data directory would now be " + data
                        + ": correct consort.data or its variables, or move the files. To start without that state,"
                        + " delete " + home.resolve(FILE));
            }
        }
    }

    /** Returns true if a group's folder has a log, a saved state or a backup. */
    public static boolean hasState(Path log) {
        String[] files = log.toFile().list((folder, name) -> name.matches(".*\\.snapshot|saved-.*|backup"));
        return String.valueOf(log.getFileName()).startsWith("log-") && files != null && files.length > 0;
    }

    private Optional<Path> last() throws IOException {
        Path file = home.resolve(FILE);
        return Files.exists(file) ? Optional.of(home.resolve(Files.readString(file))) : Optional.empty();
    }
}
