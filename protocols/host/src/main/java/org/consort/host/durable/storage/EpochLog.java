package org.consort.host.durable.storage;

import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import org.consort.host.base.runtime.Disk;
import org.consort.host.base.runtime.Environment.TaskExecutor;
import org.consort.host.base.runtime.FileLostException;
import org.consort.spi.Frame;
import org.consort.spi.protocol.ProtocolContext;
import org.jspecify.annotations.Nullable;

/**
 * Writes the durable log of consecutive epochs that have the same protocol. Records are passed to the storage executor
 * in batches, one batch at a time, so that all records that accumulate in the meantime share one fsync. Each snapshot
 * begins a new generation of records. No record is reported as stable before the log's first snapshot is stable. Runs
 * on the group's thread.
 */
public final class EpochLog {

    /** The time after which an unfinished write counts as a failure of the disk. */
    public static final int OVERDUE_SECONDS = 5;

    private static final long RETRY_NANOS = 1_000_000_000L;
    private static final long CHECK_NANOS = 1_000_000_000L;
    private static final int SPARE_BYTES = 256 << 10;

    /** Runs tasks on the group's thread, and is notified when records are stored. */
    public interface Owner {
        /** Runs a task on the group's thread, unless the member has ended. */
        void onGroupThread(Runnable task);

        /** Called when all records up to the sync with the given token are stable. */
        void stored(EpochLog epochLog, long token);

        /** Called when the disk begins to fail, or, with an empty reason, when it works again. */
        void diskFails(EpochLog epochLog, String why);
    }

    private final Owner owner;
    private final TaskExecutor executor;
    private final LogFolder folder;
    private final SegmentWriter writer;
    private final Deque<RecordBatch> waiting = new ArrayDeque<>();
    private RecordBatch open;

    /** A batch that is already on disk, and whose buffer the next batch reuses. */
    private @Nullable RecordBatch spare;

    private long number;
    private long generation;
    private long requested;
    private long inFlight = -1;
    private long stable;
    private long reportedStable;
    private long bytes;
    private long waitingBytes;
    private long retryNanos = Long.MAX_VALUE;
    private boolean isWriting;

    /**
     * How long the current write attempt has been running. The increment per tick is capped, so a pause of this process
     * adds little.
     */
    private long writingNanos;

    private long tickNanos;

    /** True if the last write attempt has succeeded. Used only on the storage executor. */
    private boolean isIntact = true;

    /** True if records were stored since the last sync. */
    private boolean isDirty;

    private boolean begun;
    /**
     * The generation that was being written when files of this log were last found to be lost, or -1 if none ever were.
     */
    private long lostGeneration = -1;

    /** The token of the last sync that was requested before the first snapshot was stable. */
    private long backlog;

    private long snapshotGeneration = -1;
    private long nextCheckNanos = Long.MIN_VALUE;
    private boolean isCheckDue;
    private boolean closed;

    /** Why the last write failed; empty if it succeeded. */
    private String writeError = "";

    /**
     * The reason why no record can be reported as stable: a file was lost, or the first snapshot has failed. It is
     * cleared when a later snapshot is stable.
     */
    private String snapshotError = "";

    /**
     * A step that has to succeed before each batch is written. It runs on the storage executor, and its failure counts
     * as a failure of the disk.
     */
    public interface Preparation {

        /** @param isNew whether the epoch log has no stable snapshot yet */
        void run(boolean isNew) throws IOException;
    }

    /**
     * The resources that all epoch logs of a group share: the directory, the executor that writes to it, and the
     * highest number that an epoch log has had.
     */
    public record LogFolder(
            Disk disk, TaskExecutor executor, long segmentBytes, Preparation preparation, AtomicLong lastEpochLog) {}

    public EpochLog(long generation, LogFolder folder, Owner owner) {
        this.owner = owner;
        this.folder = folder;
        this.executor = folder.executor();
        this.generation = generation;
        this.open = new RecordBatch(generation);
        this.writer = new SegmentWriter(folder.disk(), folder.segmentBytes(), folder.lastEpochLog());
    }

    /** Returns the number of this epoch log, or 0 before its first batch is on disk. */
    public long number() {
        return number;
    }

