package org.consort.host.durable.storage;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.consort.host.base.runtime.Disk;
import org.consort.host.base.wire.FirstLog;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * Reads the log that a node's earlier processes have left on disk, and manages the files in the log's directory. When
 * it reads, it ignores data that was never reported as stable, and rejects a damaged log. Reading changes nothing on
 * disk, except that it deletes files that no recovery could ever need.
 */
public final class LogFiles {

    /** The name of the backup file from which a node without a log bootstraps its group. */
    public static final String BACKUP = "backup";

    /** The name of an empty marker file that exists if the group was forced to continue with another node's log. */
    public static final String ABANDONED = "abandoned";

    /** The name of an empty marker file that shows that the log does not have format 1, whose bytes may be the same. */
    public static final String FORMAT = "format-2";

    /** Prefix of the names of files that are no longer part of a log. */
    public static final String ASIDE = "aside-";

    /**
     * The name of the file that holds the {@link FirstLog}. It exists from the vote for a change to a durable stack
     * until the log exists.
     */
    private static final String FIRST_LOG = "first-log";

    /** The name of an empty marker file that exists as long as the directory must contain a snapshot. */
    private static final String MARK = "has-log";

    private static final int SEGMENT_LIMIT_BYTES = Integer.MAX_VALUE - 64;

    private final Disk disk;
    private final List<String> names;

    private LogFiles(Disk disk) throws IOException {
        this.disk = disk;
        this.names = disk.names();
    }

    /**
     * Reads the newest epoch log, whose snapshot supersedes all earlier epoch logs. Returns empty if there is nothing
     * to recover.
     *
     * @throws CorruptLogException if data that was stable is missing, or differs from what was written
     * @throws IOException if the disk can't be read
     */
    public static Optional<EpochLogFiles> read(Disk disk) throws IOException {
        return new LogFiles(disk).newest();
    }

    /** Returns the highest number of an epoch log that has a file on the disk, or 0 if there is none. */
    public static long lastEpochLog(Disk disk) throws IOException {
        long last = 0;
        for (String name : disk.names()) {
            last = Math.max(
                    last, LogFileName.segmentOf(name).map(LogFileName::epochLog).orElse(0L));
            last = Math.max(
                    last,
                    LogFileName.snapshotOf(name).map(LogFileName::epochLog).orElse(0L));
        }
        return last;
    }

    /** Deletes the files of all epoch logs with a lower number than the given one. */
    public static void dropEpochLogsBefore(Disk disk, long epochLog) throws IOException {
        drop(disk, file -> file.epochLog() < epochLog);
    }

    /**
     * Deletes all epoch logs that have a snapshot. A crash during the deletion leaves the newest epoch logs, which are
     * still valid.
     */
    static void dropAll(Disk disk) throws IOException {
        disk.delete(MARK);
        disk.delete(FORMAT);
        disk.forceNames();
        // Deletes the oldest first, because a node that was left with only an older log would vote in the next epoch as
        // if it had never taken part in it.
        SortedSet<Long> numbers = new TreeSet<>();
        disk.names().forEach(name -> LogFileName.snapshotOf(name).ifPresent(file -> numbers.add(file.epochLog())));
        for (long number : numbers) {
            dropEpochLogsBefore(disk, number + 1);
        }
    }

    /** Deletes the files of an epoch log that belong to earlier generations than the given one. */
    public static void dropGenerationsBefore(Disk disk, long epochLog, long generation) throws IOException {
        drop(disk, file -> file.epochLog() == epochLog && file.generation() < generation);
    }

    /** Marks that a log exists. From now on, missing snapshots indicate corruption. */
    static void mark(Disk disk) throws IOException {
        touch(disk, MARK);
        touch(disk, FORMAT);
        dropFirstLog(disk);
    }

    /** Deletes the record of {@link #writeFirstLog}. The deletion must be stable before the node votes with a log. */
    public static void dropFirstLog(Disk disk) throws IOException {
        if (disk.names().contains(FIRST_LOG)) {
            disk.delete(FIRST_LOG);
            disk.forceNames();
        }
    }

    /** Returns true if the disk has neither a log nor the marker of a lost log. */
    static boolean hasNoLog(Disk disk) throws IOException {
        return lastEpochLog(disk) == 0 && !disk.names().contains(MARK);
    }

    /** Records that this node is about to begin its first log. The record is stable when the call returns. */
    static void writeFirstLog(Disk disk, FirstLog log) throws IOException {
        disk.delete(FIRST_LOG);
        try (Disk.Appender file = disk.create(FIRST_LOG)) {
            file.write(ByteBuffer.wrap(log.write(new ByteWriter()).toBytes()));
            file.force();
        }
        disk.forceNames();
    }

    /**
     * Reads the record that {@link #writeFirstLog} wrote. Returns {@code FirstLog.NONE} if the record is missing or
     * incomplete.
     */
    public static FirstLog readFirstLog(Disk disk) throws IOException {
        if (!disk.names().contains(FIRST_LOG)) {
            return FirstLog.NONE;
        }
        try (InputStream in = disk.open(FIRST_LOG)) {
            byte[] content = in.readNBytes(2 * Long.BYTES);
            // If a crash has interrupted the write, the node has not voted for the change.
            return content.length < 2 * Long.BYTES ? FirstLog.NONE : FirstLog.read(ByteReader.of(content));
        }
    }

