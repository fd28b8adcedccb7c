package org.consort.host.durable.recovery;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Consumer;
import org.consort.Group.Condition.Kind;
import org.consort.VersionLevel;
import org.consort.host.base.metrics.Conditions;
import org.consort.host.base.runtime.DiskInUseException;
import org.consort.host.base.wire.FirstLog;
import org.consort.host.base.wire.StateCopy;
import org.consort.host.base.wire.UnknownFormatException;
import org.consort.host.durable.backup.FormatOne;
import org.consort.host.durable.backup.OfflineLog;
import org.consort.host.durable.backup.StateLoader;
import org.consort.host.durable.storage.CorruptLogException;
import org.consort.host.durable.storage.EpochBoundary;
import org.consort.host.durable.storage.EpochLogFiles;
import org.consort.host.durable.storage.EpochRecords;
import org.consort.host.durable.storage.LogFiles;
import org.consort.host.durable.storage.LogStorage;
import org.consort.host.durable.storage.SnapshotFile;
import org.consort.host.kernel.context.End;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.log.GroupSnapshot;
import org.consort.host.kernel.log.LogApplier;
import org.consort.host.kernel.log.VersionLevels;
import org.consort.host.kernel.modules.GroupModules;
import org.consort.host.kernel.modules.ResolvedStack;
import org.consort.host.kernel.state.GroupState;
import org.consort.host.retained.RetainedState;
import org.consort.host.retained.SavedCopy;
import org.consort.internal.PlainTextLogger;
import org.consort.internal.formats.FormatOneRules;
import org.consort.spi.Timelines;
import org.consort.spi.model.ModelFactory;
import org.slf4j.Logger;

/**
 * Reads this node's durable log when a member starts. If the log is damaged or has an unknown format, it ends the
 * member, with the reason and advice for the operator.
 */
final class LogReader {

    private static final Logger LOG = PlainTextLogger.of(LogReader.class);
    private static final long RETRY_NANOS = 5_000_000_000L;

    /**
     * An epoch log as it was read from disk: its files, its verified snapshot, and the records of each epoch.
     *
     * @param origin see {@link org.consort.host.kernel.log.Lineage#origin}
     */
    public record Found(EpochLogFiles files, SnapshotFile.Checked snapshot, List<EpochRecords> epochs, long origin) {

        /** Returns the start of the last epoch, or the position of the snapshot if that is later. */
        EpochBoundary last() {
            return epochs.get(epochs.size() - 1).start();
        }
    }

    private final MemberContext context;
    private final GroupState state;
    private final LogStorage storage;
    private final RetainedState retained;
    private final Conditions.Source unreadable;
    private volatile FirstLog firstLog = FirstLog.NONE;

    LogReader(MemberContext context, GroupState state, LogStorage storage, RetainedState retained) {
        this.state = state;
        this.retained = retained;
        this.context = context;
        this.storage = storage;
        this.unreadable = context.conditions().source(Kind.DISK_FAILING);
    }

    /**
     * Reads the log. Must be called on the storage executor; the callback receives the result on the group's thread.
     */
    void read(Consumer<Optional<Found>> then) {
        try {
            OptionalLong disk = storage.owner().check(storage.disk());
            if (storage.disk().names().contains(LogFiles.ABANDONED)) {
                context.execute(this::refuseAbandoned);
                return;
            }
            EpochLogFiles files = LogFiles.read(storage.disk()).orElse(null);
            Optional<Found> found = files == null ? Optional.empty() : Optional.of(found(files));
            if (disk.isEmpty() && !found.isEmpty()) {
                throw new CorruptLogException(storage.disk(), "the file 'owner' is missing");
            }
            long opener = context.notes().logOpener(context.self().incarnation(), disk.isPresent());
            disk.ifPresent(id -> context.useDisk(id, opener));
            if (found.isPresent()) {
                // Deletes a leftover first-log file, because the node may have crashed right after it had written its
                // first snapshot.
                LogFiles.dropFirstLog(storage.disk());
            }
            firstLog = LogFiles.readFirstLog(storage.disk());
            context.notes().hasBackup(storage.disk().names().contains(LogFiles.BACKUP));
            Optional<StateLoader> saved =
                    retained.hasReadFiles() || !context.environment().keepsFiles()
                            ? Optional.empty()
                            : Optional.of(StateLoader.read(context.group()));
            context.execute(() -> {
                unreadable.set("");
                saved.ifPresent(loader -> loader.passTo(retained));
                retained.filesRead();
                // A node that writes a log gives up its retained state, so one that it has is younger than its log.
                Optional<Found> current = found.filter(log -> !hasRetainedSince(
                        log.last().view().timeline(),
                        log.last().epoch() + 1,
                        retained.hasOrigin(log.origin())
                                && retained.index() >= log.last().lastIndex()));
                if (found.isPresent() && current.isEmpty()) {
                    storage.ignoreObsoleteLog();
                    retained.saved().ifPresent(SavedCopy::noteObsoleteLog);
                }
                preferDisk(current);
                then.accept(current);
            });
        } catch (DiskInUseException e) {
            LOG.warn("CONSORT-H407 group={} member={} waits: {}", context.name(), context.self(), e.getMessage());
            context.execute(() -> context.explain(String.valueOf(e.getMessage())));
            retry(then);
        } catch (CorruptLogException | UnknownFormatException e) {
            LOG.error("CONSORT-H402 group={} member={} log=refused {}", context.name(), context.self(), e.getMessage());
            context.execute(() -> context.finish(End.FAILED, String.valueOf(e.getMessage())));
        } catch (IOException | RuntimeException | OutOfMemoryError e) {
            String why = "the log of this node in " + storage.disk().where() + " can't be read: " + e
                    + "; make sure that the directory is readable and writable";
            if (retained.isOnlyInMemory()) {
                context.execute(() -> unreadable.set(why + ", and don't stop the node: it holds the group's state"));
                retry(then);
            } else if (e instanceof OutOfMemoryError) {
                GroupSnapshot.failOutOfMemory(context);
            } else {
                context.execute(() -> context.finish(End.FAILED, why + ", then start the node again"));
            }
        }
    }

