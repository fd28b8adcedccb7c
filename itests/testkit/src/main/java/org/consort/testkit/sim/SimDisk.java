package org.consort.testkit.sim;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.consort.host.base.runtime.Disk;
import org.consort.host.base.runtime.DiskInUseException;
import org.consort.host.base.runtime.FileLostException;

/**
 * A node's simulated disk, which outlives the node's processes. Data that has not been synced may be lost, or torn at
 * any byte, in a power failure, but survives if only the process dies. The disk can be full, and an fsync can fail.
 * After a failed fsync, the file's unsynced data never becomes durable, however often the fsync is retried.
 */
final class SimDisk implements Disk {

    /** The block size. Files occupy whole blocks. */
    private static final int BLOCK_BYTES = 4096;

    /** A file's bytes, and how many of them have been synced. */
    private static final class File {
        byte[] bytes = new byte[64];
        int length;
        int stable;
        int lastWrite;
        boolean poisoned;

        long allocatedBytes() {
            return (length + BLOCK_BYTES - 1L) / BLOCK_BYTES * BLOCK_BYTES;
        }

        void append(ByteBuffer from, int count) {
            if (bytes.length < length + count) {
                bytes = Arrays.copyOf(bytes, Math.max(2 * bytes.length, length + count));
            }
            lastWrite = length;
            from.get(bytes, length, count);
            length += count;
        }
    }

    private final SeededRandom random;
    private final long latencyNanos;
    private final TreeMap<String, File> files = new TreeMap<>();
    private final List<Runnable> undo = new ArrayList<>();
    private final Path directory;
    private long capacityBytes = Long.MAX_VALUE;
    private boolean locked;
    private boolean full;
    private int failures;
    private long slowNanos;
    private long snapshotNanos;
    private boolean isUnreadable;
    private boolean hangs;
    private boolean isDamaged;
    private Optional<Map<String, byte[]>> image = Optional.empty();

    /**
     * Creates an empty disk.
     *
     * @param directory the directory with the real files that also take space on this disk: spool files and rescue
     *     files
     */
    SimDisk(SeededRandom random, Path directory) {
        this.directory = directory;
        this.random = random;
        this.latencyNanos = random.between(0, 6) * VirtualClock.MILLI;
    }

    /** How long each operation on the log takes. */
    long latencyNanos() {
        return latencyNanos + slowNanos;
    }

    void slow(long nanos) {
        slowNanos = nanos;
    }

    void slowSnapshots(long nanos) {
        snapshotNanos = nanos;
    }

    void hangs(boolean now) {
        hangs = now;
    }

    /** Returns true if an operation that has been waiting for this long can now complete. */
    boolean completes(boolean isSnapshot, long nanos) {
        return !hangs && (!isSnapshot || nanos >= snapshotNanos);
    }

    Path directory() {
        return directory;
    }

    /** Returns this disk as a second process would see it: locked by the first process. */
    SimDisk locked() {
        SimDisk other = new SimDisk(random.split(), directory);
        other.locked = true;
        return other;
    }

    void lock(boolean now) {
        locked = now;
    }

    private void checkLock() throws DiskInUseException {
        if (locked) {
            throw new DiskInUseException(where());
        }
    }

    /**
     * Limits the disk's capacity to this many bytes, as if other data occupied the rest. If the node already uses more,
     * no free space remains.
     */
    void capacity(long bytes) {
        capacityBytes = bytes;
    }

    long freeBytes() {
        if (capacityBytes == Long.MAX_VALUE) {
            return capacityBytes;
        }
        // Real files are not bound by the simulated capacity. If they exceed it, treat the disk as exactly full, so
        // that the free space is never negative.
        long used = usedBytes();
        capacityBytes = Math.max(capacityBytes, used);
        return capacityBytes - used;
    }

    private long usedBytes() {
        long real = Stream.ofNullable(directory.toFile().listFiles())
                .flatMap(Arrays::stream)
                .mapToLong(java.io.File::length)
                .sum();
        return real + files.values().stream().mapToLong(File::allocatedBytes).sum();
    }

    void full(boolean isFull) {
        full = isFull;
    }

    void unreadable(boolean now) {
        isUnreadable = now;
    }

    /** Makes this many of the next fsyncs fail. */
    void failForces(int times) {
        failures = times;
    }

    /** Ends the faults that make the disk full, slow or hang, or make fsyncs fail. */
    void repair() {
        full = false;
        capacityBytes = Long.MAX_VALUE;
        failures = 0;
        slowNanos = 0;
        snapshotNanos = 0;
        hangs = false;
    }

    /** Returns true if a fault has changed the disk's content since the disk was last wiped. */
    boolean isDamaged() {
        return isDamaged;
    }

    /** Simulates a power failure, in which data that has not been synced may be lost. */
    void losePower() {
        long back = undo.isEmpty() ? 0 : random.between(0, undo.size());
        for (int i = 0; i < back; i++) {
            undo.remove(undo.size() - 1).run();
        }
        undo.clear();
        for (File file : files.values()) {
            int kept = random.chance(0.4) ? file.stable : (int) random.between(file.stable, file.length);
            if (kept > file.stable && random.chance(0.3)) {
                for (int at = (int) random.between(file.stable, kept - 1); at < kept; at++) {
                    file.bytes[at] = (byte) random.below(256);
                }
            }
            file.length = kept;
            file.stable = kept;
            file.poisoned = false;
        }
    }

