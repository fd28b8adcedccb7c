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
import org.consort.internal.InvariantViolation;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.protocol.DurableProtocol;
import org.consort.spi.protocol.Protocol;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Manages the durable logs of one member: it stores the records of its protocol instances on disk, together with the
 * snapshots that the records follow. Runs on the group's thread.
 *
 * <p>An epoch that keeps the same durable protocol appends to the log of the previous epoch, after an
 * {@link EpochBoundary}. So the cost of such a change does not depend on the size of the state. Any other durable epoch
 * begins a new log, which is valid only once its first snapshot is on disk.
 */
public final class LogStorage implements LogStore, EpochLog.Owner {

    private static final Logger LOG = PlainTextLogger.of(LogStorage.class);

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

    /**
     * The log handle of the current epoch's protocol instance; null if that instance keeps no records, or its bundle is
     * being updated.
     */
    private @Nullable InstanceLog current;

    private boolean older;
    /** True if the group has changed to an in-memory stack, and the old log is still on disk. */
    private boolean isObsolete;

    /**
     * The file name prefix for a copy of the log that has to be made before the next write; empty if no copy is due.
     */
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
     * Writes the disk's voter identity, and records that the disk has no log yet. A member does so before it agrees to
     * a change from an in-memory stack to a durable stack, so that it keeps its vote if it ends before its first
     * snapshot is written.
     *
     * @return a future that completes on the group's thread, with the reason if the disk can't be written
     */
    public CompletableFuture<Optional<String>> prepareFirstLog(FirstLog log) {
        InvariantViolation.check(!context.hasEnded(), "a member that has ended prepares a log");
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
        // The write is queued behind the snapshots and deletions of an earlier log, which run on the transfer executor.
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

    /**
     * Requests a snapshot soon, so that a restart can't return to an earlier state even if the end of the log is lost.
     */
    public void requestSnapshot() {
        if (present != null) {
            present.request();
        }
    }

    /**
     * Opens the log for a protocol instance that is about to start. Returns empty if the instance keeps no records.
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

    /** Returns true if a durable epoch with the given start would append to the newest log. */
    public boolean isContinuedBy(EpochBoundary start) {
        return present != null && !present.isClosed() && lastEpoch != null && start.continues(lastEpoch);
    }

    /**
     * Reopens the log from which this node restarts. Call {@link #attach} next.
     *
     * @param last the start of the log's last epoch
     */
    public void reopen(EpochLogFiles files, long snapshotBytes, EpochBoundary last) {
        InvariantViolation.check(present == null, "a log is reopened while another is open");
        EpochLog epochLog = new EpochLog(files.lastGeneration(), folder, this);
        epochLog.resumeAfter(files);
        begin(epochLog, last, false).reserveSpace(snapshotBytes);
    }

    private LogCompactor begin(EpochLog epochLog, EpochBoundary last, boolean continues) {
        InvariantViolation.check(!context.hasEnded(), "a member that has ended opens a log");
        logs.add(epochLog);
        lastEpoch = last;
        present = new LogCompactor(context, disk, epochLog, continues, epochStored);
        return present;
    }

    /** Returns the log for the protocol instance of the newest log's last epoch. */
    public InstanceLog attach(DurableProtocol protocol) {
        return attach(protocol, Optional.empty());
    }

    /**
     * Returns a log handle for an instance that only replays an epoch that has already ended. Its records are dropped,
     * and no sync is ever reported to it.
     */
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

    @Override
    public boolean isLogTooLong() {
        LogCompactor compactor = present;
        return compactor != null && compactor.isOutrun();
    }

    /**
     * Returns true if the start of the current epoch would survive a crash by now, or if the group keeps no log, so
     * that there is nothing to wait for.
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

    /** Returns how long the current snapshot has been in progress, or 0 if there is none. */
    public long runningSnapshotNanos() {
        return present == null ? 0 : present.runningNanos();
    }

    /** Returns true if this member can't accept many more writes before its current snapshot is on disk. */
    public boolean isSnapshotOutrun() {
        LogCompactor compactor = present;
        return compactor != null && (compactor.isOutrun() || compactor.isOutOfMemory());
    }

    /** Returns true if the current protocol instance keeps records, or if the next version of its bundle will. */
    @Override
    public boolean isDurable() {
        return present != null;
    }

    /** Returns true if any log, also one of a past epoch, can still write records. */
    public boolean hasOpenLog() {
        return !logs.isEmpty();
    }

    /** Returns true if a log is open, but the protocol instance that is to write to it does not exist yet. */
    public boolean isAwaited() {
        return present != null && current == null;
    }

    /** Stops writing to the open logs. Their files are kept until the first snapshot of a new log is stable. */
    public void suspend() {
        if (present != null) {
            present.close();
        }
        logs.forEach(EpochLog::close);
        logs.clear();
        instances.clear();
    }

    /** Stops writing like {@link #suspend}, and marks the files as {@link LogFiles#ABANDONED}. */
    public void abandon() {
        InvariantViolation.check(!context.hasEnded(), "a member that has ended abandons its log");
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

    /** Leaves the log on disk unopened. It is deleted once this node is a member of a group in memory. */
    public void ignoreObsoleteLog() {
        isObsolete = true;
    }

    /** Returns true if {@link #dropOlder} has files to delete, even if their protocol instances are already gone. */
    public boolean hasOlder() {
        return older || isObsolete;
    }

    /** Releases the instances of past epochs, and closes all logs except the newest. Their files are kept. */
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
     * Deletes the older epoch logs. They are no longer needed once every member of the view has durably begun the
     * current epoch, which is when this is called.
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

    /**
     * Deletes the log on disk, because the group now runs in memory. An epoch log that begins later is not affected.
     */
    private void dropAll() {
        InvariantViolation.check(present == null, "the log of a durable group is deleted");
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
     * Runs a deletion on the transfer executor. Snapshots are written on the same executor, so the deletion runs after
     * the snapshots of earlier epochs, and before those of later epochs.
     */
    private void drop(Deletion deletion) {
        InvariantViolation.check(!context.hasEnded(), "a member that has ended deletes files");
        context.executors().transfer().execute(() -> {
            try {
                deletion.run();
            } catch (IOException e) {
                // Logs through the member's executor, so that nothing is logged if the member has ended. Its disk may
                // then simply be closed, which is not worth a warning.
                context.execute(() -> LOG.warn(
                        "CONSORT-H403 group={} old log files can't be deleted: {}", context.name(), e.toString()));
            }
        });
    }

    /** Arranges for the log's files to be copied aside before anything more is written. */
    public void keepCopy() {
        String prefix = LogFiles.ASIDE + Long.toHexString(context.self().incarnation()) + "-";
        dueCopy = prefix;
        LOG.warn(
                "CONSORT-H404 group={} was forced to continue although the protocol can't read this node's log. The log is kept as {}* in {}",
                context.name(),
                prefix,
                disk.where());
    }

    /** Closes all logs and releases the reserved disk space, because the member has ended. The files are kept. */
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
        // Iterates by index, because a protocol may end the member, which clears the list.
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
