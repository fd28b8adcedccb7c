package org.consort.host.kernel.log;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import org.consort.Delivery;
import org.consort.GroupListener;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.host.base.metrics.GroupCounters;
import org.consort.host.base.metrics.GroupCounters.Count;
import org.consort.host.base.runtime.Callbacks;
import org.consort.host.base.runtime.Listeners;
import org.consort.host.base.wire.Entries;
import org.consort.host.base.wire.Original;
import org.consort.host.kernel.context.GroupContext;
import org.consort.host.kernel.submission.SubmissionQueue;
import org.consort.internal.InvariantViolation;
import org.consort.spi.ByteReader;
import org.consort.spi.MalformedException;
import org.consort.spi.Slab;
import org.consort.spi.WireVersion;
import org.consort.spi.protocol.Block;

/**
 * Applies every entry of the log exactly once and in order to this member's models, and so maintains the group's
 * replicated state at this member. It removes duplicates, reassembles large messages, and passes messages for listeners
 * and the outcomes of submissions to the callback thread. Runs on the group's thread, and allocates nothing per entry,
 * except what a model or a listener needs.
 */
public final class LogApplier {

    /** Handles the log entries that are addressed to the host itself. */
    public interface HostEntries {
        /** Applies an entry with the members' answers to a vote. The payload is only borrowed for the call. */
        void tally(Slab slab, int offset, int length, long index);

        /**
         * Applies a proposal to change the stack, or an answer to such a proposal. The payload is only borrowed for the
         * call.
         */
        void stack(ByteReader payload, Member origin, long index);

        /**
         * Called when the version levels were raised. Throws if this node does not support the new levels, so that it
         * applies no further entry.
         */
        void levelsRaised();

        /** Called when a newly added model has failed to start. Returns true if a stand-in has taken its place. */
        boolean postpone(String model, Throwable failure);
    }

    private static final int EARLY_LIMIT_BYTES = 1 << 24;
    private static final int EARLY_OVERHEAD_BYTES = 256;

    /**
     * A non-atomic message that has arrived before the log entry that adds its model to the group. It is buffered until
     * then.
     */
    private record EarlyMessage(Delivery level, int target, LogEntry entry) {}

    private final List<EarlyMessage> early = new ArrayList<>();
    private long earlyBytes;

    private final MemberId self;
    private final SubmissionQueue submissions;
    private final Callbacks callbacks;
    private final Listeners listeners;
    private final GroupCounters counters;
    private final HostEntries hostEntries;
    private final LogEntry entry = new LogEntry();
    private final DuplicateFilter[] filters = new DuplicateFilter[Delivery.values().length];
    private final Reassembler[] reassemblers = new Reassembler[Delivery.values().length];

    private final SubmissionIds submissionIds = new SubmissionIds();
    private final Lineage lineage = new Lineage();
    private final VersionLevels levels = new VersionLevels();

    private volatile StateMachineLookup models = new StateMachineLookup(List.of());
    private Optional<View> view = Optional.empty();
    private long lastIndex;

    /** The number of blocks and views that are being applied, or whose application has ended with an exception. */
    private int unfinished;

    private int done;

    public LogApplier(MemberId self, SubmissionQueue submissions, GroupContext groupContext, HostEntries hostEntries) {
        this(
                self,
                submissions,
                groupContext.executors().callbacks(),
                groupContext.status().listeners(),
                groupContext.counters(),
                hostEntries);
    }

    public LogApplier(
            MemberId self,
            SubmissionQueue submissions,
            Callbacks callbacks,
            Listeners listeners,
            GroupCounters counters,
            HostEntries hostEntries) {
        this.self = self;
        this.submissions = submissions;
        this.callbacks = callbacks;
        this.listeners = listeners;
        this.counters = counters;
        this.hostEntries = hostEntries;
        for (Delivery level : Delivery.values()) {
            filters[level.ordinal()] = new DuplicateFilter();
            reassemblers[level.ordinal()] = new Reassembler();
        }
    }

    public StateMachineLookup models() {
        return models;
    }

    /** Stops the current state machines and replaces them with new ones, before a state is restored into them. */
    public void replaceModels(Supplier<StateMachineLookup> with) {
        models.stop();
        models = with.get();
    }

    public Optional<View> view() {
        return view;
    }

    /** Returns the index of the last entry that was delivered. */
    public long lastIndex() {
        return lastIndex;
    }

    /** Returns the duplicate filter for atomic entries, which is replicated and so equal at all members. */
    public DuplicateFilter duplicates() {
        return filters[Delivery.ATOMIC.ordinal()];
    }

