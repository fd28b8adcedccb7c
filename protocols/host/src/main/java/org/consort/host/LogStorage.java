package org.consort.host;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.Group;
import org.consort.host.epochs.ResolvedStack;
import org.consort.host.metrics.TimedDisk;
import org.consort.host.modules.ProtocolStandIn;
import org.consort.host.runtime.Disk;
import org.consort.host.storage.EpochLog;
import org.consort.host.storage.EpochLogFiles;
import org.consort.host.storage.LogOwner;
import org.consort.host.storage.LogRecovery;
import org.consort.spi.protocol.Protocol;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Stores the records of protocol machines on disk: an epoch log for each machine that keeps records, and snapshots for the current one.
 * Group's thread.
 */
final class LogStorage implements EpochLog.Owner {

    private static final Logger LOG = LoggerFactory.getLogger(LogStorage.class);

    private record Kept(EpochLog epochLog, Protocol machine) {}

    private final LocalMember local;
    private final Disk disk;
    private final EpochLog.LogFolder folder;
    private final List<Kept> all = new ArrayList<>();
    private @Nullable LogCompactor present;
    private boolean older;
    private boolean awaited;

    LogStorage(LocalMember local) {
        this.local = local;
        this.disk = new TimedDisk(
                local.host.environment().disk(local.name()),
                local::now,
                local.host.counters().fsyncs());
        this.folder = new EpochLog.LogFolder(
                disk,
                local.host.executors().storage(),
                local.host.settings().bounds().storageSegmentBytes(),
                owner());
    }

    Disk disk() {
        return disk;
    }

    LogOwner owner() {
        return new LogOwner(local.name(), local.self.name());
    }

    /**
     * Opens an epoch log for a machine that begins, if it keeps records.
     *
     * @param continues whether older epoch logs are still needed by members that have not ended their epochs
     */
    Optional<EpochLog> open(ResolvedStack stack, Protocol machine, boolean continues) {
        // The stand-in for a protocol that is being updated keeps no records; the next version will.
        awaited = stack.factory() instanceof ProtocolStandIn && isDurable();
        LogCompactor before = present;
        present = null;
        if (before != null) {
            before.retire();
        }
        if (awaited || !stack.factory().isDurable(stack.settings())) {
            local.host.environment().dataDirectory().release(local.name());
            return Optional.empty();
        }
        EpochLog epochLog = new EpochLog(0, folder, this);
        all.add(new Kept(epochLog, machine));
        present = new LogCompactor(local, disk, epochLog, machine, continues);
        return Optional.of(epochLog);
    }

    /** Reopens the epoch log of a machine that is recovered from it. */
    EpochLog reopen(EpochLogFiles files, Protocol machine, boolean isPresent) {
        EpochLog epochLog = new EpochLog(files.lastGeneration(), folder, this);
        epochLog.goOnBehind(files);
        all.add(new Kept(epochLog, machine));
        if (isPresent) {
            present = new LogCompactor(local, disk, epochLog, machine, true);
        }
        return epochLog;
    }

    /** True if what the current machine has said would survive a crash by now, or never will, since the machine keeps no records. */
    boolean hasBegun() {
        LogCompactor compactor = present;
        return !awaited && (compactor == null || compactor.epochLog().hasBegun());
    }

    /** Whether the current machine keeps records, or its next version will. */
    boolean isDurable() {
        return present != null || awaited;
    }

    /** Whether the machine that is to keep records does not exist yet. */
    boolean isAwaited() {
        return awaited;
    }

    /** The machine that keeps records has ended its epoch, and none follows it yet. */
    void end() {
        LogCompactor compactor = present;
        if (compactor != null) {
            compactor.end();
        }
    }

    void burstEnd(long nowNanos) {
        LogCompactor compactor = present;
        if (compactor != null) {
            compactor.burstEnd(nowNanos);
        }
    }

    void tick(long nowNanos) {
        for (Kept kept : all) {
            kept.epochLog().tick(nowNanos);
        }
    }

