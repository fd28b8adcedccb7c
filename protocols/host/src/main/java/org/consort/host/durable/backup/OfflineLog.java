package org.consort.host.durable.backup;

import java.io.IOException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consort.Delivery;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.host.base.runtime.Disk;
import org.consort.host.durable.storage.EpochBoundary;
import org.consort.host.durable.storage.EpochLogFiles;
import org.consort.host.durable.storage.EpochRecords;
import org.consort.host.durable.storage.LogFiles;
import org.consort.host.durable.storage.LogOwner;
import org.consort.host.durable.storage.SnapshotFile;
import org.consort.host.kernel.log.GroupSnapshot;
import org.consort.spi.Frame;
import org.consort.spi.MalformedException;
import org.consort.spi.Settings;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.DurableContext;
import org.consort.spi.protocol.DurableProtocol;
import org.consort.spi.protocol.EpochStart;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.protocol.UndeliveredTail;
import org.consort.spi.protocol.VoterSet;
import org.consort.spi.transport.Channel;

/**
 * Reads the durable log of a stopped node, for offline tools. Only the protocol can decode its records, so this class
 * resumes a protocol instance that has no links and no disk.
 */
public final class OfflineLog {
    private static final Pattern DIRECTORY = Pattern.compile("[/\\\\]log-([^/\\\\]+)$");

    private OfflineLog() {}

    /**
     * Verifies a log, and returns its snapshot and all later entries. The log's protocol must be on the class path.
     *
     * @throws IOException if the log is damaged, or there is no log
     */
    public static SavedState read(Disk disk) throws IOException {
        Optional<EpochLogFiles> log = LogFiles.read(disk);
        if (log.isEmpty()) {
            throw new IOException(
                    "there is no log in " + disk.where() + ": specify the directory data/log-GROUP of a durable group");
        }
        return read(disk, log.get(), OfflineLog::onClassPath);
    }

    /** Like {@link #read(Disk)}, for files that were read already. The function finds a protocol by its type. */
    public static SavedState read(Disk disk, EpochLogFiles files, Function<String, Optional<ProtocolFactory>> protocols)
            throws IOException {
        String group = groupOf(disk);
        GroupSnapshot.Head head = SnapshotFile.read(disk, files.snapshotFile(), GroupSnapshot::readHead);
        List<UndeliveredTail.Entry> tail = new ArrayList<>();
        List<Long> epochEnds = new ArrayList<>();
        long committedIndex = head.lastIndex();
        try {
            List<EpochRecords> epochs = files.epochs(EpochBoundary.of(head));
            for (int i = 0; i < epochs.size(); i++) {
                Optional<EpochBoundary> next =
                        i + 1 < epochs.size() ? Optional.of(epochs.get(i + 1).start()) : Optional.empty();
                String type = epochs.get(i).start().stack().protocol();
                ProtocolFactory factory = protocols
                        .apply(type)
                        .orElseThrow(() -> new IOException(
                                "the log was written by protocol '" + type + "', which is not installed"));
                committedIndex = readEpoch(factory, epochs.get(i), next, tail);
                next.ifPresent(boundary -> epochEnds.add(boundary.lastIndex()));
            }
        } catch (MalformedException e) {
            throw new IOException(
                    "the records in " + disk.where() + " can't be decoded: " + e.getMessage()
                            + "; were they written by another version?",
                    e);
        }
        tail.removeIf(entry -> entry instanceof UndeliveredTail.Ordered ordered
                && ordered.block().level() != Delivery.ATOMIC);
        return new SavedState(
                group,
                Optional.empty(),
                use -> SnapshotFile.read(disk, files.snapshotFile(), use),
                head,
                tail,
                epochEnds,
                committedIndex);
    }