    /** Returns the replicated table of the IDs by which messages are deduplicated. */
    public SubmissionIds submissionIds() {
        return submissionIds;
    }

    /** Returns the fingerprint of the group's history. */
    public Lineage lineage() {
        return lineage;
    }

    public VersionLevels levels() {
        return levels;
    }

    /**
     * Restores the version levels, the duplicate filter, the table of submission IDs and the lineage from a snapshot.
     */
    public void adoptTables(ByteReader tables) {
        readTables(tables, levels, duplicates(), submissionIds, lineage);
    }

    /** Returns the {@linkplain Lineage#origin origin} of the state in a snapshot. */
    public static long originOf(GroupSnapshot.Head head) {
        Lineage read = new Lineage();
        readTables(ByteReader.of(head.tables()), new VersionLevels(), new DuplicateFilter(), new SubmissionIds(), read);
        return read.origin();
    }

    private static void readTables(
            ByteReader in, VersionLevels levels, DuplicateFilter duplicates, SubmissionIds ids, Lineage lineage) {
        levels.read(in);
        duplicates.read(in);
        ids.read(in, levels.hasIdChecksums());
        lineage.read(in);
    }

    /** Returns the reassembler for atomic messages, which is replicated and so equal at all members. */
    public Reassembler reassembler() {
        return reassemblers[Delivery.ATOMIC.ordinal()];
    }

    /** Starts applying the log after the given index, which the tables and the models have already reached. */
    public void begin(View at, long index) {
        lastIndex = index;
        models.levelsChanged(levels, levels::has);
        if (at.contains(self)) {
            listeners.continueAfter(at.timeline(), index, callbacks);
        }
        enter(at);
    }

    /** Applies a view, which must be the next entry of the log. */
    public void install(View next) {
        InvariantViolation.check(next.index() == lastIndex + 1, "a view at %d after entry %d", next.index(), lastIndex);
        unfinished++;
        // A view that contains this member is always new to the listeners, even at an index that they have seen,
        // because a group that has lost entries reuses their indexes.
        if (next.contains(self) || !listeners.haveReceived(next.index())) {
            listeners.continueAfter(view.orElse(next).timeline(), lastIndex, callbacks);
            listeners.receivedUpTo(next.timeline(), next.index());
        }
        lastIndex = next.index();
        lineage.install(view.orElse(next), next);
        enter(next);
        unfinished--;
    }

    /** Replaces the current view with the same view in which the members have new addresses. */
    public void moved(View same) {
        InvariantViolation.check(same.number() == number(), "view %d instead of %d", same.number(), number());
        view = Optional.of(same);
    }

    private void enter(View next) {
        view = Optional.of(next);
        for (int level = 0; level < filters.length; level++) {
            filters[level].retain(next);
            reassemblers[level].retain(next);
        }
        levels.retain(next);
        // Only enabled models are notified. Members replay from different snapshots, so an added model must get its
        // first view at the point where it is enabled.
        models.viewChanged(next, levels::has);
    }

    /** Applies a block that the protocol has delivered, skipping any entries that were applied before. */
    public void deliver(Block block, long firstIndex, long epoch) {
        DuplicateFilter duplicates = filters[block.level().ordinal()];
        boolean atomic = block.level() == Delivery.ATOMIC;
        if (atomic) {
            InvariantViolation.check(
                    firstIndex == lastIndex + 1, "a block at %d after entry %d", firstIndex, lastIndex);
        }
        int row = duplicates.row(block.origin());
        InvariantViolation.check(row >= 0, "a block of ordinal %d, which is not in view %d", block.origin(), number());
        long timeline = view.orElseThrow().timeline();
        boolean isNew = atomic && !listeners.haveReceived(lastIndex + block.entries());
        if (isNew) {
            listeners.continueAfter(timeline, Math.max(lastIndex, listeners.receivedIndex()), callbacks);
        }
        String fault = Entries.fault(block.slab().bytes(), block.offset(), block.length(), block.entries());
        long seq = fault.isEmpty() ? Entries.seq(block.slab().bytes(), block.offset()) : 0;
        if (fault.isEmpty()) {
            int known = duplicateCount(duplicates.watermark(row), seq, block.entries(), atomic);
            unfinished++;
            apply(block, firstIndex, epoch, known);
            unfinished--;
            duplicates.advance(row, Math.max(duplicates.watermark(row), seq + block.entries() - 1));
            counters.add(Count.DUPLICATES_REMOVED, known);
        } else {
            // Ignoring the block is safe: every member rejects the same bytes by the same rule, so the replicas stay
            // equal.
            counters.add(Count.BLOCKS_BAD);
        }
        if (atomic) {
            lastIndex += block.entries();
            if (isNew) {
                listeners.receivedUpTo(timeline, lastIndex);
            }
            lineage.ordered(block.origin(), seq, block.entries());
        }
    }