    /** True between {@link #leaveOlder} and {@link #dropOlder}. */
    boolean hasOlder() {
        return older;
    }

    /** Closes the epoch logs of machines that are gone. Their files stay. */
    void leaveOlder() {
        LogCompactor compactor = present;
        older = all.removeIf(kept -> {
            boolean old = compactor == null || kept.epochLog() != compactor.epochLog();
            if (old) {
                kept.epochLog().close();
            }
            return old;
        });
    }

    /** Every member of the view has begun the current epoch for good: deletes older epoch logs, which are not needed any more. */
    void dropOlder() {
        LogCompactor compactor = present;
        if (compactor == null) {
            return;
        }
        leaveOlder();
        older = false;
        long number = compactor.epochLog().number();
        folder.executor().execute(() -> {
            try {
                LogRecovery.dropEpochLogsBefore(disk, number);
            } catch (IOException e) {
                LOG.warn("CONSORT-H403 group={} old files of the log stay: {}", local.name(), e.toString());
            }
        });
    }

    /** Renames everything that is on disk of this line, so that nothing reads or deletes it. Called before an epoch log is written. */
    void setAside(long line) {
        String prefix = LogRecovery.ASIDE + Long.toHexString(line) + "-";
        LOG.warn(
                "CONSORT-H404 group={} line={} the group was forced to go on without what is on disk here: it stays as {} in {}",
                local.name(),
                Long.toHexString(line),
                prefix + "*",
                disk.where());
        folder.executor().execute(() -> {
            try {
                LogRecovery.setAside(disk, prefix);
            } catch (IOException e) {
                LOG.error("CONSORT-H405 group={} the old log can't be set aside", local.name(), e);
            }
        });
    }

    /** The member has ended. Its files stay. */
    void close() {
        LogCompactor compactor = present;
        present = null;
        if (compactor != null) {
            compactor.close();
        }
        all.forEach(kept -> kept.epochLog().close());
        all.clear();
        local.host.environment().dataDirectory().release(local.name());
    }

    @Override
    public void onGroupThread(Runnable task) {
        local.execute(task);
    }

    @Override
    public void stored(EpochLog epochLog, long token) {
        machineOf(epochLog).ifPresent(machine -> machine.stored(token, local.now()));
    }

    @Override
    public void diskFails(EpochLog epochLog, String why) {
        if (why.isEmpty()) {
            LOG.info("group={} member={} disk=works-again dir={}", local.name(), local.self, disk.where());
        } else {
            LOG.error(
                    "CONSORT-H401 group={} member={} disk=fails dir={} why=\"{}\"; trying again every second",
                    local.name(),
                    local.self,
                    disk.where(),
                    why);
        }
        if (local.host.group().state() == Group.State.ACTIVE) {
            local.membership.tellState();
        }
        machineOf(epochLog).ifPresent(machine -> machine.diskFails(why, local.now()));
    }

    private Optional<Protocol> machineOf(EpochLog epochLog) {
        return all.stream()
                .filter(kept -> kept.epochLog() == epochLog)
                .map(Kept::machine)
                .findFirst();
    }

    /** What a working member reports about its disk; empty if nothing is wrong. */
    String warning() {
        LogCompactor compactor = present;
        String trouble = compactor == null ? "" : compactor.epochLog().error();
        return trouble.isEmpty() ? "" : "this member's disk fails: " + trouble;
    }

    void describe(Map<String, String> into) {
        LogCompactor compactor = present;
        if (compactor != null) {
            EpochLog epochLog = compactor.epochLog();
            into.put("storage.chapter", String.valueOf(epochLog.number()));
            into.put("storage.generation", String.valueOf(epochLog.generation()));
            into.put("storage.log.bytes", String.valueOf(epochLog.bytes()));
            into.put("storage.waiting.bytes", String.valueOf(epochLog.waitingBytes()));
            into.put("storage.trouble", epochLog.error());
        }
    }
}
