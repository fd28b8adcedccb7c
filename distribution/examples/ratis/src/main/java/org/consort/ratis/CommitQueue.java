package org.consort.ratis;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ArrayBlockingQueue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.apache.ratis.proto.RaftProtos.LogEntryProto;
import org.apache.ratis.proto.RaftProtos.RaftConfigurationProto;
import org.apache.ratis.protocol.Message;
import org.apache.ratis.protocol.RaftGroupId;
import org.apache.ratis.protocol.RaftGroupMemberId;
import org.apache.ratis.protocol.RaftPeerId;
import org.apache.ratis.server.RaftServer;
import org.apache.ratis.server.raftlog.RaftLog;
import org.apache.ratis.server.storage.FileInfo;
import org.apache.ratis.server.storage.RaftStorage;
import org.apache.ratis.statemachine.SnapshotInfo;
import org.apache.ratis.statemachine.StateMachineStorage;
import org.apache.ratis.statemachine.TransactionContext;
import org.apache.ratis.statemachine.impl.BaseStateMachine;
import org.apache.ratis.statemachine.impl.SimpleStateMachineStorage;
import org.apache.ratis.statemachine.impl.SingleFileSnapshotInfo;
import org.apache.ratis.util.LifeCycle;
import org.jspecify.annotations.Nullable;

/**
 * Ratis's state machine. It passes committed entries and installed snapshots to the group's thread, and stores the
 * snapshots that the group's thread provides. While the queue is full, further entries wait in Ratis's log.
 */
final class CommitQueue extends BaseStateMachine {

    private static final int CAPACITY = 32;

    private final BlockingQueue<LogEntry> committed = new ArrayBlockingQueue<>(CAPACITY);
    private final SimpleStateMachineStorage storage = new SimpleStateMachineStorage();
    private final Queue<LogEntry> unstored = new ConcurrentLinkedQueue<>();
    private final Runnable wakeUp;
    private final Consumer<Throwable> onFailure;
    private volatile @Nullable SingleFileSnapshotInfo latest;
    private volatile boolean isDiscarding;

    CommitQueue(Runnable wakeUp, Consumer<Throwable> onFailure) {
        this.wakeUp = wakeUp;
        this.onFailure = onFailure;
    }

    static LogEntry toEntry(LogEntryProto entry) {
        return new LogEntry(
                entry.getTerm(),
                entry.getIndex(),
                entry.getStateMachineLogEntry().getLogData().toByteArray(),
                false);
    }

    // ---- methods called on the group's thread

    List<LogEntry> drain() {
        List<LogEntry> entries = new ArrayList<>();
        committed.drainTo(entries);
        return entries;
    }

    /**
     * Offers a snapshot to Ratis, which may then delete its log up to that snapshot. Ratis stores the snapshot after it
     * has applied the next entry.
     */
    void compact(LogEntry snapshot) {
        unstored.clear();
        unstored.add(snapshot);
    }

    /** Drops all further entries, so that Ratis can shut down. */
    void discard() {
        isDiscarding = true;
        committed.clear();
    }

    // ---- methods called on Ratis's threads

    @Override
    public void initialize(RaftServer server, RaftGroupId group, RaftStorage files) throws IOException {
        super.initialize(server, group, files);
        getLifeCycle().startAndTransition(() -> storage.init(files), IOException.class);
    }

    @Override
    public CompletableFuture<Message> applyTransaction(TransactionContext transaction) {
        put(toEntry(transaction.getLogEntry()));
        return CompletableFuture.completedFuture(Message.EMPTY);
    }

    private void put(LogEntry entry) {
        try {
            if (!isDiscarding) {
                committed.put(entry);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while applying entry " + entry.index(), e);
        }
        updateLastAppliedTermIndex(entry.term(), entry.index());
        wakeUp.run();
    }

    @Override
    public long takeSnapshot() throws IOException {
        LogEntry snapshot = unstored.poll();
        SingleFileSnapshotInfo previous = latest;
        if (snapshot == null || previous != null && previous.getIndex() >= snapshot.index()) {
            return RaftLog.INVALID_LOG_INDEX;
        }
        Path file = storage.getSnapshotFile(snapshot.term(), snapshot.index()).toPath();
        Files.write(file, snapshot.bytes());
        latest = new SingleFileSnapshotInfo(new FileInfo(file, null), snapshot.term(), snapshot.index());
        if (previous != null) {
            Files.deleteIfExists(previous.getFile().getPath());
        }
        return snapshot.index();
    }

    /** Called by Ratis when the leader has sent a snapshot. Ratis calls {@link #reinitialize} next. */
    @Override
    public void pause() {
        getLifeCycle().transitionIfValid(LifeCycle.State.PAUSING);
        getLifeCycle().transitionIfValid(LifeCycle.State.PAUSED);
    }

    @Override
    public void reinitialize() throws IOException {
        SingleFileSnapshotInfo installed = storage.loadLatestSnapshot();
        byte[] bytes = Files.readAllBytes(installed.getFile().getPath());
        latest = installed;
        getLifeCycle()
                .startAndTransition(() -> put(new LogEntry(installed.getTerm(), installed.getIndex(), bytes, true)));
    }

    /**
     * Returns the latest snapshot from a field. Ratis calls this before each request, and the storage would list its
     * directory on every call until it has a snapshot.
     */
    @Override
    public @Nullable SnapshotInfo getLatestSnapshot() {
        return latest;
    }

    @Override
    public StateMachineStorage getStateMachineStorage() {
        return storage;
    }

    @Override
    public void notifyLeaderChanged(RaftGroupMemberId member, RaftPeerId leader) {
        wakeUp.run();
    }

    @Override
    public void notifyConfigurationChanged(long term, long index, RaftConfigurationProto configuration) {
        wakeUp.run();
    }

    @Override
    public void notifyLogFailed(Throwable cause, LogEntryProto entry) {
        onFailure.accept(cause);
    }
}
