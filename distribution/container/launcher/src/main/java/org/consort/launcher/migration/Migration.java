package org.consort.launcher.migration;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consort.database.Database;
import org.consort.host.base.runtime.Disk;
import org.consort.host.base.wire.Entries;
import org.consort.host.durable.backup.BackupFile;
import org.consort.host.durable.backup.BackupLabel;
import org.consort.host.durable.backup.FormatOne;
import org.consort.host.durable.backup.OfflineLog;
import org.consort.host.durable.backup.OfflineModel;
import org.consort.host.durable.backup.SavedState;
import org.consort.host.durable.storage.SnapshotFile;
import org.consort.host.kernel.log.GroupSnapshot;
import org.consort.host.kernel.log.ModelVersion;
import org.consort.host.kernel.log.VersionLevels;
import org.consort.spi.Slab;
import org.consort.spi.WireVersion;
import org.consort.spi.model.Snapshot;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.UndeliveredTail;

/**
 * Converts a saved state of format 1. Only the model {@code services} needs work: its entries are applied here, by the
 * old rules, and the result takes the place of its snapshot. All other models read their old snapshots and entries. The
 * few entries of the database whose results have changed are refused.
 */
public final class Migration {

    private static final String SERVICES = "services";

    /** The target of the entries that have been applied already. No model has it, so members skip them. */
    private static final int APPLIED = Entries.hash("services of format 1");

    private final List<SavedState> others;
    private final SavedState latest;
    private final int latestIndex;

    /**
     * Chooses the most recent of the given states. In format 1, only the replicas of a service had its state, so the
     * other states may have to supply some.
     *
     * @param copies the states of one group at one or more nodes
     * @throws IOException if the states are not copies of one log
     */
    public Migration(List<SavedState> copies) throws IOException {
        latestIndex = copies.indexOf(latestOf(copies));
        others = new ArrayList<>(copies);
        latest = others.remove(latestIndex);
    }

    /**
     * Returns true if the log in this directory shows that it has format 1.
     *
     * @throws IOException if a snapshot can't be read, or if {@link FormatOne#check} refuses the log
     */
    public static boolean isNeeded(Disk log) throws IOException {
        boolean isUnknown = false;
        for (String file : log.names()) {
            if (file.matches("\\d+-\\d+\\.snapshot")) {
                SnapshotFile.Checked snapshot = SnapshotFile.check(log, file);
                if (isNeeded(snapshot::read)) {
                    return true;
                }
                isUnknown |= FormatOne.isPossible(log, snapshot.read(GroupSnapshot::readHead));
            }
        }
        if (isUnknown) {
            FormatOne.check(log, OfflineLog.read(log), OfflineModel.factory(Database.class));
        }
        return false;
    }

    /** Returns true if this snapshot of a log shows that it has format 1. */
    public static boolean isNeeded(SavedState.Source snapshot) throws IOException {
        AtomicBoolean isOld = new AtomicBoolean();
        GroupSnapshot.ModelReader check = (model, part) -> {
            if (model.equals(SERVICES) && OldServices.isOld(part)) {
                isOld.set(true);
            }
        };
        snapshot.read(in -> {
            if (FormatOne.isShownBy(GroupSnapshot.read(in, check))) {
                isOld.set(true);
            }
            return isOld;
        });
        return isOld.get();
    }

    /** Returns the position, among the given states, of the one that {@link #convert} converts. */
    public int latestIndex() {
        return latestIndex;
    }