    /** Creates an empty file, unless it exists. */
    public static void touch(Disk disk, String name) throws IOException {
        if (!disk.names().contains(name)) {
            disk.create(name).close();
            disk.forceNames();
        }
    }

    /** Copies all snapshots and segments to names that begin with {@link #ASIDE}. The original log stays valid. */
    static void copyAside(Disk disk, String prefix) throws IOException {
        List<LogFileName> files = disk.names().stream()
                .flatMap(name -> LogFileName.snapshotOf(name).or(() -> LogFileName.segmentOf(name)).stream())
                .toList();
        try {
            for (LogFileName file : files) {
                copy(disk, file.text(), prefix + file.unfinished());
            }
            for (LogFileName file : files) {
                disk.rename(prefix + file.unfinished(), prefix + file.text());
            }
            disk.forceNames();
        } catch (IOException e) {
            for (LogFileName file : files) {
                disk.delete(prefix + file.unfinished());
            }
            throw new IOException("the old log can't be copied to " + prefix + "*: " + e.getMessage(), e);
        }
    }

    private static void copy(Disk disk, String from, String to) throws IOException {
        try (InputStream in = disk.open(from);
                Disk.Appender out = disk.create(to)) {
            byte[] buffer = new byte[1 << 16];
            for (int length = in.read(buffer); length >= 0; length = in.read(buffer)) {
                out.write(ByteBuffer.wrap(buffer, 0, length));
            }
            out.force();
        }
    }

    private interface FileFilter {
        boolean test(LogFileName file);
    }

    private static void drop(Disk disk, FileFilter which) throws IOException {
        // The snapshots are deleted first, and durably, because a snapshot without its segments would look like a
        // damaged log.
        boolean any = false;
        for (String name : disk.names()) {
            if (LogFileName.snapshotOf(name).filter(which::test).isPresent()) {
                disk.delete(name);
                any = true;
            }
        }
        if (any) {
            disk.forceNames();
        }
        for (String name : disk.names()) {
            if (LogFileName.segmentOf(name).filter(which::test).isPresent()) {
                disk.delete(name);
            }
        }
    }

    private Optional<EpochLogFiles> newest() throws IOException {
        for (String name : names) {
            if (LogFileName.isUnfinished(name)) {
                disk.delete(name);
            }
        }
        Optional<LogFileName> newest = names.stream()
                .flatMap(name -> LogFileName.snapshotOf(name).stream())
                .max(Comparator.comparingLong(LogFileName::epochLog).thenComparingLong(LogFileName::generation));
        if (newest.isEmpty() && names.contains(MARK)) {
            throw new CorruptLogException(disk, "the snapshot is missing, so the log can't be read");
        }
        return newest.isEmpty() ? Optional.empty() : Optional.of(epochLog(newest.get()));
    }

    private EpochLogFiles epochLog(LogFileName snapshot) throws IOException {
        TreeMap<Long, LogFileName> files = new TreeMap<>();
        EpochLogFiles epochLog = new EpochLogFiles(snapshot);
        for (String name : names) {
            Optional<LogFileName> file = LogFileName.segmentOf(name).filter(f -> f.epochLog() == snapshot.epochLog());
            file.ifPresent(epochLog::noteSegment);
            file.filter(f -> f.generation() >= snapshot.generation()).ifPresent(f -> files.put(f.segment(), f));
        }
        List<LogFileName> order = List.copyOf(files.values());
        for (LogFileName file : order) {
            take(file, epochLog);
        }
        if (epochLog.isEmpty() || order.get(0).generation() != snapshot.generation()) {
            throw new CorruptLogException(disk, snapshot.text(), 0, "the log that belongs to this snapshot is missing");
        }
        return epochLog;
    }

    /**
     * Validates a segment, and adds its batches to the epoch log. A batch may appear in two segments with the same
     * content, if the first copy was not known to be stable when the second segment was begun.
     */
    private void take(LogFileName name, EpochLogFiles epochLog) throws IOException {
        SegmentReader segment = SegmentReader.read(name, content(name));
        if (!segment.hasBegun()) {
            // The creation of this segment failed. Its batches are in the next segment, or were never reported as
            // stable.
            refuseUnless(!segment.hasLaterBatch(), name, segment, "the segment's header is invalid");
            return;
        }
        refuseUnless(
                epochLog.isFollowedBy(segment),
                name,
                segment,
                "it begins with batch " + segment.first() + ", and the earlier batches are missing or invalid");
        refuseUnless(
                segment.isWhole() || !segment.hasLaterBatch(),
                name,
                segment,
                "batch " + segment.next() + " is invalid, although later batches were written");
        epochLog.addBatches(segment);
        epochLog.segments.add(name);
    }

    private void refuseUnless(boolean fine, LogFileName name, SegmentReader segment, String what)
            throws CorruptLogException {
        if (!fine) {
            throw new CorruptLogException(disk, name.text(), segment.validBytes(), what);
        }
    }

    private byte[] content(LogFileName name) throws IOException {
        try (InputStream in = disk.open(name.text())) {
            return in.readNBytes(SEGMENT_LIMIT_BYTES);
        }
    }
}