    /**
     * Returns true if this node has retained a state of a group in memory, from the given epoch or a later one.
     *
     * @param isSameHistory whether the timelines may differ, because the group may have continued automatically since
     */
    boolean hasRetainedSince(long timeline, long epoch, boolean isSameHistory) {
        StateCopy own = retained.describe();
        return (own.timeline() == timeline
                        || isSameHistory && Timelines.forces(own.timeline()) == Timelines.forces(timeline))
                && own.epoch() >= epoch
                && retained.stack()
                        .flatMap(state::stackOf)
                        .filter(ResolvedStack::isInMemory)
                        .isPresent();
    }

    /** Lets a backup or a log take precedence over the state that a suspended or stopped node has left. */
    private void preferDisk(Optional<Found> log) {
        StateCopy own = retained.describe();
        if (retained.saved().isPresent()
                && log.map(Found::last)
                        .filter(last -> last.view().timeline() == own.timeline() && last.epoch() >= own.epoch())
                        .isPresent()) {
            // The node has stopped while it wrote its first snapshot, and has finished both files.
            retained.discard();
        } else if (retained.wasSuspended() && (context.notes().hasBackup() || log.isPresent())) {
            retained.abandon();
        }
    }

    /** Returns the log that this node has agreed to create, if {@link #read} has found no log. */
    FirstLog firstLog() {
        return firstLog;
    }

    private void retry(Consumer<Optional<Found>> then) {
        context.environment().after(RETRY_NANOS, () -> {
            if (!context.hasEnded()) {
                context.executors().storage().execute(() -> read(then));
            }
        });
    }

    private Found found(EpochLogFiles files) throws IOException {
        SnapshotFile.Checked snapshot = SnapshotFile.check(storage.disk(), files.snapshotFile());
        GroupSnapshot.Head head = snapshot.read(GroupSnapshot::readHead);
        Found found = new Found(files, snapshot, files.epochs(EpochBoundary.of(head)), LogApplier.originOf(head));
        if (FormatOne.isShownBy(head)) {
            throw new UnknownFormatException("the log in " + storage.disk().where()
                    + " has format 1: convert it with 'consort migrate', and then move the old files away");
        } else if (FormatOne.isPossible(storage.disk(), head)) {
            checkEntries(found, VersionLevels.of(head));
        }
        return found;
    }

    /**
     * Refuses a log that may have format 1, or marks it as one of format 2. While a module is missing, the node applies
     * no entry, so the check is left to a later incarnation.
     */
    private void checkEntries(Found log, VersionLevels levels) throws IOException {
        GroupModules modules = context.group().modules();
        Map<String, ModelFactory> models = modules.installedModels();
        if (log.epochs().stream()
                        .anyMatch(epoch -> context.group()
                                .isLogUnreadable(epoch.start().stack().protocol()))
                || !levels.all().keySet().stream()
                        .allMatch(name -> name.equals(VersionLevel.HOST) || models.containsKey(name))) {
            return;
        }
        for (ModelFactory model : models.values()) {
            if (model instanceof FormatOneRules && levels.has(model.name())) {
                FormatOne.check(storage.disk(), OfflineLog.read(storage.disk(), log.files(), modules::protocol), model);
            }
        }
        LogFiles.touch(storage.disk(), LogFiles.FORMAT);
    }

    /**
     * Ends this member because its log is abandoned. Together with other nodes, this node could otherwise continue the
     * old group in parallel to the forced group.
     */
    void refuseAbandoned() {
        context.finish(
                End.FAILED,
                "the group was forced to continue at another node, with a new group ID. When that node accepts"
                        + " writes, stop all other nodes, and move "
                        + storage.disk().where() + " away");
    }
}