    /**
     * Converts the most recent state. It reads the files of all states again.
     *
     * @param dropped the services to leave out
     * @param to receives a backup
     * @throws IOException if the state of a service is in none of the copies, if an entry of the database may now have
     *     another result, or if a copy is invalid
     */
    public void convert(Set<String> dropped, OutputStream to) throws IOException {
        OldServices services = servicesOf(latest);
        for (SavedState other : others) {
            services.completeFrom(servicesOf(other));
        }
        services.drop(dropped);
        List<String> missing = services.withoutState();
        if (!missing.isEmpty()) {
            throw new IOException("the current state of the services " + missing + " is missing, because only their"
                    + " replicas had it: also name the log of a node that ran them until the end, or give them up"
                    + " with --drop-service NAME");
        }
        Optional<String> difference = FormatOne.difference(latest, OfflineModel.factory(Database.class));
        if (difference.isPresent()) {
            throw new IOException("nothing was converted, because " + difference.get() + ". Start the group from this"
                    + " data with the version that wrote it, take a backup at each node while nothing writes, and"
                    + " convert those backups");
        }
        BackupLabel label = latest.label().orElse(new BackupLabel(Instant.now(), true, ""));
        BackupFile.write(
                latest.group(),
                dropped.isEmpty() ? label : label.lacking("the services " + dropped),
                out -> snapshotOf(latest, services).writeTo(out),
                latest.tail().stream().map(Migration::withoutServices).toList(),
                latest.epochEnds(),
                to);
    }

    private static SavedState latestOf(List<SavedState> copies) throws IOException {
        if (copies.stream().map(Migration::timelineOf).distinct().count() > 1) {
            throw new IOException("the files belong to different groups, or some are from before a restore or a forced"
                    + " change: name only those of the nodes that ran last");
        }
        // A node that was cut off as the leader may have the longest log, but not the most committed entries.
        return copies.stream()
                .max(Comparator.<SavedState>comparingLong(copy -> Math.min(copy.committedIndex(), copy.lastIndex()))
                        .thenComparingLong(SavedState::lastIndex))
                .orElseThrow();
    }

    private static long timelineOf(SavedState saved) {
        long timeline = saved.head().view().timeline();
        for (UndeliveredTail.Entry entry : saved.tail()) {
            if (entry instanceof UndeliveredTail.Entered entered) {
                timeline = entered.view().timeline();
            }
        }
        return timeline;
    }

    private static OldServices servicesOf(SavedState saved) throws IOException {
        VersionLevels levels = VersionLevels.of(saved.head());
        if (levels.level(SERVICES) > 0 || levels.level("database") > 0) {
            throw new IOException(OldServices.NOT_OLD);
        }
        OldServices services = new OldServices();
        OfflineModel.replay(saved, SERVICES, ModelVersion.absent(WireVersion.FIRST), services);
        return services;
    }

    private static GroupSnapshot snapshotOf(SavedState saved, OldServices services) throws IOException {
        Map<String, Snapshot> models = new TreeMap<>();
        saved.snapshot().read(in -> GroupSnapshot.read(in, (name, skipped) -> models.put(name, copyOf(saved, name))));
        if (services.isInGroup()) {
            models.put(SERVICES, services.snapshot());
        }
        return GroupSnapshot.of(saved.head(), models);
    }

    /** Reads the saved snapshot once more, so that a model's state needs no memory. */
    private static Snapshot copyOf(SavedState saved, String model) {
        return out -> saved.snapshot()
                .read(in -> GroupSnapshot.read(in, (name, part) -> {
                    if (name.equals(model)) {
                        part.transferTo(out);
                    }
                }));
    }

    private static UndeliveredTail.Entry withoutServices(UndeliveredTail.Entry entry) {
        if (!(entry instanceof UndeliveredTail.Ordered ordered)) {
            return entry;
        }
        Block block = ordered.block();
        ByteBuffer bytes = ByteBuffer.allocate(block.length())
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(block.bytes())
                .flip();
        for (int at = 0; at < block.length(); at += Entries.HEADER + Entries.length(bytes, at)) {
            int kind = Entries.kind(bytes, at);
            if ((kind == Entries.MESSAGE || kind == Entries.FRAGMENT)
                    && Entries.target(bytes, at) == Entries.hash(SERVICES)) {
                Entries.address(bytes, at, kind, APPLIED);
            }
        }
        return new UndeliveredTail.Ordered(
                new Block(block.origin(), block.level(), block.entries(), Slab.of(bytes), 0, block.length()));
    }
}
