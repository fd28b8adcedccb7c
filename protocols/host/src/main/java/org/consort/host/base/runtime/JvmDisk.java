package org.consort.host.base.runtime;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.channels.OverlappingFileLockException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.consort.internal.PlainTextLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A {@code Disk} that is backed by a directory of the file system. The directory is locked from the first use on, so
 * that two processes never write to the same log. The operating system releases the lock of a process that dies.
 *
 * <p>A closed disk rejects all operations. A task that outlives its group, such as a slow snapshot, must neither take
 * the lock again nor change the files of the next user.
 */
public final class JvmDisk implements Disk {

    private static final String LOCK = "lock";

    private static final Logger LOG = PlainTextLogger.of(JvmDisk.class);
    private static final int PIECE_BYTES = 1 << 18;
    private static final long CLOSE_NANOS = TimeUnit.SECONDS.toNanos(2);

    /**
     * The disks in this process that hold a lock, by the real path of their directory. A process must not probe its own
     * file locks, because POSIX releases the lock on a file when the process closes any channel of that file.
     */
    private static final Map<Path, JvmDisk> HOLDERS = new ConcurrentHashMap<>();

    private final Path directory;
    private volatile boolean mustCreate;
    private @Nullable FileChannel lock;
    private int running;
    private boolean closed;

    private interface Operation<T> {
        T run() throws IOException;
    }

    /** Creates a disk that keeps its files in the given directory, which is created with its first file. */
    public JvmDisk(Path directory) {
        this.directory = directory;
    }

    /**
     * Creates a disk that creates and locks its directory when it is first listed. Otherwise another process could fill
     * the directory after this one has found it empty.
     */
    static JvmDisk owning(Path directory) {
        JvmDisk disk = new JvmDisk(directory);
        disk.mustCreate = true;
        return disk;
    }

    @Override
    public List<String> names() throws IOException {
        return whileOpen(this::list);
    }

    private List<String> list() throws IOException {
        if (mustCreate) {
            try {
                createIfMissing();
            } catch (IOException e) {
                // A group in memory can run without the directory, and the first write reports the cause.
            }
            mustCreate = false;
        }
        if (!Files.isDirectory(directory)) {
            return List.of();
        }
        lock();
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString()).sorted().toList();
        }
    }

    @Override
    public boolean isMissing(String name) {
        return Files.notExists(directory.resolve(name));
    }

    @Override
    public Appender create(String name) throws IOException {
        return whileOpen(() -> createFile(name));
    }

    private void createIfMissing() throws IOException {
        if (!Files.isDirectory(directory)) {
            PrivateDirectory.create(directory);
            Path parent = directory.toAbsolutePath().getParent();
            if (parent != null) {
                forceDirectory(parent);
            }
            // If the directory existed before and was deleted, its lock file was deleted too, so the lock has to be
            // taken again.
            unlock();
        }
    }

    private Appender createFile(String name) throws IOException {
        createIfMissing();
        lock();
        Path file = directory.resolve(name);
        return new ChannelAppender(
                this, file, FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE));
    }

    /**
     * Runs an operation unless the disk is closed. The directory stays locked until the operation has ended, even if
     * the disk is closed meanwhile.
     */
    private <T> T whileOpen(Operation<T> operation) throws IOException {
        synchronized (this) {
            if (closed) {
                throw new IOException("this node no longer uses " + where() + ", because it has left the group");
            }
            running++;
        }
        try {
            return operation.run();
        } finally {
            synchronized (this) {
                if (--running == 0 && closed) {
                    unlock();
                    notifyAll();
                }
            }
        }
    }

    private synchronized void lock() throws IOException {
        if (lock != null) {
            return;
        }
        if (HOLDERS.putIfAbsent(directory.toRealPath(), this) != null) {
            throw new DiskInUseException(where());
        }
        try {
            tryLock();
        } finally {
            if (lock == null) {
                HOLDERS.values().remove(this);
            }
        }
        if (lock == null) {
            throw new DiskInUseException(where());
        }
    }

    private void tryLock() throws IOException {
        FileChannel file =
                FileChannel.open(directory.resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
        try {
            if (file.tryLock() != null) {
                lock = file;
            }
        } catch (OverlappingFileLockException e) {
            // The lock is held by a node in this process that has another class loader.
        } finally {
            if (lock == null) {
                file.close();
            }
        }
    }

    /**
     * Closes the disk, and waits up to two seconds for operations in progress. If they take longer, the last operation
     * to finish unlocks the directory.
     */
    @Override
    public synchronized void close() {
        closed = true;
        long endNanos = System.nanoTime() + CLOSE_NANOS;
        try {
            while (running > 0 && endNanos - System.nanoTime() > 0) {
                TimeUnit.NANOSECONDS.timedWait(this, endNanos - System.nanoTime());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        if (running == 0) {
            unlock();
        }
    }

    private synchronized void unlock() {
        FileChannel held = lock;
        lock = null;
        if (held != null) {
            try {
                held.close();
            } catch (IOException e) {
                LOG.warn("CONSORT-H408 the lock on {} can't be released until this process exits", directory, e);
            }
            HOLDERS.values().remove(this);
        }
    }

    @Override
    public InputStream open(String name) throws IOException {
        return whileOpen(() -> Files.newInputStream(directory.resolve(name)));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        whileOpen(() -> Files.move(directory.resolve(from), directory.resolve(to), StandardCopyOption.ATOMIC_MOVE));
    }

    @Override
    public void delete(String name) throws IOException {
        whileOpen(() -> Files.deleteIfExists(directory.resolve(name)));
    }

    @Override
    public void forceNames() throws IOException {
        if (Files.isDirectory(directory)) {
            forceDirectory(directory);
        }
    }

    @Override
    public String where() {
        return directory.toAbsolutePath().toString();
    }

    private static void forceDirectory(Path which) throws IOException {
        FileChannel opened;
        try {
            opened = FileChannel.open(which, StandardOpenOption.READ);
        } catch (IOException e) {
            // Some systems can't open directories. They persist file names without an explicit sync.
            return;
        }
        try (opened) {
            opened.force(true);
        }
    }

    /**
     * Appends to a file channel. It writes in small pieces, because the JVM copies each write into a direct buffer of
     * that size and then caches the buffer.
     */
    private record ChannelAppender(JvmDisk disk, Path file, FileChannel channel) implements Appender {
        @Override
        public void write(ByteBuffer bytes) throws IOException {
            int end = bytes.limit();
            while (bytes.position() < end) {
                bytes.limit(Math.min(end, bytes.position() + PIECE_BYTES));
                disk.whileOpen(() -> channel.write(bytes));
            }
            bytes.limit(end);
        }

        @Override
        public void force() throws IOException {
            channel.force(true);
            check();
        }

        /**
         * Checks that the file still exists and was not truncated. Writes would not reveal that, because writing to a
         * deleted file keeps succeeding.
         */
        @Override
        public void check() throws IOException {
            if (!Files.exists(file) || channel.size() < channel.position()) {
                throw new FileLostException(file.toAbsolutePath().toString());
            }
        }

        @Override
        public void close() throws IOException {
            channel.close();
        }
    }
}