    /**
     * Returns true while the models are in the middle of applying a block or view. If that ends with an exception, it
     * stays true.
     */
    public boolean isApplying() {
        return unfinished > 0;
    }

    /** Returns true if the block's origin is a member of the current view. */
    public boolean knows(Block block) {
        return filters[block.level().ordinal()].row(block.origin()) >= 0;
    }

    /** Returns how many entries at the start of a block were delivered before. */
    private static int duplicateCount(long watermark, long firstSeq, int entries, boolean gapless) {
        InvariantViolation.check(
                !gapless || firstSeq <= watermark + 1, "sequence number %d comes after %d", firstSeq, watermark);
        return (int) Math.max(0, Math.min(entries, watermark + 1 - firstSeq));
    }

    private void apply(Block block, long firstIndex, long epoch, int known) {
        Member origin = view.orElseThrow().members().get(filters[block.level().ordinal()].row(block.origin()));
        boolean local = origin.id().equals(self);
        DeliveryTask delivery = new DeliveryTask(origin.id(), block.level(), epoch, firstIndex);
        ByteBuffer bytes = block.slab().bytes();
        if (local) {
            long seq = Entries.seq(bytes, block.offset());
            delivery.answers(submissions.claim(block.level(), seq, block.entries()));
        }
        entry.from(origin, local, epoch);
        try {
            applyEntries(block, firstIndex, known, delivery);
        } catch (Exception | Error e) {
            callbacks.execute(() -> delivery.unknown("this member failed while applying the entry: " + e));
            throw e;
        }
        entry.clear();
        if (!delivery.isEmpty()) {
            callbacks.execute(delivery, delivery.heldBytes());
        }
    }

    private void applyEntries(Block block, long firstIndex, int known, DeliveryTask delivery) {
        ByteBuffer bytes = block.slab().bytes();
        int at = block.offset();
        for (done = 0; done < block.entries(); done++) {
            if (done >= known) {
                applyEntry(block, at, firstIndex, delivery);
            }
            at += Entries.HEADER + Entries.length(bytes, at);
        }
    }

    private void applyEntry(Block block, int at, long firstIndex, DeliveryTask delivery) {
        long index = block.level() == Delivery.ATOMIC ? firstIndex + done : firstIndex;
        ByteBuffer bytes = block.slab().bytes();
        int payload = at + Entries.HEADER;
        int length = Entries.length(bytes, at);
        int target = Entries.target(bytes, at);
        int kind = Entries.kind(bytes, at);
        if (block.level() == Delivery.ATOMIC && (kind == Entries.MESSAGE || kind == Entries.FRAGMENT)) {
            lineage.applied();
        }
        switch (kind) {
            case Entries.MESSAGE -> {
                if (isMessage(target)) {
                    List<GroupListener> to = listenersOf(block, index);
                    if (isFirstWithId(target, entry.at(index, block.slab(), payload, length), delivery)
                            && !to.isEmpty()) {
                        delivery.message(block, to, done, at);
                    }
                } else {
                    dispatch(block.level(), target, entry.at(index, block.slab(), payload, length), delivery);
                }
            }
            case Entries.FRAGMENT -> fragment(block, at, index, delivery);
            case Entries.TALLY -> hostEntries.tally(block.slab(), payload, length, index);
            case Entries.STACK ->
                hostEntries.stack(new ByteReader(block.slab(), payload, length), origin(block), index);
            case Entries.VERSIONS -> versions(new ByteReader(block.slab(), payload, length), delivery);
            case Entries.BARRIER -> {
                // There is nothing to apply. The submitter only waits for the delivery of the barrier.
            }
            default -> counters.add(Count.ENTRIES_UNKNOWN_TARGET);
        }
    }

    /**
     * Applies an entry about version levels, and starts any models that it adds. If the entry is refused, its submitter
     * gets the reason as the result.
     */
    private void versions(ByteReader in, DeliveryTask delivery) {
        Map<String, WireVersion> before = levels.all();
        try {
            in.check(delivery.isInLog(), "versions outside the log");
            levels.apply(in, entry.sender(), view.orElseThrow())
                    .filter(why -> entry.isLocal())
                    .ifPresent(why -> delivery.result(done, StandardCharsets.UTF_8.encode(why)));
        } catch (MalformedException e) {
            counters.add(Count.ENTRIES_UNKNOWN_TARGET);
        }
        if (!levels.all().equals(before)) {
            hostEntries.levelsRaised();
            models.levelsChanged(levels, before::containsKey);
            for (StateMachineLookup.Model model : models.enabled(levels)) {
                if (!before.containsKey(model.name())) {
                    startAdded(model.name());
                }
            }
            List<EarlyMessage> waiting = List.copyOf(early);
            early.clear();
            earlyBytes = 0;
            waiting.forEach(each -> dispatch(each.level(), each.target(), each.entry(), delivery));
        }
    }

