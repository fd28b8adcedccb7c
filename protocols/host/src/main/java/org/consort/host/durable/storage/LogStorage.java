package org.consort.host.durable.storage;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import org.consort.Group.Condition.Kind;
import org.consort.Statistics;
import org.consort.host.base.metrics.Conditions;
import org.consort.host.base.metrics.TimedDisk;
import org.consort.host.base.runtime.Disk;
import org.consort.host.base.wire.FirstLog;
import org.consort.host.base.wire.LogStatus;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.epochs.LogStore;
import org.consort.host.kernel.log.GroupSnapshot;
import org.consort.host.kernel.modules.ProtocolStandIn;
import org.consort.host.kernel.modules.ResolvedStack;
import org.consort.spi.protocol.DurableProtocol;
import org.consort.spi.protocol.Protocol;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the records of protocol instances on disk, with the snapshots that they follow. Group's thread.
 *
 * <p>An epoch that keeps the durable protocol appends to the log of the previous epoch, after an {@link EpochBoundary}.
 * So the cost of such a change does not depend on the size of the state. Any other durable epoch begins a new log,
 * which counts only once its first snapshot is on disk.
 */
public final class LogStorage implements LogStore, EpochLog.Owner {

    private static final Logger LOG = LoggerFactory.getLogger(LogStorage.class);

    private final MemberContext context;
    private final Conditions.Source failing;
    private final Runnable epochStored;
    private final Disk disk;
    private final OwnerCheck ownerCheck;
    private final EpochLog.LogFolder folder;
    private final List<EpochLog> logs = new ArrayList<>();
    private final List<InstanceLog> instances = new ArrayList<>();
    private final OverwrittenEntries overwritten = new OverwrittenEntries();

    /** The compactor of the newest log; null if the group runs in memory. */
    private @Nullable LogCompactor present;

    /** The start of the last epoch in the newest log. */
    private @Nullable EpochBoundary lastEpoch;

    /** The instance of the current epoch; null if it keeps no records, or its bundle is being updated. */
    private @Nullable InstanceLog current;

    private boolean older;
    /** Whether the group has changed to a stack in memory, and the log is still on disk. */
    private boolean isObsolete;

    /** The prefix of a copy that has to be made before the log is changed; empty if there is none. */
    private volatile String dueCopy = "";

    /** @param epochStored runs whenever a snapshot or the boundary of an epoch is on disk */
    public LogStorage(MemberContext context, Runnable epochStored) {
        this.context = context;
        this.failing = context.conditions().source(Kind.DISK_FAILING);
        this.epochStored = epochStored;
        this.disk =
                new TimedDisk(context.disk(), context::now, context.counters().fsyncs());
        this.ownerCheck = new OwnerCheck(context, disk);
        this.folder = new EpochLog.LogFolder(
                disk,
                context.executors().storage(),
                context.settings().bounds().storageSegmentBytes(),
                this::prepareWrite,
                new AtomicLong());
    }

    public Disk disk() {
        return disk;
    }

    public LogOwner owner() {
        return new LogOwner(context.name(), context.voterId());
    }

    /**
     * Gives the disk its identity as a voter, and records that it has no log yet. A member does so before it agrees to
     * a change from memory to disk, so that it keeps its vote if it ends before its first snapshot is written.
     *
     * @return completes on the group's thread, with the reason if the disk can't be written
     */
    public CompletableFuture<Optional<String>> prepareFirstLog(FirstLog log) {
        CompletableFuture<Optional<String>> failure = new CompletableFuture<>();
        Consumer<String> fail = why -> context.execute(() -> failure.complete(Optional.of(why)));
        context.environment()
                .after(
                        TimeUnit.SECONDS.toNanos(EpochLog.OVERDUE_SECONDS),
                        () -> fail.accept(
                                "a write to " + disk.where() + " takes more than " + EpochLog.OVERDUE_SECONDS + " s"));
        Runnable write = () -> {
            try {
                owner().claim(disk);
                LogFiles.writeFirstLog(disk, log);
                context.execute(() -> failure.complete(Optional.empty()));
            } catch (IOException | RuntimeException e) {
                fail.accept("it can't write to " + disk.where() + ": " + e);
            }
        };
        // After the snapshots and deletions of an earlier log, which run on the transfer executor.
        context.executors()
                .transfer()
                .execute(() -> context.executors().storage().execute(write));
        return failure;
    }

