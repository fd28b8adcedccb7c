package org.consort.host.durable.storage;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import org.consort.Group.Condition.Kind;
import org.consort.host.base.metrics.Conditions;
import org.consort.host.base.metrics.TimedDisk;
import org.consort.host.base.runtime.Disk;
import org.consort.host.base.wire.LogStatus;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.epochs.LogStore;
import org.consort.host.kernel.log.GroupSnapshot;
import org.consort.host.kernel.modules.ProtocolStandIn;
import org.consort.spi.Settings;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.DurableProtocol;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.ProtocolFactory;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the records of protocol instances on disk: an epoch log for each instance that keeps records, and snapshots
 * for the current one. Group's thread.
 */
public final class LogStorage implements LogStore, EpochLog.Owner {

    private static final Logger LOG = LoggerFactory.getLogger(LogStorage.class);

    private record Kept(EpochLog epochLog, DurableProtocol protocol) {}

    private final MemberContext context;
    private final Conditions.Source failing;
    private final Runnable snapshotStored;
    private final Disk disk;
    private final OwnerCheck ownerCheck;
    private final EpochLog.LogFolder folder;
    private final List<Kept> all = new ArrayList<>();
    private final OverwrittenEntries overwritten = new OverwrittenEntries();
    private @Nullable LogCompactor present;
    private boolean older;
    private boolean awaited;
    /** Whether the group has changed to a stack in memory, and the log is still on disk. */
    private boolean isObsolete;

    /** The prefix of a copy that has to be made before the log is changed; empty if there is none. */
    private volatile String dueCopy = "";

    /** @param snapshotStored runs whenever a snapshot is on disk */
    public LogStorage(MemberContext context, Runnable snapshotStored) {
        this.context = context;
        this.failing = context.conditions().source(Kind.DISK_FAILING);
        this.snapshotStored = snapshotStored;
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

    /** Saves an atomic block before anything more is written to the log. */
    public void keepOverwritten(Block block, long firstIndex, EntryFormatter formatter) {
        overwritten.add(block, firstIndex, formatter);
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
     * Opens an epoch log for a protocol instance that begins, if it keeps records.
     *
     * @param continues whether older epoch logs are still needed by members that have not ended their epochs
     */
    public Optional<EpochLog> open(ProtocolFactory factory, Settings settings, Protocol protocol, boolean continues) {
        boolean hasLog = isDurable() || isObsolete;
        // The stand-in for a protocol that is being updated keeps no records; the next version will.
        awaited = factory instanceof ProtocolStandIn && isDurable();
        LogCompactor before = present;
        present = null;
        if (before != null) {
            before.retire();
        }
        isObsolete = hasLog && !awaited && !factory.isDurable(settings);
        if (awaited || !factory.isDurable(settings)) {
            context.environment().dataDirectory().release(context.name());
            return Optional.empty();
        }
        EpochLog epochLog = new EpochLog(0, folder, this);
        DurableProtocol durable = (DurableProtocol) protocol;
        all.add(new Kept(epochLog, durable));
        present = new LogCompactor(context, disk, epochLog, durable, continues, snapshotStored);
        return Optional.of(epochLog);
    }

    /** Reopens the epoch log of a protocol instance that is recovered from it. */
    public EpochLog reopen(EpochLogFiles files, long snapshotBytes, DurableProtocol protocol) {
        EpochLog epochLog = new EpochLog(files.lastGeneration(), folder, this);
        epochLog.resumeAfter(files);
        all.add(new Kept(epochLog, protocol));
        present = new LogCompactor(context, disk, epochLog, protocol, false, snapshotStored);
        present.reserveSpace(snapshotBytes);
        return epochLog;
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
        LogCompactor compactor = present;
        return !awaited && (compactor == null || compactor.epochLog().hasBegun());
    }

    @Override
    public LogStatus status() {
        LogCompactor compactor = present;
        boolean isWritten = compactor == null ? !awaited : compactor.epochLog().isWritten() && !isFailing();
        if (!isWritten) {
            return LogStatus.UNWRITTEN;
        }
        return isSnapshotOutrun() ? LogStatus.OUTRUN : LogStatus.WRITTEN;
    }

    /** Whether this member can't take many more writes before its snapshot is on disk. */
    public boolean isSnapshotOutrun() {
        LogCompactor compactor = present;
        return compactor != null && (compactor.isOutrun() || compactor.isOutOfMemory());
    }

    /** Whether the current instance keeps records, or its next version will. */
    @Override
    public boolean isDurable() {
        return present != null || awaited;
    }

    /** Whether the instance that is to keep records does not exist yet. */
    public boolean isAwaited() {
        return awaited;
    }

    /** Writes nothing more to the present logs. Their files stay until the first snapshot of another one is stable. */
    public void suspend() {
        if (present != null) {
            present.close();
        }
        all.forEach(kept -> kept.epochLog().close());
        all.clear();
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
        if (compactor != null) {
            compactor.burstEnd(state, nowNanos);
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
        for (Kept kept : all) {
            kept.epochLog().tick(nowNanos);
        }
    }

    /** Whether {@link #dropOlder} has files to delete although their instances may be gone. */
    public boolean hasOlder() {
        return older || isObsolete;
    }

    /** Closes the epoch logs of instances that are gone. Their files stay. */
    public void closeOlder() {
        LogCompactor compactor = present;
        older = all.removeIf(kept -> {
            boolean old = compactor == null || kept.epochLog() != compactor.epochLog();
            if (old) {
                kept.epochLog().close();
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
        context.environment().dataDirectory().release(context.name());
    }

    @Override
    public void onGroupThread(Runnable task) {
        context.execute(task);
    }

    @Override
    public void stored(EpochLog epochLog, long token) {
        protocolOf(epochLog).ifPresent(protocol -> protocol.stored(token, context.now()));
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
        protocolOf(epochLog).ifPresent(protocol -> protocol.diskFails(why, context.now()));
    }

    private Optional<DurableProtocol> protocolOf(EpochLog epochLog) {
        for (Kept kept : all) {
            if (kept.epochLog() == epochLog) {
                return Optional.of(kept.protocol());
            }
        }
        return Optional.empty();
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

    public void describe(Map<String, String> into) {
        LogCompactor compactor = present;
        if (compactor != null) {
            EpochLog epochLog = compactor.epochLog();
            into.put("storage.log.number", String.valueOf(epochLog.number()));
            into.put("storage.generation", String.valueOf(epochLog.generation()));
            into.put("storage.log.bytes", String.valueOf(epochLog.bytes()));
            into.put("storage.waiting.bytes", String.valueOf(epochLog.waitingBytes()));
            into.put("storage.trouble", epochLog.error());
        }
    }
}
