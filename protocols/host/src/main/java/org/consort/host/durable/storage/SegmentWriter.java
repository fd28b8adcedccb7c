package org.consort.host.durable.storage;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.consort.host.base.runtime.Disk;
import org.consort.host.base.runtime.FileLostException;
import org.jspecify.annotations.Nullable;

/**
 * Writes the batches of one epoch log, each stable before the next. A segment in which a write failed is never written
 * to again. Runs on the storage executor.
 */
public final class SegmentWriter {

    private final Disk disk;
    private long epochLog;
    private final long limitBytes;
    private final AtomicLong lastEpochLog;

    /** The segments that have stable batches, since the last snapshot that {@link #check} was told of. */
    private final List<LogFileName> stableFiles = new ArrayList<>();

    private Disk.@Nullable Appender appender;
    private String file = "";
    private long generation;
    private long segment;
    private long number = 1;
    private long bytes;
    private boolean holdsStable;
    private @Nullable ByteBuffer batchToRewrite;

    /**
     * Writes a new epoch log, with the next number that no file and no other writer has.
     *
     * @param limitBytes length after which the next segment is begun
     * @param lastEpochLog the highest number that a writer of this disk has used. Its files may have been deleted, or
     *     it may have none yet
     */
    public SegmentWriter(Disk disk, long limitBytes, AtomicLong lastEpochLog) {
        this.disk = disk;
        this.limitBytes = limitBytes;
        this.lastEpochLog = lastEpochLog;
    }

    /**
     * Continues after what was read of an epoch log. Its last batch is written once more: it could be read, but an
     * fsync that failed may have left it in memory only.
     */
    public void resumeAfter(EpochLogFiles files) {
        epochLog = files.epochLog();
        lastEpochLog.accumulateAndGet(epochLog, Math::max);
        segment = files.lastSegment();
        generation = files.lastGeneration();
        stableFiles.addAll(files.segments);
        number = files.lastBatch();
        batchToRewrite = files.lastBatchBytes();
    }

    /**
     * Writes a batch and makes it stable.
     *
     * @throws IOException if it is not stable; the next try goes to a new segment
     */
    public void write(RecordBatch batch) throws IOException {
        if (appender == null || batch.generation() != generation || bytes >= limitBytes) {
            close();
            begin(batch.generation());
        }
        try {
            ByteBuffer again = batchToRewrite;
            if (again != null) {
                force(List.of(again.duplicate()));
                batchToRewrite = null;
            }
            force(batch.sealed(number));
        } catch (IOException | RuntimeException | Error e) {
            abandon();
            throw e;
        }
    }

    private void force(List<ByteBuffer> sealed) throws IOException {
        long length = 0;
        for (ByteBuffer piece : sealed) {
            length += piece.remaining();
            open().write(piece);
        }
        open().force();
        if (!holdsStable) {
            stableFiles.add(new LogFileName(epochLog, generation, segment));
        }
        holdsStable = true;
        bytes += length;
        number++;
    }

    /** Marks everything before as stable, without waiting for the disk. A mark has the number of the next batch. */
    public void mark() {
        if (appender == null) {
            return;
        }
        try {
            ByteBuffer sealed = new RecordBatch(generation).sealed(number).get(0);
            bytes += sealed.remaining();
            open().write(sealed);
        } catch (IOException e) {
            // Nothing relies on a mark; but what follows it now is unknown.
            abandon();
        }
    }

    /**
     * Checks that the files that a restart would read are still there.
     *
     * @param snapshotGeneration of the last snapshot that is on disk
     * @throws FileLostException if one is not
     */
    void check(long snapshotGeneration) throws IOException {
        Disk.Appender open = appender;
        if (open != null) {
            open.check();
        }
        stableFiles.removeIf(name -> name.generation() < snapshotGeneration);
        for (LogFileName name : stableFiles) {
            checkExists(name);
        }
        if (snapshotGeneration > 0 && !stableFiles.isEmpty()) {
            checkExists(new LogFileName(epochLog, snapshotGeneration, 0));
        }
    }

    /** A compaction may delete the file at any time, but it saves a later snapshot first. */
    private void checkExists(LogFileName name) throws FileLostException {
        if (disk.isMissing(name.text())
                && LongStream.rangeClosed(name.generation() + 1, generation)
                        .allMatch(later -> disk.isMissing(new LogFileName(epochLog, later, 0).text()))) {
            throw new FileLostException(name.text() + " in " + disk.where());
        }
    }

    /** Writes nothing more, until the next batch. */
    public void close() {
        Disk.Appender open = appender;
        appender = null;
        if (open != null) {
            try {
                open.close();
            } catch (IOException e) {
                // Each batch was made stable when it was written: closing adds nothing.
            }
        }
    }

    /** The number of the epoch log; 0 before its first batch. */
    public long epochLog() {
        return epochLog;
    }

    private void begin(long next) throws IOException {
        if (epochLog == 0) {
            epochLog = Math.max(lastEpochLog.get(), LogFiles.lastEpochLog(disk)) + 1;
            lastEpochLog.set(epochLog);
        }
        segment++;
        LogFileName name = new LogFileName(epochLog, next, segment);
        file = name.text();
        holdsStable = false;
        try {
            appender = disk.create(file);
            ByteBuffer header = SegmentReader.header(name, number);
            bytes = header.remaining();
            open().write(header);
            disk.forceNames();
        } catch (IOException | RuntimeException | Error e) {
            abandon();
            throw e;
        }
        generation = next;
    }

    /** Deletes a segment that holds nothing stable. */
    private void abandon() {
        close();
        if (!holdsStable) {
            try {
                disk.delete(file);
            } catch (IOException e) {
                // It stays, and recovery skips it: a later segment begins at the same batch.
            }
        }
    }

    private Disk.Appender open() {
        Disk.Appender open = appender;
        if (open == null) {
            throw new IllegalStateException("no segment is open");
        }
        return open;
    }
}