    private void prepareWrite(boolean isNew) throws IOException {
        if (isNew) {
            owner().claim(disk);
        }
        if (!dueCopy.isEmpty()) {
            LogFiles.copyAside(disk, dueCopy);
            dueCopy = "";
        }
        overwritten.save(disk);
    }

    public OverwrittenEntries overwritten() {
        return overwritten;
    }

    /** Takes a snapshot soon. A log that loses its end then can't go back to an earlier state. */
    public void requestSnapshot() {
        if (present != null) {
            present.request();
        }
    }

    /**
     * Returns the log of a protocol instance that begins; empty if the instance keeps no records.
     *
     * @param continues whether older epoch logs are still needed by members that have not ended their epochs
     */
    public Optional<InstanceLog> open(ResolvedStack stack, EpochBoundary start, Protocol protocol, boolean continues) {
        current = null;
        if (stack.factory() instanceof ProtocolStandIn && isDurable()) {
            // The log stays open for the next version of the protocol.
            return Optional.empty();
        }
        boolean isDurable = stack.factory().isDurable(stack.settings());
        isObsolete = !isDurable && (isObsolete || isDurable());
        if (isDurable && isContinuedBy(start)) {
            forEachInstance(newestLog(), InstanceLog::supersede);
            lastEpoch = start;
            return Optional.of(attach((DurableProtocol) protocol, Optional.of(start)));
        }
        if (present != null) {
            present.retire();
            present = null;
        }
        if (!isDurable) {
            context.environment().dataDirectory().release(context.name());
            return Optional.empty();
        }
        begin(new EpochLog(0, folder, this), start, continues);
        return Optional.of(attach((DurableProtocol) protocol));
    }

    /** Whether a durable epoch that starts here would append to the newest log. */
    public boolean isContinuedBy(EpochBoundary start) {
        return present != null && !present.isClosed() && lastEpoch != null && start.continues(lastEpoch);
    }

    /**
     * Reopens the log from which this node restarts. Call {@link #attach} next.
     *
     * @param last the start of the log's last epoch
     */
    public void reopen(EpochLogFiles files, long snapshotBytes, EpochBoundary last) {
        EpochLog epochLog = new EpochLog(files.lastGeneration(), folder, this);
        epochLog.resumeAfter(files);
        begin(epochLog, last, false).reserveSpace(snapshotBytes);
    }

    private LogCompactor begin(EpochLog epochLog, EpochBoundary last, boolean continues) {
        logs.add(epochLog);
        lastEpoch = last;
        present = new LogCompactor(context, disk, epochLog, continues, epochStored);
        return present;
    }

    /** Returns the log for the protocol instance of the newest log's last epoch. */
    public InstanceLog attach(DurableProtocol protocol) {
        return attach(protocol, Optional.empty());
    }

    /** Returns the log for an instance that only delivers an epoch that has ended. Nothing becomes stable for it. */
    public InstanceLog attachEnded(DurableProtocol protocol) {
        InstanceLog ended = new InstanceLog(newestLog(), protocol, context::now, Optional.empty());
        ended.supersede();
        return ended;
    }

    private InstanceLog attach(DurableProtocol protocol, Optional<EpochBoundary> boundary) {
        InstanceLog instance = new InstanceLog(newestLog(), protocol, context::now, boundary);
        instances.add(instance);
        current = instance;
        return instance;
    }

