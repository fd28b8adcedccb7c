package org.consort.host.runtime;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;

/**
 * The directory for a node's files. Durable logs reserve the space that they need to grow, and spools and divergence logs use only the rest. All groups of
 * the node share one instance. Any thread.
 */
public final class DataDirectory {

    private final Path path;
    private final LongSupplier freeBytes;
    private final Map<String, Long> reservations = new ConcurrentHashMap<>();

    /** A directory whose file system reports the free space. */
    public DataDirectory(Path path) {
        this(path, path.toFile()::getUsableSpace);
    }

    /** A directory on a simulated disk. */
    public DataDirectory(Path path, LongSupplier freeBytes) {
        this.path = path;
        this.freeBytes = freeBytes;
    }

    /** Where the directory is. It may not exist yet. */
    public Path path() {
        return path;
    }

    /** The same directory without reservations, for what may be the only copy of some data. A full disk only pauses a log. */
    public DataDirectory unrestricted() {
        return new DataDirectory(path, freeBytes);
    }

    /** Keeps this many bytes free for the log of a group. Replaces the group's earlier reservation. */
    public void reserve(String group, long bytes) {
        reservations.put(group, bytes);
    }

    /** Ends the reservation of a group. */
    public void release(String group) {
        reservations.remove(group);
    }

    /**
     * Checks that a file other than a log may grow by this many bytes. The directory must exist. May block.
     *
     * @throws IOException if the file would use reserved space
     */
    public void checkSpace(long bytes) throws IOException {
        long reserved =
                reservations.values().stream().mapToLong(Long::longValue).sum();
        if (reserved > 0 && freeBytes.getAsLong() - bytes < reserved) {
            throw new IOException("not enough space in " + path + ": " + (reserved >> 10)
                    + " KiB must stay free for the log. Free some space, or lower storage.log.bytes");
        }
    }
}
