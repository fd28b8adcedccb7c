package org.consort.quorum;

import org.consort.Delivery;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.GatedContext;
import org.consort.spi.protocol.VoterSet;

/** Delivers committed entries in order, and broadcast blocks as soon as they are seen. */
final class CommitDelivery {

    static final String LEFT = "this member left";
    static final String LEFT_OUT = "the other members continued without this member";

    private final MemberId self;
    private final int ordinal;
    private final RaftLog log;
    private final DurableState durable;
    private final MemberStatus status;
    private final GatedContext host;
    private final SequenceNumbers broadcast = new SequenceNumbers();
    private final PendingBlocks pending;
    private final boolean resumed;
    private View view;
    private long committed;
    private long delivered;
    private long nextIndex;
    private boolean isWitness;
    private long recoveredCommit;
    private boolean isFounding;

    CommitDelivery(RaftContext context, PendingBlocks pending) {
        this.self = context.self();
        this.ordinal = context.ordinal();
        this.log = context.log();
        this.durable = context.durable();
        this.status = context.status();
        this.host = context.host();
        this.pending = pending;
        this.resumed = context.resumed();
        this.view = log.view();
        begin();
    }

    /** Starts at the base of the log. */
    void begin() {
        committed = log.base().position();
        delivered = committed;
        nextIndex = log.base().nextIndex();
        reportVoters(log.base().config());
    }

    private void reportVoters(VoterConfiguration stored) {
        if (durable.isDurable()) {
            isFounding = stored.voters().isEmpty() || stored.stage() == VoterSet.Stage.FOUNDING;
            host.voters(stored.disks());
        }
    }

    /** Whether the group is, or may be, at {@link VoterSet.Stage#FOUNDING}. */
    boolean isFounding() {
        return isFounding;
    }

    /** The position up to which the records of an earlier process show the log to be committed. */
    long recoveredCommit() {
        return recoveredCommit;
    }

    void recoveredCommit(long position) {
        recoveredCommit = position;
    }

    /** Continues at the base of the log after a gap. Nothing is delivered any more, but this member still stores entries and votes. */
    void becomeWitness() {
        isWitness = true;
        begin();
        pending.committed(log.lastNumber(ordinal));
        enter(log.view());
    }

    /** True if this member has skipped entries; see {@code docs/internals/adr/0039-joiners-vote-immediately.md}. */
    boolean isWitness() {
        return isWitness;
    }

    /** Starts at the position of a snapshot. */
    void restore(long position, long index, View at) {
        committed = position;
        delivered = position;
        nextIndex = index;
        view = at;
        reportVoters(log.baseAfter(position).config());
    }

    /** The last position that is known to be committed. */
    long committed() {
        return committed;
    }

    /** The last position that was delivered. */
    long delivered() {
        return delivered;
    }

    /** The last position that is delivered and also stable: this member needs no other for entries up to it. */
    long kept() {
        return Math.min(delivered, durable.stable());
    }

    /** Index of the last delivered entry of the group's log. */
    long lastIndex() {
        return nextIndex - 1;
    }

    /** The view this member is in. */
    View view() {
        return view;
    }

    /** Advances the commit position. */
    void commit(long upTo) {
        committed = Math.max(committed, upTo);
        log.committed(committed);
    }

    /**
     * An entry was appended to the log, committed or not. It may be seen again after a change of leader. A block whose
     * origin joined with a later view waits until that view is entered.
     */
    void onAppended(LogEntry entry) {
        if (entry.content() instanceof EntryContent.BlockEntry blockEntry
                && blockEntry.block().origin() != ordinal) {
            deliverBestEffort(blockEntry.number(), blockEntry.block());
        }
    }

    /** Delivers a block if its level is {@code BEST_EFFORT} and it is seen for the first time. */
    void deliverBestEffort(long number, Block block) {
        int origin = block.origin();
        boolean isFirst =
                !resumed && !isWitness && block.level() == Delivery.BEST_EFFORT && number > broadcast.of(origin);
        if (isFirst && origin < view.nextOrdinal()) {
            broadcast.set(origin, number);
            host.deliver(block, nextIndex - 1);
        }
    }

    /** Delivers everything that is committed. Returns true if there was anything. */
    boolean advance() {
        boolean any = false;
        while (delivered < committed && !host.isOut() && !host.isOver()) {
            LogEntry entry = log.at(++delivered);
            nextIndex = entry.nextIndex();
            any = true;
            if (entry.content() instanceof EntryContent.BlockEntry blockEntry) {
                deliver(entry, blockEntry);
            } else if (entry.content() instanceof EntryContent.ViewEntry viewEntry) {
                enter(viewEntry.view());
            } else if (entry.content() instanceof EntryContent.EpochEnd end) {
                host.resumed(end.view());
            } else if (entry.content() instanceof EntryContent.ConfigurationEntry configuration) {
                reportVoters(configuration.config());
            }
        }
        return any;
    }

    private void deliver(LogEntry entry, EntryContent.BlockEntry blockEntry) {
        Block block = blockEntry.block();
        if (block.level() != Delivery.BEST_EFFORT && !isWitness) {
            host.deliver(block, block.level() == Delivery.ATOMIC ? entry.index() : entry.index() - 1);
        }
        if (block.origin() == ordinal && !resumed) {
            pending.committed(blockEntry.number());
        }
    }

    private void enter(View next) {
        if (resumed) {
            // A voter takes part in the recovery whether or not it was a member.
            view = next;
            host.install(next);
            return;
        }
        boolean leaves = status.isLeaving(self);
        status.enter(view, next);
        for (org.consort.Member member : view.members()) {
            if (!next.contains(member.id())) {
                broadcast.forget(member.ordinal());
            }
        }
        view = next;
        if (!next.contains(self)) {
            host.excluded(leaves && !isWitness ? LEFT : LEFT_OUT);
        } else if (!isWitness) {
            host.install(next);
            for (long position = delivered + 1; position <= log.last(); position++) {
                onAppended(log.at(position));
            }
        }
    }
}