    private void startAdded(String model) {
        try {
            models.levelsChanged(levels, model::equals);
            models.viewChanged(view.orElseThrow(), model::equals);
        } catch (RuntimeException | LinkageError e) {
            if (!hostEntries.postpone(model, e)) {
                throw e;
            }
            startAdded(model);
        }
    }

    /**
     * Returns the listeners that should receive the message at the given index. There are none if they have already
     * received it, which happens when a recovering node replays its log from a snapshot.
     */
    private List<GroupListener> listenersOf(Block block, long index) {
        return block.level() == Delivery.ATOMIC && listeners.haveReceived(index) ? List.of() : listeners.now();
    }

    private static boolean isMessage(int target) {
        return target == Entries.MESSAGE_TARGET || target == Entries.ONCE_TARGET;
    }

    /**
     * Returns false for a message whose ID is already in the log. Its submitter then gets the receipt of the original
     * message, or a refusal if the two differ.
     */
    private boolean isFirstWithId(int target, LogEntry message, DeliveryTask delivery) {
        if (target == Entries.MESSAGE_TARGET) {
            return true;
        }
        int id = message.length() == 0 ? 0 : message.slab().bytes().get(message.offset()) & 0xff;
        if (id == 0 || id >= message.length() || !delivery.isInLog()) {
            counters.add(Count.ENTRIES_UNKNOWN_TARGET);
            return false;
        }
        long checksum = levels.hasIdChecksums() ? Entries.checksum(message.payload()) : 0;
        Optional<Original> known = submissionIds.take(
                message.slab().slice(message.offset() + 1, id),
                new Original(message.epoch(), message.index(), checksum));
        known.ifPresent(first -> {
            counters.add(Count.DUPLICATES_REMOVED);
            delivery.earlier(done, first.outcomeOfRepetition(checksum));
        });
        return known.isEmpty();
    }

    private Member origin(Block block) {
        return view.orElseThrow().members().get(duplicates().row(block.origin()));
    }

    private void dispatch(Delivery level, int target, LogEntry shown, DeliveryTask delivery) {
        StateMachineLookup.Model model = models.at(target);
        if (model == null) {
            counters.add(Count.ENTRIES_UNKNOWN_TARGET);
            return;
        }
        try {
            if (level == Delivery.ATOMIC) {
                if (!model.version().allows(levels.level(model.name()), shown)) {
                    // The version level does not allow this entry. Members with an older version can't apply it, so no
                    // member applies it.
                    counters.add(Count.ENTRIES_UNKNOWN_TARGET);
                    return;
                }
                ByteBuffer result = model.machine().apply(shown);
                if (shown.isLocal()) {
                    delivery.result(done, result);
                }
            } else if (levels.has(model.name())) {
                model.machine().receive(shown);
            } else if (earlyBytes < EARLY_LIMIT_BYTES) {
                earlyBytes += shown.length() + EARLY_OVERHEAD_BYTES;
                early.add(new EarlyMessage(level, target, LogEntry.copyOf(shown)));
            } else {
                counters.add(Count.ENTRIES_UNKNOWN_TARGET);
            }
        } catch (RuntimeException e) {
            throw level == Delivery.ATOMIC ? model.failure(e, shown.index()) : model.failure(e);
        }
    }

    private void fragment(Block block, int at, long index, DeliveryTask delivery) {
        ByteBuffer bytes = block.slab().bytes();
        int target = Entries.target(bytes, at);
        Optional<Slab> whole = reassemblers[block.level().ordinal()].add(
                block.origin(), bytes, at + Entries.HEADER, Entries.length(bytes, at));
        if (whole.isEmpty()) {
            return;
        }
        Slab message = whole.get();
        if (isMessage(target)) {
            List<GroupListener> to = listenersOf(block, index);
            LogEntry shown = entry.at(index, message, 0, message.bytes().capacity());
            if (isFirstWithId(target, shown, delivery) && !to.isEmpty()) {
                delivery.reassembled(block, to, done, message.bytes().array(), target == Entries.ONCE_TARGET);
            }
        } else {
            dispatch(
                    block.level(),
                    target,
                    entry.at(index, message, 0, message.bytes().capacity()),
                    delivery);
        }
        message.release();
    }

    private long number() {
        return view.isPresent() ? view.get().number() : 0;
    }
}
