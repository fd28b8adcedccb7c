package org.consort.host.durable.storage;

import java.io.IOException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consort.host.base.runtime.Disk;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.log.GroupSnapshot;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.MemoryShare;
import org.consort.spi.protocol.DurableProtocol;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Compacts an epoch log so that it stays short. From time to time, it takes a snapshot of the group's state and makes
 * the protocol instance store a checkpoint. When both are on disk, the older records are deleted. It also takes the
 * first snapshot of a new epoch log, without which that log is not valid. Runs on the group's thread.
 */
final class LogCompactor {

    private static final Logger LOG = PlainTextLogger.of(LogCompactor.class);
    private static final long RETRY_NANOS = 2_000_000_000L;

    private enum Step {
        /** No compaction is in progress. */
        IDLE,
        /** The protocol instance's records, including its checkpoint, are being written to disk. */
        STORING,
        /** The snapshot is being written. */
        WRITING
    }

    private final MemberContext context;
    private final Runnable stored;
    private final EpochLog epochLog;
    private final boolean continues;
    private final Disk disk;
    private final AtomicBoolean hasSeenDistrust;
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
        this.hasSeenDistrust = new AtomicBoolean(context.distrusted().get());
        reserveSpace(0);
    }

    /**
     * Returns the log size at which a compaction is due. The log may grow as large as the last snapshot, so that the
     * cost of snapshots is proportional to the amount of writes.
     */
    private long limitBytes() {
        // The size is capped, because a restart holds the whole log in memory in addition to the state.
        long affordable =
                Math.min(snapshotBytes, MemoryShare.LOG.of(context.memory().bytes()));
        return Math.max(context.settings().bounds().storageLog().bytes(context.memory()), affordable);
    }

    void reserveSpace(long lastSnapshotBytes) {
        snapshotBytes = lastSnapshotBytes;
        // Reserves space for a full log and one more snapshot, because nothing is deleted before both are on disk.
        context.environment().dataDirectory().reserve(context.name(), limitBytes() + snapshotBytes);
    }

    EpochLog epochLog() {
        return epochLog;
    }

    /**
     * Starts or advances a compaction. Called after every burst, when the instance of the current epoch has delivered
     * all that it could.
     */
    void burstEnd(GroupSnapshot.Source state, DurableProtocol protocol, long nowNanos) {
        if (closed) {
            return;
        }
        // The snapshot is postponed while a model is being updated, because that model can't save its state now, but
        // will be able to soon.
        if (step == Step.IDLE
                && isDue(state)
                && nowNanos >= notBeforeNanos
                && state.missingModel().isEmpty()) {
            take(state, protocol);
        } else if (step == Step.STORING && epochLog.onDisk() >= token) {
            write();
        }
    }

    /**
     * Returns true if a snapshot should be taken. A long log alone is not enough, because another snapshot at the same
     * index would not make it shorter.
     */
    private boolean isDue(GroupSnapshot.Source state) {
        boolean isLong = epochLog.bytes() > limitBytes();
        boolean further = state.lastIndex() > takenIndex;
        return isRequested || !epochLog.hasBegun() || (mustRetry || isLong && further) && !awaitsTrustedState();
    }

    /**
     * Returns true if this node's state is about to be replaced, because a model has found it wrong. A restarted
     * process would trust a snapshot of that state, whereas a replay of the log repairs or finds the fault again.
     */
    private boolean awaitsTrustedState() {
        return context.notes().isDistrusted() && (context.isEjected() || context.isJoining());
    }

    /**
     * Returns true if the log has grown too long while the current snapshot is being written. A restart would have to
     * read these new records in addition to the log before them.
     */
    boolean isOutrun() {
        return step != Step.IDLE
                && epochLog.error().isEmpty()
                && epochLog.bytes()
                        > Math.max(
                                limitBytes(),
                                MemoryShare.LOG.of(context.memory().bytes()));
    }

    /**
     * Returns true if a snapshot is in progress, and the memory for the old state that open snapshots retain is used
     * up.
     */
    boolean isOutOfMemory() {
        return step != Step.IDLE && context.memory().areSnapshotsFull();
    }

    /** Returns how long the current snapshot has been in progress, or 0 if there is none. */
    long runningNanos() {
        return step == Step.IDLE ? 0 : context.now() - takenNanos;
    }

    /** Returns how long the last snapshot took, or 0 before the first snapshot is on disk. */
    long lastDurationNanos() {
        return lastDurationNanos;
    }

    /** Requests a snapshot soon, regardless of the log's length. */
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
                publish(file, file.write(out -> {
                    taken.writeTo(out);
                    refuseIfNewlyDistrusted();
                }));
            } catch (IOException | RuntimeException | Error e) {
                // Releases the snapshot, in case the failure occurred before writing began.
                taken.discard();
                context.execute(() -> failed(e));
            }
        });
    }

    /** A model's worker may find a fault that the snapshot includes, before the group's thread learns of it. */
    private void refuseIfNewlyDistrusted() throws IOException {
        if (context.distrusted().get() && !hasSeenDistrust.getAndSet(true)) {
            throw new IOException("a model has found this node's state wrong");
        }
    }

    /**
     * Publishes the snapshot, and deletes the files that it replaces. Runs on the transfer executor, because the
     * deletion can take a quarter of a second, and the log must not wait for that.
     */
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

    /** Closes the epoch log, and stops compacting that log. */
    void close() {
        closed = true;
        epochLog.close();
        retire();
    }

    /** Discards a snapshot that was taken but is not being written yet, because another compactor takes over. */
    void retire() {
        GroupSnapshot taken = snapshot;
        snapshot = null;
        if (taken != null) {
            taken.discard();
        }
    }
}