    private EpochLog newestLog() {
        return Objects.requireNonNull(present, "no log is open").epochLog();
    }

    /** See {@link LogCompactor#isOutrun}. */
    @Override
    public boolean isLogTooLong() {
        LogCompactor compactor = present;
        return compactor != null && compactor.isOutrun();
    }

    /**
     * True if what the current instance has sent would survive a crash by now, or never will, since the instance keeps
     * no records.
     */
    @Override
    public boolean hasBegun() {
        InstanceLog instance = current;
        return instance == null ? present == null : instance.hasBegun();
    }

    @Override
    public LogStatus status() {
        LogCompactor compactor = present;
        if (compactor != null && !(hasBegun() && compactor.epochLog().isWritten() && !isFailing())) {
            return LogStatus.UNWRITTEN;
        }
        return isSnapshotOutrun() ? LogStatus.OUTRUN : LogStatus.WRITTEN;
    }

    @Override
    public int snapshotMillis() {
        long nanos = present == null ? 0 : present.lastDurationNanos();
        return (int) Math.min(Integer.MAX_VALUE, TimeUnit.NANOSECONDS.toMillis(nanos));
    }

    /** For how long the snapshot in progress has been written; 0 if there is none. */
    public long runningSnapshotNanos() {
        return present == null ? 0 : present.runningNanos();
    }

    /** Whether this member can't take many more writes before its snapshot is on disk. */
    public boolean isSnapshotOutrun() {
        LogCompactor compactor = present;
        return compactor != null && (compactor.isOutrun() || compactor.isOutOfMemory());
    }

    /** Whether the current instance keeps records, or its next version will. */
    @Override
    public boolean isDurable() {
        return present != null;
    }

    /** Whether the instance that is to keep records does not exist yet. */
    public boolean isAwaited() {
        return present != null && current == null;
    }

    /** Writes nothing more to the present logs. Their files stay until the first snapshot of another one is stable. */
    public void suspend() {
        if (present != null) {
            present.close();
        }
        logs.forEach(EpochLog::close);
        logs.clear();
        instances.clear();
    }

    /** Like {@link #suspend}, and marks the files as {@link LogFiles#ABANDONED}. */
    public void abandon() {
        suspend();
        context.executors().storage().execute(() -> {
            try {
                LogFiles.touch(disk, LogFiles.ABANDONED);
            } catch (IOException e) {
                LOG.error(
                        "CONSORT-H405 group={} the log can't be marked as abandoned: {}", context.name(), e.toString());
            }
        });
    }

    public void burstEnd(GroupSnapshot.Source state, long nowNanos) {
        LogCompactor compactor = present;
        InstanceLog instance = current;
        if (compactor != null && instance != null) {
            compactor.burstEnd(state, instance.protocol(), nowNanos);
        }
    }

    public void tick(long nowNanos) {
        reportDisk();
        ownerCheck.tick(isDurable() && hasBegun(), nowNanos);
        if (context.notes().hasBackup() && context.isServing() && hasBegun()) {
            context.notes().hasBackup(false);
            drop(() -> {
                disk.delete(LogFiles.BACKUP);
                disk.forceNames();
            });
        }
        for (EpochLog epochLog : logs) {
            epochLog.tick(nowNanos);
        }
    }

    /** Whether {@link #dropOlder} has files to delete although their instances may be gone. */
    public boolean hasOlder() {
        return older || isObsolete;
    }

    /** Forgets the instances of past epochs, and closes all logs but the newest. Their files stay. */
    public void closeOlder() {
        LogCompactor compactor = present;
        instances.removeIf(instance -> instance != current);
        older |= logs.removeIf(epochLog -> {
            boolean old = compactor == null || epochLog != compactor.epochLog();
            if (old) {
                epochLog.close();
            }
            return old;
        });
    }

