package org.consort.quorum;

import java.util.ArrayList;
import java.util.List;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.ByteReader;
import org.consort.spi.MalformedException;
import org.consort.spi.protocol.MemberCodec;
import org.jspecify.annotations.Nullable;

/**
 * Decodes incoming Raft messages and dispatches them to the parts of the state machine. Each frame is decoded
 * completely before it is processed, so a malformed frame changes nothing.
 */
final class FrameHandler {

    private static final int BLOCKS_LIMIT = 1 << 15;

    private final RaftMachine machine;
    private final RaftContext context;
    private final TermState term;

    FrameHandler(RaftMachine machine) {
        this.machine = machine;
        this.context = machine.context;
        this.term = machine.term;
    }

    void frame(MemberId from, ByteReader in, long nowNanos) {
        int kind = in.getByte();
        in.check(context.sender().isOf(in.getLong()), "a frame from another timeline");
        long of = in.getCounter();
        in.check(of < MessageKind.TERM_LIMIT, "a term out of range");
        if (machine.status.isDeparted(from)) {
            if (kind != MessageKind.GONE) {
                context.sender().gone(from, machine.delivery.view().number());
            }
            return;
        }

        switch (kind) {
            case MessageKind.APPEND -> append(from, of, in, nowNanos);
            case MessageKind.APPENDED -> appended(from, of, in);
            case MessageKind.REFUSED -> refused(from, of, in);
            case MessageKind.SUBMIT -> submit(from, of, in);
            case MessageKind.RESEND -> resend(of, in);
            case MessageKind.REQUEST_VOTE -> requestVote(from, of, in, nowNanos);
            case MessageKind.VOTE -> vote(from, of, in, nowNanos);
            case MessageKind.HELLO -> hello(from, in);
            case MessageKind.BASE -> base(from, of, in, nowNanos);
            case MessageKind.TIMEOUT_NOW -> timeoutNow(from, of, in, nowNanos);
            case MessageKind.LEAVE -> leave(from, of, in);
            case MessageKind.ADMIT -> admit(from, in, nowNanos);
            case MessageKind.GONE -> gone(in);
            case MessageKind.READ -> read(from, of, in);
            case MessageKind.READABLE -> readable(in);
            case MessageKind.SKIP -> skip(from, of, in, nowNanos);
            case MessageKind.WAKE -> in.atEnd();
            default -> throw new MalformedException("unknown frame kind: " + kind);
        }
        if (kind != MessageKind.APPEND && kind != MessageKind.APPENDED) {
            machine.wake(nowNanos);
        }
    }

    private void append(MemberId from, long of, ByteReader in, long nowNanos) {
        // A deposed leader may refer to blocks of this member that the next leader has committed at another position.
        // These blocks have already been released here, so their absence is not an error.
        long settled = of < term.number() ? Long.MAX_VALUE : machine.delivery.committed();
        int bytes = in.remaining();
        AppendEntries frame = AppendEntries.read(in, machine.log, machine.pendingBlocks, settled);
        machine.timer.arrived(from, frame.sentNanos(), bytes, nowNanos);
        if (of < term.number()) {
            context.sender().refused(from, machine.follower.held());
        } else if (term.hasDiverged(of)) {
            if (!machine.delivery.isMember()) {
                // Request a snapshot, because the logs may differ only in no-op entries. The host rejects a snapshot
                // that lacks any other entry.
                needsSnapshot(from);
            }
        } else if (follow(from, of, frame.unansweredNanos(), nowNanos)) {
            machine.follower.appendEntries(from, frame);
            if (frame.quiescent()) {
                machine.quiesce();
            }
        }
    }

    private void appended(MemberId from, long of, ByteReader in) {
        long upTo = in.getCounter();
        long round = in.getCounter();
        boolean hasLog = in.getFlag();
        in.atEnd();
        Leader leader = leader(of);
        if (leader != null) {
            leader.appended(from, upTo, round, hasLog);
        } else {
            term.advanceTo(of);
        }
    }

    private void refused(MemberId from, long of, ByteReader in) {
        long committed = in.getCounter();
        in.atEnd();
        Leader leader = leader(of);
        if (leader != null) {
            leader.refused(from, committed);
        } else {
            term.advanceTo(of);
        }
    }

    private void submit(MemberId from, long of, ByteReader in) {
        int count = in.count(BLOCKS_LIMIT, MessageKind.BLOCK_HEADER_BYTES - Long.BYTES - Byte.BYTES - Integer.BYTES);
        List<EntryContent.BlockEntry> blocks = new ArrayList<>(count);
        int origin = machine.log.ordinalOf(from);
        for (int i = 0; i < count; i++) {
            blocks.add(EntryCodec.readBlock(in, Math.max(0, origin)));
        }
        in.atEnd();
        Leader leader = leader(of);
        if (leader != null && origin >= 0) {
            leader.submitted(from, blocks);
        }
    }

    private void resend(long of, ByteReader in) {
        in.atEnd();
        // Check only the term, because only the leader of a term sends this message. After a pre-vote, this member may
        // no longer have a record of who the leader is.
        if (of == term.number()) {
            machine.pendingBlocks.retransmit();
        }
    }

