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
 * Writes the batches of one epoch log to segment files, and makes each batch stable before it writes the next. A
 * segment in which a write has failed is never written to again. Runs on the storage executor.
 */
public final class SegmentWriter {

    private final Disk disk;
    private long epochLog;
    private final long limitBytes;
    private final AtomicLong lastEpochLog;

    /**
     * The segments that contain stable batches, starting at the generation of the last snapshot that was passed to
     * {@link #check}.
     */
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
     * Creates a writer for a new epoch log, which gets the next number that no file and no other writer has used.
     *
     * @param limitBytes the length after which the next segment is begun
     * @param lastEpochLog the highest number that a writer of this disk has used. The files of that epoch log may have
     *     been deleted, or may not exist yet
     */
    public SegmentWriter(Disk disk, long limitBytes, AtomicLong lastEpochLog) {
        this.disk = disk;
        this.limitBytes = limitBytes;
        this.lastEpochLog = lastEpochLog;
    }

    /**
     * Continues an epoch log after the batches that were read from it. The last batch is written again: although it
     * could be read, a failed fsync may have left it only in the page cache.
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
     * @throws IOException if the batch is not stable; the next attempt then writes to a new segment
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

    /**
     * Appends a mark, an empty batch which shows that all earlier batches are stable. It is not synced, and it has the
     * number of the next batch.
     */
    public void mark() {
        if (appender == null) {
            return;
        }
        try {
            ByteBuffer sealed = new RecordBatch(generation).sealed(number).get(0);
            bytes += sealed.remaining();
            open().write(sealed);
        } catch (IOException e) {
            // Nothing relies on a mark, but the end of the segment is now in an unknown state, so the segment is not
            // used any further.
            abandon();
        }
    }

    /**
     * Checks that the files that a restart would read still exist.
     *
     * @param snapshotGeneration the generation of the last snapshot that is on disk
     * @throws FileLostException if a file is missing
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

    /**
     * Checks that a file exists, or that a later snapshot has superseded it. A compaction may delete the file at any
     * time, but it saves a later snapshot first.
     */
    private void checkExists(LogFileName name) throws FileLostException {
        if (disk.isMissing(name.text())
                && LongStream.rangeClosed(name.generation() + 1, generation)
                        .allMatch(later -> disk.isMissing(new LogFileName(epochLog, later, 0).text()))) {
            throw new FileLostException(name.text() + " in " + disk.where());
        }
    }

    /** Closes the current segment. The next batch, if there is one, begins a new segment. */
    public void close() {
        Disk.Appender open = appender;
        appender = null;
        if (open != null) {
            try {
                open.close();
            } catch (IOException e) {
                // Ignoring the failure is safe, because each batch was already made stable when it was written.
            }
        }
    }

    /** Returns the number of the epoch log, or 0 before its first batch. */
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

    /** Closes the current segment after a failure, and deletes it if it holds no stable batch. */
    private void abandon() {
        close();
        if (!holdsStable) {
            try {
                disk.delete(file);
            } catch (IOException e) {
                // The file stays, and recovery skips it, because a later segment begins with the same batch.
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
