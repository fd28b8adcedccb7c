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
 * The log on disk of consecutive epochs that have the same protocol. Records go to the storage executor in batches, one
 * at a time, so that everything that waits in the meantime needs only one fsync. Nothing is reported as stable before
 * the first snapshot is stable. Group's thread.
 */
public final class EpochLog {

    /** A write that takes longer counts as a failure of the disk. */
    public static final int OVERDUE_SECONDS = 5;

    private static final long RETRY_NANOS = 1_000_000_000L;
    private static final long CHECK_NANOS = 1_000_000_000L;
    private static final int SPARE_BYTES = 256 << 10;

    /** Runs tasks on the group's thread, and is notified when records are stored. */
    public interface Owner {
        /** Runs a task on the group's thread, unless the member has ended. */
        void onGroupThread(Runnable task);

        /** Everything up to the sync with this number is stable. */
        void stored(EpochLog epochLog, long token);

        /** The disk fails; or it works again, if the reason is empty. */
        void diskFails(EpochLog epochLog, String why);
    }

    private final Owner owner;
    private final TaskExecutor executor;
    private final LogFolder folder;
    private final SegmentWriter writer;
    private final Deque<RecordBatch> waiting = new ArrayDeque<>();
    private RecordBatch open;

    /** A batch that is on disk. The next one reuses its buffer. */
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

    /** For how long the present attempt has been open. A pause of this process counts for little. */
    private long writingNanos;

    private long tickNanos;

    /** Whether the last attempt has succeeded. Storage executor. */
    private boolean isIntact = true;

    /** Whether records were stored since the last sync. */
    private boolean isDirty;

    private boolean begun;
    /** Files were lost while records of this generation were written; -1 if none ever were. */
    private long lostGeneration = -1;

    /** The last sync that was requested before the first snapshot was stable. */
    private long backlog;

    private long snapshotGeneration = -1;
    private long nextCheckNanos = Long.MIN_VALUE;
    private boolean isCheckDue;
    private boolean closed;

    /** Why the last write failed; empty if it succeeded. */
    private String writeError = "";

    /**
     * Why records don't count: a file was lost, or the first snapshot has failed. Empty again when a later snapshot is
     * stable.
     */
    private String snapshotError = "";

    /** A step that has to succeed before a batch is written. A failure counts as one of the disk. Storage executor. */
    public interface Preparation {

        /** @param isNew whether the epoch log has no stable snapshot yet */
        void run(boolean isNew) throws IOException;
    }

    /** The directory, the executor that writes to it, and the highest number that an epoch log has had. */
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

    /** Its number; 0 before its first batch is on disk. */
    public long number() {
        return number;
    }

    public long generation() {
        return generation;
    }

    /** Continues after the records that were read from its files. */
    public void resumeAfter(EpochLogFiles files) {
        number = files.epochLog();
        bytes = files.bytes();
        snapshotGeneration = files.snapshotGeneration();
        begun = true;
        executor.execute(() -> writer.resumeAfter(files));
    }

    /** Bytes stored since the last generation began. */
    public long bytes() {
        return bytes;
    }

    /** Bytes that are not stable yet. */
    public long waitingBytes() {
        return waitingBytes + open.length();
    }

    /** Why the disk fails; empty if it does not. */
    public String error() {
        return writeError.isEmpty() ? snapshotError : writeError;
    }

    /** The snapshot of this generation is stable. From the first one on, all stable records count. */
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
     * A snapshot could not be saved. The disk counts as failing if the log has no earlier one, because it then confirms
     * nothing.
     */
    void snapshotFailed(Throwable e) {
        if (!begun) {
            setErrors(writeError, "a snapshot can't be saved: " + describe(e));
        }
    }

    public boolean hasBegun() {
        return begun;
    }

    /** Whether the first snapshot is stable, and so are the records that were stored while it was written. */
    boolean isWritten() {
        return begun && stable >= backlog;
    }

    /** From here on records belong to the next generation. */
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

    /** From here on records belong to another epoch. */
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

    /** The last number up to which all is on disk, whether or not it counts yet. */
    public long onDisk() {
        return stable;
    }

    public void tick(long nowNanos) {
        writingNanos += Math.min(CHECK_NANOS, Math.max(0, nowNanos - tickNanos));
        tickNanos = nowNanos;
        if (isWriting && writeError.isEmpty() && writingNanos > TimeUnit.SECONDS.toNanos(OVERDUE_SECONDS)) {
            setErrors("a write has not completed within " + OVERDUE_SECONDS + " s", snapshotError);
        }
        // An attempt may take longer than the interval. If two succeeded, the second would count for the next batch.
        if (!writeError.isEmpty() && !isWriting && retryNanos == Long.MAX_VALUE) {
            retryNanos = nowNanos + RETRY_NANOS;
        } else if (nowNanos >= retryNanos && inFlight >= 0) {
            write(waiting.element());
        }
        if (begun && nowNanos >= nextCheckNanos) {
            nextCheckNanos = nowNanos + CHECK_NANOS;
            // A busy log checks before its next write, so that checks don't pile up behind a disk that hangs.
            isCheckDue = inFlight >= 0;
            if (!isCheckDue) {
                long snapshot = snapshotGeneration;
                executor.execute(() -> checkFiles(snapshot));
            }
        }
    }

    /** Storage executor. */
    private void checkFiles(long snapshot) {
        try {
            writer.check(snapshot);
        } catch (IOException e) {
            owner.onGroupThread(() -> lost(e));
        }
    }

    /** Writes nothing more, except for the records whose sync waits for the present write. */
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
                    // Nobody has been told that they are stable.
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
        // Only the last batch completes a sync. If every write added one, a busy log would never get there.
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
        // An operator may have made room on a full disk by deleting the log.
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
                // A write needs direct memory, so it can fail with an OutOfMemoryError while the heap has room.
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

    /** Nothing counts until there is another snapshot. */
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

    /** Notifies the owner if the disk begins to fail, or works again. */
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
