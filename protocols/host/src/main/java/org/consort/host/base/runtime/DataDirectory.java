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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The directory for a node's files. Durable logs reserve the space that they need to grow, and spools use only the
 * rest. All groups of the node share one instance. Any thread.
 */
public final class DataDirectory {

    private static final Logger LOG = LoggerFactory.getLogger(DataDirectory.class);

    /** The ID and the start time of the process that has created it, and a random number. */
    private static final Pattern TEMP_DIRECTORY = Pattern.compile("tmp-(\\d{1,18})-\\d+-\\d+");

    private final Path path;
    private final LongSupplier freeBytes;
    private final Map<String, Long> reservations = new ConcurrentHashMap<>();

    /** A directory whose file system reports the free space. */
    public DataDirectory(Path path) {
        this(path, () -> usableBytes(path.toAbsolutePath()));
    }

    private static long usableBytes(Path path) {
        Path parent = path.getParent();
        return parent == null || Files.exists(path) ? path.toFile().getUsableSpace() : usableBytes(parent);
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

    /** The free space of its file system, including what is reserved. */
    public long freeBytes() {
        return freeBytes.getAsLong();
    }

    /**
     * The same directory without reservations, for what may be the only copy of some data. A full disk only pauses a
     * log.
     */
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
     * Deletes the temporary files and directories of processes that have ended. Without {@code consort.data}, nodes of
     * the same name share this directory.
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

    /** In a container, each process may have the ID of the one before, so the start time is needed too. */
    private static String ownPrefix() {
        ProcessHandle self = ProcessHandle.current();
        return "tmp-" + self.pid() + "-"
                + self.info().startInstant().orElse(Instant.EPOCH).toEpochMilli() + "-";
    }

    private static boolean isOtherProcess(long pid) {
        return pid != ProcessHandle.current().pid() && ProcessHandle.of(pid).isPresent();
    }
}