    /**
     * Every member of the view has durably begun the current epoch: deletes older epoch logs, which are not needed any
     * more.
     */
    public void dropOlder() {
        closeOlder();
        older = false;
        LogCompactor compactor = present;
        if (compactor != null) {
            long number = compactor.epochLog().number();
            drop(() -> LogFiles.dropEpochLogsBefore(disk, number));
        } else if (isObsolete) {
            dropAll();
        }
    }

    /** The group runs in memory now: deletes what is on disk, but no epoch log that begins later. */
    private void dropAll() {
        isObsolete = false;
        LOG.warn(
                "CONSORT-H413 group={} the group's stack keeps no log, so the log in {} is deleted. The group loses its"
                        + " state if all nodes stop",
                context.name(),
                disk.where());
        drop(() -> LogFiles.dropAll(disk));
    }

    private interface Deletion {
        void run() throws IOException;
    }

    /**
     * Snapshots are written on the same executor, so this runs after those of earlier epochs, and before those of later
     * ones.
     */
    private void drop(Deletion deletion) {
        context.executors().transfer().execute(() -> {
            try {
                deletion.run();
            } catch (IOException e) {
                // A member that has ended runs no more tasks. Its disk may be closed, which is not worth a warning.
                context.execute(() -> LOG.warn(
                        "CONSORT-H403 group={} old log files can't be deleted: {}", context.name(), e.toString()));
            }
        });
    }

    /** Copies the log before anything more is written. */
    public void keepCopy() {
        String prefix = LogFiles.ASIDE + Long.toHexString(context.self().incarnation()) + "-";
        dueCopy = prefix;
        LOG.warn(
                "CONSORT-H404 group={} was forced to continue although the protocol can't read this node's log. The log is kept as {}* in {}",
                context.name(),
                prefix,
                disk.where());
    }

    /** The member has ended. Its files stay. */
    public void close() {
        suspend();
        present = null;
        current = null;
        context.environment().dataDirectory().release(context.name());
    }

    @Override
    public void onGroupThread(Runnable task) {
        context.execute(task);
    }

    @Override
    public void stored(EpochLog epochLog, long token) {
        boolean hadBegun = hasBegun();
        forEachInstance(epochLog, instance -> instance.stored(token));
        if (!hadBegun && hasBegun() && !context.hasEnded()) {
            epochStored.run();
        }
    }

    @Override
    public void diskFails(EpochLog epochLog, String why) {
        if (why.isEmpty()) {
            LOG.info("group={} member={} disk=works-again dir={}", context.name(), context.self(), disk.where());
        } else {
            LOG.error(
                    "CONSORT-H401 group={} member={} disk=fails dir={} why=\"{}\"",
                    context.name(),
                    context.self(),
                    disk.where(),
                    why);
        }
        reportDisk();
        forEachInstance(epochLog, instance -> instance.diskFails(why));
    }

    private void forEachInstance(EpochLog epochLog, Consumer<InstanceLog> event) {
        // A protocol may end the member, which clears the list.
        for (int i = 0; i < instances.size(); i++) {
            if (instances.get(i).uses(epochLog)) {
                event.accept(instances.get(i));
            }
        }
    }

    private void reportDisk() {
        LogCompactor compactor = present;
        String trouble = compactor == null ? "" : compactor.epochLog().error();
        failing.set(trouble.isEmpty() ? "" : "this member's disk is failing: " + trouble);
    }

    @Override
    public boolean isFailing() {
        return failing.isRaised();
    }

    public void describe(Statistics.Builder into) {
        LogCompactor compactor = present;
        if (compactor != null) {
            EpochLog epochLog = compactor.epochLog();
            into.put("storage.log.number", epochLog.number());
            into.put("storage.generation", epochLog.generation());
            into.put("storage.log.bytes", epochLog.bytes());
            into.put("storage.waiting.bytes", epochLog.waitingBytes());
            into.put("storage.trouble", epochLog.error());
        }
    }
}