    /**
     * Appends the entries of one epoch to the tail, and returns the last index that is known to be committed.
     *
     * @param next the start of the next epoch; empty for the last epoch, whose uncommitted entries are appended too
     */
    private static long readEpoch(
            ProtocolFactory factory, EpochRecords epoch, Optional<EpochBoundary> next, List<UndeliveredTail.Entry> tail)
            throws IOException {
        EpochBoundary start = epoch.start();
        // No peer answers the instance, so it does not matter which voter it acts as.
        MemberId self = new MemberId("offline", 0);
        Deliveries deliveries = new Deliveries(
                start.lastIndex(), next.map(EpochBoundary::lastIndex).orElse(Long.MAX_VALUE));
        // The instance is not closed, because the tail still references its slabs. They are on the heap, so nothing
        // leaks.
        DurableProtocol protocol = (DurableProtocol)
                factory.create(new Settings("the log", start.stack().settings()), self, deliveries);
        epoch.replay(protocol::recovered);
        protocol.resume(
                new EpochStart(start.epoch(), start.view(), start.lastIndex() + 1, List.of(), false, VoterSet.NONE),
                new Member(0, self, Map.of(), Map.of()),
                0);
        tail.addAll(deliveries.entries);
        if (next.isEmpty()) {
            tail.addAll(protocol.salvage().entries());
        } else if (deliveries.lastIndex != next.get().lastIndex()) {
            throw next.get().notReached(deliveries.lastIndex);
        }
        return deliveries.lastIndex;
    }

    /**
     * Returns the name of the log's group from the file 'owner'. Only a running node requires that file, so if it is
     * missing, the name is taken from the directory's name.
     */
    private static String groupOf(Disk disk) throws IOException {
        if (!LogOwner.isMissing(disk)) {
            return LogOwner.read(disk).group();
        }
        Matcher name = DIRECTORY.matcher(disk.where());
        if (!name.find()) {
            throw new IOException("the file 'owner' is missing in " + disk.where()
                    + ", so the group is unknown: rename the directory to log-GROUP");
        }
        return name.group(1);
    }

    private static Optional<ProtocolFactory> onClassPath(String type) {
        return ServiceLoader.load(ProtocolFactory.class).stream()
                .map(ServiceLoader.Provider::get)
                .filter(factory -> factory.type().equals(type))
                .findFirst();
    }

    /** A protocol context that only collects the blocks and views that the protocol delivers as committed. */
    private static final class Deliveries implements DurableContext {
        final List<UndeliveredTail.Entry> entries = new ArrayList<>();
        final long endIndex;
        long lastIndex;

        /** @param endIndex the index of the last entry of the epoch */
        Deliveries(long lastIndex, long endIndex) {
            this.lastIndex = lastIndex;
            this.endIndex = endIndex;
        }

        @Override
        public boolean isOver() {
            return lastIndex >= endIndex;
        }

        @Override
        public void deliver(Block block, long firstIndex) {
            if (block.level() == Delivery.ATOMIC && !isOver()) {
                block.slab().retain();
                entries.add(new UndeliveredTail.Ordered(block));
                lastIndex += block.entries();
            }
        }

        @Override
        public void install(View view) {
            if (!isOver()) {
                entries.add(new UndeliveredTail.Entered(view));
                lastIndex++;
            }
        }

        @Override
        public Channel.Offer send(MemberId to, Frame frame) {
            return Channel.Offer.UNREACHABLE;
        }

        @Override
        public Frame newFrame() {
            return new Frame();
        }

        @Override
        public long sync() {
            return 1;
        }

        @Override
        public void store(Frame record) {}

        @Override
        public void voters(VoterSet voters) {}

        @Override
        public void termBegins(long term) {}

        @Override
        public void needsSnapshot(MemberId from) {}

        @Override
        public void overwritten(Block block, long firstIndex) {}

        @Override
        public void excluded(String why) {}

        @Override
        public void stalled(String why) {}

        @Override
        public void readable(long token, long index) {}

        @Override
        public boolean recordExclusion(Collection<MemberId> members) {
            // Nothing is recorded offline, so the protocol must not agree to any decision.
            return false;
        }

        @Override
        public void complain(MemberId peer, String why) {}
    }
}
