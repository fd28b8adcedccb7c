package org.consort.quorum;

import org.consort.Delivery;
import org.consort.MemberId;
import org.consort.View;
import org.consort.internal.InvariantViolation;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.GatedContext;
import org.consort.spi.protocol.VoterSet;

/**
 * Tracks this member's commit position, and delivers the committed entries of the Raft log to the host in order.
 * Best-effort blocks are delivered earlier, as soon as this member first sees them.
 */
final class CommitDelivery {

    static final String LEFT = "this member left";
    static final String LEFT_OUT = "the other members continued without this member";

    private final MemberId self;
    private final RaftLog log;
    private final DurableState durable;
    private final MemberStatus status;
    private final VoterBinding binding;
    private final GatedContext host;
    private final SequenceNumbers broadcast = new SequenceNumbers();
    private final PendingBlocks pending;
    private View view;
    private long committed;
    private long delivered;
    private long nextIndex;
    private boolean isWitness;
    private boolean isBootstrapping;

    CommitDelivery(RaftContext context, PendingBlocks pending, View view) {
        this.self = context.self();
        this.log = context.log();
        this.durable = context.durable();
        this.status = context.status();
        this.binding = context.binding();
        this.host = context.host();
        this.pending = pending;
        this.view = view;
    }

    /** Starts delivery after the given log base, whose position this member's state already includes. */
    void begin(LogBase after) {
        committed = after.position();
        delivered = committed;
        nextIndex = after.nextIndex();
        reportVoters(after.config());
    }

    private void reportVoters(VoterConfiguration stored) {
        if (durable.isDurable()) {
            isBootstrapping = stored.voters().isEmpty() || stored.stage() == VoterSet.Stage.BOOTSTRAPPING;
            if (!host.isShut()) {
                host.durable().voters(stored.disks());
            }
        }
    }

    /** Returns true if the group is, or may be, at {@link VoterSet.Stage#BOOTSTRAPPING}. */
    boolean isBootstrapping() {
        return isBootstrapping;
    }

    /**
     * Makes this member a witness, which skips a gap and continues at the base of the log. A witness delivers nothing
     * more, but it still stores entries and votes.
     */
    void becomeWitness() {
        isWitness = true;
        begin(log.base());
        pending.committed(log.lastNumber(pending.ordinal()));
        enter(log.view());
    }

    /**
     * Returns true if this member is a witness: it has skipped entries, so it only stores entries and votes. See
     * {@code docs/internals/adr/0039-joiners-vote-immediately.md}.
     */
    boolean isWitness() {
        return isWitness;
    }

    /**
     * Returns true if this process has been admitted to a view. For a process that has restarted from disk, this is
     * false until a view contains it.
     */
    boolean isMember() {
        return pending.ordinal() >= 0;
    }

    /**
     * Returns true if the group should not wait for the given process. The host reports suspicions only to members of
     * the view, so until this process is a member, it treats every process that it is not in contact with as gone.
     */
    boolean isGone(MemberId process) {
        return isMember() ? status.isGone(process) : !binding.isReplica(process);
    }

    /** The last position that is known to be committed. */
    long committed() {
        return committed;
    }

    /** The last position that was delivered. */
    long delivered() {
        return delivered;
    }

    /**
     * Returns the last position that is both delivered and stable on this member's disk. This member will never need to
     * get the entries up to that position from another member.
     */
    long kept() {
        return Math.min(delivered, durable.stable());
    }

    /** Index of the last delivered entry of the group's log. */
    long lastIndex() {
        return nextIndex - 1;
    }

    /** Returns the last view that this member has delivered. */
    View view() {
        return view;
    }

    /** Advances the commit position to the given position, unless it is already higher. */
    void commit(long upTo) {
        committed = Math.max(committed, upTo);
        log.committed(committed);
    }

    /**
     * Called when an entry, committed or not, has been appended to the log. Delivers the entry if it is a new
     * best-effort block of another member. The same entry may be appended again after a leader change. If the block's
     * origin joined in a later view, delivery waits until that view is installed.
     */
    void onAppended(LogEntry entry) {
        if (entry.content() instanceof EntryContent.BlockEntry blockEntry
                && blockEntry.block().origin() != pending.ordinal()) {
            deliverBestEffort(blockEntry.number(), blockEntry.block());
        }
    }

    /** Delivers a block if its level is {@code BEST_EFFORT} and it is seen for the first time. */
    void deliverBestEffort(long number, Block block) {
        int origin = block.origin();
        boolean isFirst =
                isMember() && !isWitness && block.level() == Delivery.BEST_EFFORT && number > broadcast.of(origin);
        if (isFirst && origin < view.nextOrdinal()) {
            broadcast.set(origin, number);
            host.deliver(block, nextIndex - 1);
        }
    }

    /** Delivers all committed entries that have not been delivered yet. Returns true if there were any. */
    boolean advance() {
        boolean any = false;
        while (delivered < committed && !host.isOut() && !host.isOver()) {
            LogEntry entry = log.at(++delivered);
            InvariantViolation.check(
                    entry.index() == nextIndex, "index %d is delivered in place of %d", entry.index(), nextIndex);
            nextIndex = entry.nextIndex();
            any = true;
            if (durable.isDurable() && !host.isShut() && entry.term() != log.termAt(delivered - 1)) {
                host.durable().termBegins(entry.term());
            }
            if (entry.content() instanceof EntryContent.BlockEntry blockEntry) {
                deliver(entry, blockEntry);
            } else if (entry.content() instanceof EntryContent.ViewEntry viewEntry) {
                enter(viewEntry.view());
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
        if (block.origin() == pending.ordinal()) {
            pending.committed(blockEntry.number());
        }
    }

    private void enter(View next) {
        if (!isMember() && next.contains(self)) {
            pending.admitted(next.members().get(next.rankOf(self)).ordinal());
        }
        boolean leaves = status.isLeaving(self);
        status.enter(view, next);
        for (org.consort.Member member : view.members()) {
            if (!next.contains(member.id())) {
                broadcast.forget(member.ordinal());
            }
        }
        view = next;
        if (!isMember()) {
            host.install(next);
        } else if (!next.contains(self)) {
            host.excluded(leaves && !isWitness ? LEFT : LEFT_OUT);
        } else if (!isWitness) {
            host.install(next);
            for (long position = delivered + 1; position <= log.last(); position++) {
                onAppended(log.at(position));
            }
        }
    }
}