    /** Overwrites the end of the last log file with zeros, or truncates the file. */
    void damageLogTail(boolean isTruncated) {
        files.keySet().stream()
                .filter(name -> name.matches("[0-9-]+\\.log"))
                .max(Comparator.naturalOrder())
                .map(files::get)
                .ifPresent(file -> {
                    int kept = (int) random.between(0, file.length >> random.below(6));
                    Arrays.fill(file.bytes, kept, file.length, (byte) 0);
                    if (isTruncated) {
                        file.length = kept;
                        file.stable = kept;
                    }
                });
        isDamaged = true;
    }

    /** Copies of all files, by name. */
    Map<String, byte[]> content() {
        Map<String, byte[]> content = new TreeMap<>();
        files.forEach((name, file) -> content.put(name, Arrays.copyOf(file.bytes, file.length)));
        return content;
    }

    void takeImage() {
        image = Optional.of(content());
    }

    void restoreImage() {
        image.ifPresent(this::replace);
    }

    /** Returns a new disk with the content of the last image. */
    SimDisk fromImage() {
        SimDisk other = new SimDisk(random.split(), directory);
        other.replace(image.orElseThrow());
        return other;
    }

    /**
     * Flips a random bit in data that was synced and precedes its file's last write. Returns false if there is no such
     * data.
     */
    boolean flip() {
        List<File> old = files.values().stream()
                .filter(file -> Math.min(file.stable, file.lastWrite) > 0)
                .toList();
        if (old.isEmpty()) {
            return false;
        }
        File file = random.pick(old);
        int at = random.below(Math.min(file.stable, file.lastWrite));
        file.bytes[at] ^= (byte) (1 << random.below(8));
        isDamaged = true;
        return true;
    }

    /** Removes all files, as if an operator had moved the directory away. */
    void wipe() {
        files.clear();
        undo.clear();
        isDamaged = false;
    }

    /** Replaces all files with copies of the files on another disk. */
    void copy(SimDisk other) {
        replace(other.content());
    }

    private void replace(Map<String, byte[]> content) {
        wipe();
        content.forEach((name, bytes) -> {
            File copy = new File();
            copy.append(ByteBuffer.wrap(bytes), bytes.length);
            copy.stable = bytes.length;
            files.put(name, copy);
        });
        isDamaged = true;
    }

    @Override
    public List<String> names() throws IOException {
        checkLock();
        if (isUnreadable) {
            throw new IOException("input/output error");
        }
        return List.copyOf(files.keySet());
    }

    @Override
    public boolean isMissing(String name) {
        return !files.containsKey(name);
    }

    @Override
    public Appender create(String name) throws IOException {
        checkLock();
        if (files.containsKey(name)) {
            throw new FileAlreadyExistsException(name);
        }
        if (full && random.chance(0.5)) {
            throw new IOException("no space left on device");
        }
        File file = new File();
        files.put(name, file);
        undo.add(() -> files.remove(name));
        return new Writing(file);
    }

    @Override
    public InputStream open(String name) throws IOException {
        File file = files.get(name);
        if (file == null) {
            throw new NoSuchFileException(name);
        }
        return new ByteArrayInputStream(Arrays.copyOf(file.bytes, file.length));
    }

    @Override
    public void rename(String from, String to) throws IOException {
        File file = files.remove(from);
        if (file == null) {
            throw new NoSuchFileException(from);
        }
        files.put(to, file);
        undo.add(() -> {
            files.remove(to);
            files.put(from, file);
        });
    }

    @Override
    public void delete(String name) {
        File file = files.remove(name);
        if (file != null) {
            undo.add(() -> files.put(name, file));
        }
    }

    @Override
    public void forceNames() {
        undo.clear();
    }

    @Override
    public String where() {
        return "/simulated";
    }

    @Override
    public void close() {
        // Nothing to release: the node's next process reuses this object, and starts only after the current process has
        // ended.
    }

    /** Appends to a file. */
    private final class Writing implements Appender {
        private final File file;

        Writing(File file) {
            this.file = file;
        }

        @Override
        public void write(ByteBuffer bytes) throws IOException {
            if (full) {
                file.append(bytes, random.below(bytes.remaining() + 1));
                throw new IOException("no space left on device");
            }
            long inLastBlock = file.allocatedBytes() - file.length;
            long free = Math.min(freeBytes(), Integer.MAX_VALUE) / BLOCK_BYTES * BLOCK_BYTES;
            file.append(bytes, (int) Math.min(inLastBlock + free, bytes.remaining()));
            if (bytes.hasRemaining()) {
                throw new IOException("no space left on device");
            }
        }

        @Override
        public void force() throws IOException {
            if (failures > 0) {
                failures--;
                file.poisoned = true;
                throw new IOException("input/output error");
            }
            if (!file.poisoned) {
                file.stable = file.length;
            }
        }

        @Override
        public void check() throws IOException {
            if (!files.containsValue(file)) {
                throw new FileLostException("a simulated file");
            }
        }

        @Override
        public void close() {
            // Closing a file does not sync it.
        }
    }
}
