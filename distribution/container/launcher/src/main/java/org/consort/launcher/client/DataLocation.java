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

    /** Has the mount point of the data directory, if the home is on another disk. */
    private static final String MOUNT_FILE = "run/data-mount";

    /**
     * Returns the directory of the running container, or else the configured one. The record of a stopped home may be a
     * copy, and name the directory of another node.
     */
    public Path directory(boolean isRunning) throws IOException {
        Optional<Path> last = isRunning ? read(FILE) : Optional.empty();
        return last.isPresent() ? last.get() : new EtcFolder(home).dataDirectory();
    }

    /** Records the directory of a container that is starting. A path within the home stays valid if the home moves. */
    public void record(Path data) throws IOException {
        // Links are resolved, because a link may point elsewhere at the next start.
        Path real = Files.exists(data) ? data.toRealPath() : data;
        Path realHome = Files.exists(data) ? home.toRealPath() : home;
        Path recorded = real.startsWith(realHome) ? realHome.relativize(real) : real;
        if (!read(FILE).equals(Optional.of(home.resolve(recorded)))) {
            Files.writeString(home.resolve(FILE), recorded.toString());
        }
        Path mount = mountPointOf(data);
        if (mountPointOf(home).startsWith(mount)) {
            Files.deleteIfExists(home.resolve(MOUNT_FILE));
        } else if (!read(MOUNT_FILE).equals(Optional.of(mount))) {
            Files.writeString(home.resolve(MOUNT_FILE), mount.toString());
        }
    }

    /** Throws if a container with this directory would leave the state of a group behind. */
    public void check(Path data) throws IOException {
        Optional<Path> mount = read(MOUNT_FILE);
        if (mount.isPresent()
                && !mountPointOf(mount.get()).equals(mount.get())
                && HomeFolders.list(data).stream().noneMatch(DataLocation::hasState)) {
            throw new IOException("the node's data directory was on the disk at " + mount.get()
                    + ", which is not mounted now: mount it. To start without its state, delete "
                    + home.resolve(MOUNT_FILE));
        }
        HomeFolders.checkLink(data);
        Path last = read(FILE).orElse(data);
        if (last.equals(data)) {
            return;
        }
        for (Path log : HomeFolders.list(last)) {
            if (hasState(log) && !hasState(data.resolve(log.getFileName()))) {
                throw new IOException("the node's state is in " + log + ", but its data directory would now be " + data
                        + ": correct consort.data, its variables or the link, or move the files. To start without that state,"
                        + " delete " + home.resolve(FILE));
            }
        }
    }

    /** Returns true if a group's folder has a log, a saved state or a backup. */
    public static boolean hasState(Path log) {
        String[] files = log.toFile().list((folder, name) -> name.matches(".*\\.snapshot|saved-.*|backup"));
        return String.valueOf(log.getFileName()).startsWith("log-") && files != null && files.length > 0;
    }

    /** Returns the top folder of the file system on which this path is, or would be created. */
    private static Path mountPointOf(Path path) throws IOException {
        Path folder = path;
        while (!Files.exists(folder)) {
            folder = folder.resolve("..").normalize();
        }
        folder = folder.toRealPath();
        Object device = Files.getAttribute(folder, "unix:dev");
        while (folder.getParent() != null && device.equals(Files.getAttribute(folder.getParent(), "unix:dev"))) {
            folder = folder.getParent();
        }
        return folder;
    }

    private Optional<Path> read(String name) throws IOException {
        Path file = home.resolve(name);
        return Files.exists(file) ? Optional.of(home.resolve(Files.readString(file))) : Optional.empty();
    }
}