    public long generation() {
        return generation;
    }

    /** Continues an existing log, after the records that were read from its files. */
    public void resumeAfter(EpochLogFiles files) {
        number = files.epochLog();
        bytes = files.bytes();
        snapshotGeneration = files.snapshotGeneration();
        begun = true;
        executor.execute(() -> writer.resumeAfter(files));
    }

    /** Returns the number of bytes that were stored since the current generation began. */
    public long bytes() {
        return bytes;
    }

    /** Returns the number of bytes that are not stable yet. */
    public long waitingBytes() {
        return waitingBytes + open.length();
    }

    /** Returns the reason why the disk is failing, or an empty string if it works. */
    public String error() {
        return writeError.isEmpty() ? snapshotError : writeError;
    }

    /**
     * Called when the snapshot of the given generation is stable. From the first snapshot on, records that are on disk
     * are reported as stable.
     */
    public void onSnapshotStable(long snapshotsGeneration) {
        snapshotGeneration = snapshotsGeneration;
        if (snapshotsGeneration > lostGeneration) {
            backlog = begun ? backlog : requested;
            begun = true;
            setErrors(writeError, "");
        }
        reportStable();
    }

    /**
     * Called when a snapshot could not be saved. The disk counts as failing if the log has no earlier snapshot, because
     * the log can't report any record as stable then.
     */
    void snapshotFailed(Throwable e) {
        if (!begun) {
            setErrors(writeError, "a snapshot can't be saved: " + describe(e));
        }
    }

    public boolean hasBegun() {
        return begun;
    }

    /**
     * Returns true if the first snapshot is stable, and so are the records that were stored while it was being written.
     */
    boolean isWritten() {
        return begun && stable >= backlog;
    }

    /** Starts the next generation, to which all later records belong. */
    public void roll() {
        if (!open.isEmpty()) {
            seal();
        }
        generation++;
        bytes = 0;
        open = new RecordBatch(generation);
    }

    /** See {@link org.consort.spi.protocol.DurableContext#store}. */
    public void store(Frame record) {
        if (record.length() == 0 || record.length() > ProtocolContext.FRAME_LIMIT_BYTES) {
            throw new IllegalArgumentException("a record of " + record.length() + " bytes");
        }
        append(record);
    }

    /** Appends an epoch boundary. All later records belong to the new epoch. */
    void beginEpoch(EpochBoundary boundary) {
        append(new Frame());
        append(boundary.toRecord());
    }

    private void append(Frame record) {
        open.add(record);
        isDirty = true;
        bytes += record.length();
    }

    /** See {@link org.consort.spi.protocol.DurableContext#sync}. */
    public long sync() {
        requested++;
        isDirty = false;
        startWrite();
        return requested;
    }

    /**
     * Returns the token of the last sync whose records are all on disk, even if they can't be reported as stable yet.
     */
    public long onDisk() {
        return stable;
    }

    public void tick(long nowNanos) {
        writingNanos += Math.min(CHECK_NANOS, Math.max(0, nowNanos - tickNanos));
        tickNanos = nowNanos;
        if (isWriting && writeError.isEmpty() && writingNanos > TimeUnit.SECONDS.toNanos(OVERDUE_SECONDS)) {
            setErrors("a write has not completed within " + OVERDUE_SECONDS + " s", snapshotError);
        }
        // A retry is scheduled only after the previous attempt has ended, which may take longer than the retry
        // interval. If two attempts succeeded, the second would be counted for the next batch.
        if (!writeError.isEmpty() && !isWriting && retryNanos == Long.MAX_VALUE) {
            retryNanos = nowNanos + RETRY_NANOS;
        } else if (nowNanos >= retryNanos && inFlight >= 0) {
            write(waiting.element());
        }
        if (begun && nowNanos >= nextCheckNanos) {
            nextCheckNanos = nowNanos + CHECK_NANOS;
            // A busy log checks its files before its next write instead, so that checks don't pile up behind a disk
            // that hangs.
            isCheckDue = inFlight >= 0;
            if (!isCheckDue) {
                long snapshot = snapshotGeneration;
                executor.execute(() -> checkFiles(snapshot));
            }
        }
    }

