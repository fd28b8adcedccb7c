package org.consort.host.base.runtime;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consort.internal.FileTrees;
import org.consort.internal.PlainTextLogger;
import org.slf4j.Logger;

/**
 * The directory for a node's files, and the accounting of its free space. Durable logs reserve the space that they need
 * to grow, and spools (temporary files) may use only the rest. All groups of the node share one instance. May be called
 * from any thread.
 */
public final class DataDirectory {

    private static final Logger LOG = PlainTextLogger.of(DataDirectory.class);

    /**
     * The name of a temporary file or directory. It consists of the ID and the start time of the process that created
     * it, and a random number.
     */
    private static final Pattern TEMP_DIRECTORY = Pattern.compile("tmp-(\\d{1,18})-\\d+-\\d+");

    private final Path path;
    private final LongSupplier freeBytes;
    private final Map<String, Long> reservations = new ConcurrentHashMap<>();

    /** Creates a data directory whose free space is reported by the file system. */
    public DataDirectory(Path path) {
        this(path, () -> usableBytes(path.toAbsolutePath()));
    }

    private static long usableBytes(Path path) {
        Path parent = path.getParent();
        return parent == null || Files.exists(path) ? path.toFile().getUsableSpace() : usableBytes(parent);
    }

    /** Creates a data directory whose free space comes from the given supplier, for a simulated disk. */
    public DataDirectory(Path path, LongSupplier freeBytes) {
        this.path = path;
        this.freeBytes = freeBytes;
    }

    /** Returns the path of the directory, which may not exist yet. */
    public Path path() {
        return path;
    }

    /** Returns the free space of the directory's file system, including the reserved space. */
    public long freeBytes() {
        return freeBytes.getAsLong();
    }

    /**
     * Returns a view of this directory that ignores the reservations, for files that may be the only copy of some data.
     * That is acceptable because a full disk only pauses a log.
     */
    public DataDirectory unrestricted() {
        return new DataDirectory(path, freeBytes);
    }

    /** Keeps this many bytes free for the log of a group. Replaces the group's earlier reservation. */
    public void reserve(String group, long bytes) {
        reservations.put(group, bytes);
    }

    /** Releases the space that is reserved for a group's log. */
    public void release(String group) {
        reservations.remove(group);
    }

    /**
     * Checks that a file other than a log may grow by this many bytes. May block.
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

    /** See {@link org.consort.spi.protocol.EngineContext#createTempDirectory}. */
    public Path createTempDirectory() throws IOException {
        try {
            PrivateDirectory.create(path);
            return Files.createTempDirectory(path, ownPrefix());
        } catch (IOException e) {
            throw new IOException("can't create a directory in " + path + " (" + e + "). Make it writable", e);
        }
    }

    /** Creates an empty file, which a later process deletes if this one leaves it behind. */
    public Path createTempFile() throws IOException {
        PrivateDirectory.create(path);
        return Files.createTempFile(path, ownPrefix(), "");
    }

    /**
     * Deletes the temporary files and directories of processes that have ended. Those of running processes are kept,
     * because without {@code consort.data}, nodes with the same name share this directory.
     */
    void deleteStaleTempDirectories() {
        for (String name : Objects.requireNonNullElse(path.toFile().list(), new String[0])) {
            Matcher parts = TEMP_DIRECTORY.matcher(name);
            if (parts.matches() && !name.startsWith(ownPrefix()) && !isOtherProcess(Long.parseLong(parts.group(1)))) {
                try {
                    FileTrees.delete(path.resolve(name));
                } catch (IOException e) {
                    LOG.warn(
                            "CONSORT-H122 {} is no longer needed, but can't be deleted: {}",
                            path.resolve(name),
                            e.toString());
                }
            }
        }
    }

    /**
     * Returns the name prefix of this process's temporary files. It includes the start time, because in a container
     * each process may get the same ID as its predecessor.
     */
    private static String ownPrefix() {
        ProcessHandle self = ProcessHandle.current();
        return "tmp-" + self.pid() + "-"
                + self.info().startInstant().orElse(Instant.EPOCH).toEpochMilli() + "-";
    }

    private static boolean isOtherProcess(long pid) {
        return pid != ProcessHandle.current().pid() && ProcessHandle.of(pid).isPresent();
    }
}
