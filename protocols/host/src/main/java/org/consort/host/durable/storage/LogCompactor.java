package org.consort.host.durable.storage;

import java.io.IOException;
import org.consort.host.base.runtime.Disk;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.log.GroupSnapshot;
import org.consort.spi.MemoryShare;
import org.consort.spi.protocol.DurableProtocol;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps an epoch log short. From time to time it takes a snapshot of the group's state and has the instance store a
 * checkpoint. When both are on disk, older records are deleted. An epoch log counts only from its first snapshot on.
 * Group's thread.
 */
final class LogCompactor {

    private static final Logger LOG = LoggerFactory.getLogger(LogCompactor.class);
    private static final long RETRY_NANOS = 2_000_000_000L;

    private enum Step {
        /** No compaction is in progress. */
        IDLE,
        /** The instance's records are being written to disk. */
        STORING,
        /** The snapshot is being written. */
        WRITING
    }

    private final MemberContext context;
    private final Runnable stored;
    private final EpochLog epochLog;
    private final boolean continues;
    private final Disk disk;
    private Step step = Step.IDLE;
    private @Nullable GroupSnapshot snapshot;
    private long token;
    private long notBeforeNanos = Long.MIN_VALUE;
    private boolean mustRetry;
    private boolean isRequested;
    private boolean closed;
    private long takenIndex = -1;
    private long snapshotBytes;
    private long takenNanos;
    private long lastDurationNanos;

    /**
     * @param continues whether older epoch logs are still needed by members that have not ended their epochs
     * @param stored runs when a snapshot is on disk
     */
    LogCompactor(MemberContext context, Disk disk, EpochLog epochLog, boolean continues, Runnable stored) {
        this.context = context;
        this.stored = stored;
        this.disk = disk;
        this.epochLog = epochLog;
        this.continues = continues;
        reserveSpace(0);
    }

    /** Lets the log grow as long as the last snapshot, so that snapshots cost in proportion to the writes. */
    private long limitBytes() {
        // A restart holds the whole log in memory, beside the state.
        long affordable =
                Math.min(snapshotBytes, MemoryShare.LOG.of(context.memory().bytes()));
        return Math.max(context.settings().bounds().storageLog().bytes(context.memory()), affordable);
    }

    void reserveSpace(long lastSnapshotBytes) {
        snapshotBytes = lastSnapshotBytes;
        // Nothing is deleted until the log has reached its limit and another snapshot is on disk.
        context.environment().dataDirectory().reserve(context.name(), limitBytes() + snapshotBytes);
    }

    EpochLog epochLog() {
        return epochLog;
    }

    /** After every burst, when the instance of the current epoch has delivered all that it could. */
    void burstEnd(GroupSnapshot.Source state, DurableProtocol protocol, long nowNanos) {
        if (closed) {
            return;
        }
        // A model that is being updated has no state to save now, but will have one soon.
        if (step == Step.IDLE
                && isDue(state)
                && nowNanos >= notBeforeNanos
                && state.missingModel().isEmpty()) {
            take(state, protocol);
        } else if (step == Step.STORING && epochLog.onDisk() >= token) {
            write();
        }
    }

    /** Another snapshot at the same index would not make the log shorter. */
    private boolean isDue(GroupSnapshot.Source state) {
        boolean isLong = epochLog.bytes() > limitBytes();
        boolean further = state.lastIndex() > takenIndex;
        return mustRetry || isRequested || !epochLog.hasBegun() || isLong && further;
    }

    /**
     * Whether the writes outrun the snapshot in progress. A restart would have to read them, and the log before them.
     */
    boolean isOutrun() {
        return step != Step.IDLE
                && epochLog.error().isEmpty()
                && epochLog.bytes()
                        > Math.max(
                                limitBytes(),
                                MemoryShare.LOG.of(context.memory().bytes()));
    }

    /** Whether the snapshot in progress may keep so much overwritten state that the memory for it is used up. */
    boolean isOutOfMemory() {
        return step != Step.IDLE && context.memory().areSnapshotsFull();
    }

    /** For how long the snapshot in progress has been written; 0 if there is none. */
    long runningNanos() {
        return step == Step.IDLE ? 0 : context.now() - takenNanos;
    }

    /** How long the last snapshot took; 0 before the first snapshot is on disk. */
    long lastDurationNanos() {
        return lastDurationNanos;
    }

    /** Takes a snapshot soon, however short the log is. */
    void request() {
        isRequested = true;
    }

    private void take(GroupSnapshot.Source state, DurableProtocol protocol) {
        epochLog.roll();
        if (!protocol.checkpoint()) {
            return;
        }
        isRequested = false;
        snapshot = state.snapshot();
        takenIndex = state.lastIndex();
        token = epochLog.sync();
        takenNanos = context.now();
        step = Step.STORING;
    }

    private void write() {
        GroupSnapshot taken = snapshot;
        snapshot = null;
        if (taken == null) {
            throw new IllegalStateException("no snapshot was taken");
        }
        step = Step.WRITING;
        SnapshotFile file = new SnapshotFile(disk, epochLog.number(), epochLog.generation());
        context.executors().transfer().execute(() -> {
            try {
                publish(file, file.write(taken::writeTo));
            } catch (IOException | RuntimeException | Error e) {
                // Perhaps writing never began, and nothing has released the snapshot.
                taken.discard();
                context.execute(() -> failed(e));
            }
        });
    }

    /** Transfer executor: deleting the old files can take a quarter of a second, and the log must not wait for that. */
    private void publish(SnapshotFile file, long bytes) throws IOException {
        file.publish();
        LogFiles.dropGenerationsBefore(disk, file.epochLog(), file.generation());
        if (!continues) {
            LogFiles.dropEpochLogsBefore(disk, file.epochLog());
        }
        context.execute(() -> done(file.generation(), bytes));
    }

    private void done(long generation, long bytes) {
        lastDurationNanos = runningNanos();
        step = Step.IDLE;
        mustRetry = false;
        if (!closed) {
            reserveSpace(bytes);
            epochLog.onSnapshotStable(generation);
            stored.run();
        }
    }

    private void failed(Throwable e) {
        step = Step.IDLE;
        mustRetry = true;
        notBeforeNanos = context.now() + RETRY_NANOS;
        LOG.warn("CONSORT-H406 group={} a snapshot can't be saved, retrying: {}", context.name(), e.toString());
        epochLog.snapshotFailed(e);
    }

    boolean isClosed() {
        return closed;
    }

    /** Writes nothing more. */
    void close() {
        closed = true;
        epochLog.close();
        retire();
    }

    /** Another compactor takes over. A snapshot that is not being written yet never will be. */
    void retire() {
        GroupSnapshot taken = snapshot;
        snapshot = null;
        if (taken != null) {
            taken.discard();
        }
    }
}
