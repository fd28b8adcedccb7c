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

    /** Starts after a position of the log, which the state has reached. */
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

    /** Whether the group is, or may be, at {@link VoterSet.Stage#BOOTSTRAPPING}. */
    boolean isBootstrapping() {
        return isBootstrapping;
    }

    /**
     * Continues at the base of the log after a gap. Nothing is delivered any more, but this member still stores entries
     * and votes.
     */
    void becomeWitness() {
        isWitness = true;
        begin(log.base());
        pending.committed(log.lastNumber(pending.ordinal()));
        enter(log.view());
    }

    /** True if this member has skipped entries; see {@code docs/internals/adr/0039-joiners-vote-immediately.md}. */
    boolean isWitness() {
        return isWitness;
    }

    /** False until a process that has restarted is in a view. */
    boolean isMember() {
        return pending.ordinal() >= 0;
    }

    /** Whether nobody should wait for a process. The host reports suspicions only to members. */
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

    /** Delivers everything that is committed. Returns true if there was anything. */
    boolean advance() {
        boolean any = false;
        while (delivered < committed && !host.isOut() && !host.isOver()) {
            LogEntry entry = log.at(++delivered);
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