    /** Checks that the log's files still exist. Runs on the storage executor. */
    private void checkFiles(long snapshot) {
        try {
            writer.check(snapshot);
        } catch (IOException e) {
            owner.onGroupThread(() -> lost(e));
        }
    }

    /**
     * Closes the log. Nothing more is written, except for records whose sync was already requested and only waits for
     * the current write.
     */
    public void close() {
        if (!closed && isWriting && waiting.size() == 1 && !isDirty && !open.isEmpty()) {
            RecordBatch last = open;
            open = new RecordBatch(generation);
            executor.execute(() -> {
                try {
                    if (isIntact) {
                        folder.preparation().run(false);
                        writer.write(last);
                    }
                } catch (IOException e) {
                    // Ignoring the failure is safe, because these records were never reported as stable.
                }
            });
        }
        closed = true;
        executor.execute(writer::close);
    }

    private void seal() {
        waitingBytes += open.length();
        waiting.add(open);
        open = spare == null ? new RecordBatch(generation) : spare.recycle(generation);
        spare = null;
    }

    private void startWrite() {
        if (inFlight >= 0 || closed) {
            return;
        }
        // The open batch is sealed only if no other batch is waiting. Only the last batch completes a sync, so if every
        // write sealed another batch, a busy log would never complete one.
        if (waiting.isEmpty() && !open.isEmpty()) {
            seal();
        }
        if (waiting.isEmpty()) {
            stable = requested;
            owner.onGroupThread(this::reportStable);
            return;
        }
        inFlight = waiting.size() == 1 && open.isEmpty() ? requested : stable;
        write(waiting.element());
    }

    private void write(RecordBatch batch) {
        boolean isNew = !begun;
        // The files are also checked before a retry, because an operator may have made room on a full disk by deleting
        // the log.
        boolean checks = begun && (isCheckDue || !writeError.isEmpty());
        long snapshot = snapshotGeneration;
        isCheckDue = false;
        isWriting = true;
        writingNanos = 0;
        retryNanos = Long.MAX_VALUE;
        executor.execute(() -> {
            try {
                isIntact = false;
                if (checks) {
                    checkFiles(snapshot);
                }
                folder.preparation().run(isNew);
                writer.write(batch);
                isIntact = true;
            } catch (IOException | RuntimeException | Error e) {
                // Errors are caught too: a write needs direct memory, so it can fail with an OutOfMemoryError while the
                // heap has room.
                owner.onGroupThread(() -> notWritten(e));
                return;
            }
            long of = writer.epochLog();
            owner.onGroupThread(() -> written(batch, of));
        });
    }

    private void notWritten(Throwable e) {
        isWriting = false;
        if (e instanceof FileLostException) {
            lost(e);
        }
        setErrors(describe(e), snapshotError);
    }

    /** Handles the loss of a log file. No record is reported as stable until another snapshot has been written. */
    private void lost(Throwable e) {
        begun = false;
        lostGeneration = generation;
        setErrors(writeError, describe(e));
    }

    private static String describe(Throwable e) {
        return e instanceof IOException ? String.valueOf(e.getMessage()) : e.toString();
    }

    private void written(RecordBatch batch, long of) {
        if (closed) {
            return;
        }
        isWriting = false;
        number = of;
        waiting.remove(batch);
        waitingBytes -= batch.length();
        spare = batch.length() <= SPARE_BYTES ? batch : null;
        stable = inFlight;
        inFlight = -1;
        setErrors("", snapshotError);
        reportStable();
        if (!waiting.isEmpty() || stable < requested) {
            startWrite();
        }
        if (inFlight < 0 && open.isEmpty()) {
            executor.execute(writer::mark);
        }
    }

    /** Sets both errors, and notifies the owner if the disk has begun to fail, or works again. */
    private void setErrors(String newWriteError, String newSnapshotError) {
        if (closed) {
            return;
        }
        boolean worked = error().isEmpty();
        writeError = newWriteError;
        snapshotError = newSnapshotError;
        if (worked != error().isEmpty()) {
            owner.diskFails(this, error());
        }
    }

    private void reportStable() {
        if (begun && stable > reportedStable) {
            reportedStable = stable;
            owner.stored(this, stable);
        }
    }
}