    private void requestVote(MemberId from, long of, ByteReader in, long nowNanos) {
        boolean real = in.getFlag();
        long last = in.getCounter();
        long lastTerm = in.getCounter();
        boolean leaderIsDead = in.getFlag();
        in.atEnd();
        // Wake the group first. A quiescent leader has stopped its heartbeats deliberately, so it gets a chance to
        // respond before it counts as failed.
        machine.wake(nowNanos);
        machine.election.onVoteRequest(
                from, new LeaderElection.VoteRequest(of, !real, last, lastTerm, leaderIsDead), nowNanos);
    }

    private void vote(MemberId from, long of, ByteReader in, long nowNanos) {
        boolean real = in.getFlag();
        boolean yes = in.getFlag();
        long asked = in.getCounter();
        in.atEnd();
        machine.election.onVoteResponse(from, new LeaderElection.VoteResponse(of, !real, yes, asked), nowNanos);
    }

    private void hello(MemberId from, ByteReader in) {
        long viewNumber = in.getCounter();
        in.atEnd();
        Leader leader = machine.leader();
        if (leader != null && context.durable().isBegun()) {
            leader.onHello(from, viewNumber);
        }
    }

    private void base(MemberId from, long of, ByteReader in, long nowNanos) {
        long position = in.getCounter();
        long positionTerm = in.getCounter();
        long viewNumber = in.getCounter();
        VoterConfiguration config = VoterConfiguration.read(in);
        SequenceNumbers numbers = SequenceNumbers.read(in);
        in.atEnd();
        View view = machine.delivery.view();
        if (of >= term.number() && viewNumber == view.number() && follow(from, of, 0, nowNanos)) {
            LogBase base = new LogBase(position, positionTerm, view.index() + 1, view, config);
            machine.follower.begin(base, numbers);
        }
    }

    private void skip(MemberId from, long of, ByteReader in, long nowNanos) {
        long position = in.getCounter();
        long positionTerm = in.getCounter();
        long nextIndex = in.getCounter();
        long viewIndex = in.getCounter();
        View view = AppendEntries.at(EntryCodec.readView(in, machine.log.view()), viewIndex);
        VoterConfiguration config = VoterConfiguration.read(in);
        SequenceNumbers numbers = SequenceNumbers.read(in);
        in.atEnd();
        if (context.durable().isDurable()) {
            if (of >= term.number() && !machine.log.reaches(position, positionTerm)) {
                needsSnapshot(from);
            }
        } else if (of >= term.number()
                && follow(from, of, 0, nowNanos)
                && machine.follower.skipTo(new LogBase(position, positionTerm, nextIndex, view, config), numbers)) {
            machine.leave();
        }
    }

    private void timeoutNow(MemberId from, long of, ByteReader in, long nowNanos) {
        in.atEnd();
        if (of == term.number() && term.isLedBy(from)) {
            machine.election.campaign(nowNanos);
        }
    }

    private void leave(MemberId from, long of, ByteReader in) {
        long lastNumber = in.getCounter();
        in.atEnd();
        int origin = machine.log.ordinalOf(from);
        if (leader(of) != null && origin >= 0 && machine.log.lastNumber(origin) >= lastNumber) {
            machine.status.leaves(from);
        }
    }

    private void admit(MemberId from, ByteReader in, long nowNanos) {
        Member joiner = MemberCodec.read(in);
        in.atEnd();
        if (term.isLeading()
                && (machine.log.view().contains(from) || joiner.id().equals(from))) {
            machine.status.joins(joiner, nowNanos);
        }
    }

    private void gone(ByteReader in) {
        long viewNumber = in.getCounter();
        in.atEnd();
        if (viewNumber > machine.delivery.view().number()) {
            boolean leaves = machine.status.isLeaving(context.self()) && !machine.delivery.isWitness();
            context.host().excluded(leaves ? CommitDelivery.LEFT : CommitDelivery.LEFT_OUT);
        }
    }

    private void read(MemberId from, long of, ByteReader in) {
        long token = in.getLong();
        in.atEnd();
        Leader leader = leader(of);
        if (leader != null) {
            machine.reads.onRequest(from, token, leader);
        }
    }

    private void readable(ByteReader in) {
        long token = in.getLong();
        long position = in.getCounter();
        in.atEnd();
        machine.reads.onResponse(token, position);
    }

    /** Returns this member's leader state if this member is the leader of the given term; otherwise null. */
    private @Nullable Leader leader(long of) {
        return of == term.number() ? machine.leader() : null;
    }

    /** Follows the leader of a term. Returns false if that is not possible. */
    private boolean follow(MemberId from, long of, long unansweredNanos, long nowNanos) {
        term.advanceTo(of);
        if (term.isLeading() || term.hasLeader() && !term.isLedBy(from)) {
            return false;
        }
        if (!term.isLedBy(from)) {
            machine.follower.leads(term.number());
            term.follow(from);
            machine.reads.retransmit();
        }
        machine.election.onLeaderContact(from, unansweredNanos, nowNanos);
        return true;
    }

    private void needsSnapshot(MemberId from) {
        if (!context.host().isShut()) {
            context.host().durable().needsSnapshot(from);
        }
    }
}
