package org.consort.ring;

import java.util.ArrayList;
import java.util.BitSet;
import java.util.List;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.Frame;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.MemberCodec;
import org.consort.spi.protocol.ProtocolContext;
import org.consort.spi.transport.Channel;

/**
 * Encodes and sends the messages of a view change. This class does not retransmit: the member that needs a response
 * repeats its request.
 */
final class ViewChangeSender {

    private final RingTopology ring;
    private final ProtocolContext context;
    private final RingId wire;

    ViewChangeSender(RingTopology ring, ProtocolContext context) {
        this.ring = ring;
        this.context = context;
        this.wire = ring.id();
    }

    void request(int to, Ballot promised, MemberStatus status, long nowNanos) {
        View view = ring.view();
        Frame frame = ballot(MessageKind.REQUEST, promised);
        for (int rank = 0; rank < view.size(); rank++) {
            MemberId id = ring.id(rank);
            frame.putByte((status.isCrashed(id) ? 1 : 0) | (status.isLeaving(id) ? 2 : 0));
        }
        // A bypassed member sends no complaints, because the ring does not depend on its links.
        writePairs(frame, ring.isSelfBypassed() ? List.of() : status.complaints(ring.id(ring.self()), nowNanos));
        MemberCodec.write(frame, status.joiners(view, nowNanos));
        send(to, frame);
    }

    private void writePairs(Frame frame, List<MemberStatus.Pair> pairs) {
        View view = ring.view();
        int countAt = frame.fieldPosition();
        frame.putInt(0);
        int known = 0;
        for (MemberStatus.Pair pair : pairs) {
            if (pair.isOf(view)) {
                frame.putByte(view.rankOf(pair.reporter())).putByte(view.rankOf(pair.target()));
                known++;
            }
        }
        frame.setInt(countAt, known);
    }

    void read(int to, long round) {
        send(to, wire.begin(context.newFrame(), MessageKind.READ).putLong(round));
    }

    void running(int to, long round, long covered) {
        send(
                to,
                wire.begin(context.newFrame(), MessageKind.RUNNING)
                        .putLong(round)
                        .putLong(covered));
    }

    void flush(int to, Ballot ballot) {
        send(to, ballot(MessageKind.FLUSH, ballot));
    }

    void report(int to, Ballot ballot, BitSet suspected, FlushReport report) {
        Frame frame = ballot(MessageKind.REPORT, ballot);
        RankVector.writeRanks(frame, suspected, ring.size());
        report.write(frame);
        send(to, frame);
    }

    void propose(int to, Ballot ballot, ViewChangeAcceptor.AcceptRequest asked) {
        Frame frame = ballot(MessageKind.PROPOSE, ballot);
        RankVector.writeRanks(frame, asked.unawaited(), ring.size());
        asked.proposal().write(frame);
        send(to, frame);
    }

    void accept(int to, Ballot ballot) {
        send(to, ballot(MessageKind.ACCEPT, ballot));
    }

    /**
     * Durably records which members a proposal leaves out, or does not wait for. The record must be stable before any
     * other member learns that this member has accepted the proposal. If this member dies, the members that were left
     * out can then find out that the group may have continued without them.
     *
     * @return false if the record is not stable yet
     */
    boolean leaveOut(ViewChangeAcceptor.AcceptRequest accepted, MemberStatus status) {
        List<MemberId> leftOut = new ArrayList<>();
        for (int rank = 0; rank < ring.size(); rank++) {
            MemberId id = ring.id(rank);
            boolean without =
                    accepted.unawaited().get(rank) || !accepted.proposal().contains(id);
            if (without && !status.hasDiedInContact(id) && rank != ring.self()) {
                leftOut.add(id);
                status.leftOut(id);
            }
        }
        return leftOut.isEmpty() || context.recordExclusion(leftOut);
    }

    /** Notifies a leaving member that it may stop. */
    void dismiss(MemberId leaver) {
        context.send(leaver, wire.begin(context.newFrame(), MessageKind.OUTDATED));
    }

    void refuse(int to, Ballot promised) {
        send(to, ballot(MessageKind.REFUSE, promised));
    }

    void install(MemberId to, ViewProposal settled) {
        Frame frame = wire.begin(context.newFrame(), MessageKind.INSTALL);
        settled.write(frame);
        context.send(to, frame);
    }

    /** Sends the decision to a member, and asks for an acknowledgement. */
    void sendDecision(MemberId to, ViewProposal settled) {
        install(to, settled);
        query(to);
    }

    void query(MemberId to) {
        context.send(to, wire.begin(context.newFrame(), MessageKind.QUERY));
    }

    void fetch(int to, MissingBlocks missing) {
        Frame frame = wire.begin(context.newFrame(), MessageKind.FETCH);
        missing.write(frame);
        send(to, frame);
    }

    /** Sends the missing blocks of an origin, as far as they are held and the link accepts them. */
    void fill(MemberId to, OriginLog origin, MissingBlocks missing) {
        long seq = Math.max(missing.first(), origin.released() + 1);
        long end = Math.min(missing.last(), origin.held());
        while (seq <= end) {
            Frame frame = wire.begin(context.newFrame(), MessageKind.FILL);
            int countAt = frame.fieldPosition();
            frame.putInt(0);
            int blocks = 0;
            for (; seq <= end && frame.length() < Block.LIMIT_BYTES; seq++, blocks++) {
                DataFrame.writeBlock(frame, missing.origin(), seq, origin.at(seq));
            }
            frame.setInt(countAt, blocks);
            if (context.send(to, frame) != Channel.Offer.ACCEPTED) {
                return;
            }
        }
    }

    /** Responds to a bypassed member with the blocks from the number {@code first} on. */
    void backlog(int to, Backlog backlog, long first, long everywhere) {
        Frame frame = wire.begin(context.newFrame(), MessageKind.BACKLOG);
        backlog.write(frame, first, to, everywhere);
        send(to, frame);
    }

    void ready(int to, int session, ViewLog log) {
        Frame frame = wire.begin(context.newFrame(), MessageKind.READY)
                .putInt(session)
                .putLong(log.arrived());
        long[] held = new long[ring.size()];
        for (int rank = 0; rank < held.length; rank++) {
            held[rank] = log.origin(rank).held();
        }
        RankVector.write(frame, held);
        send(to, frame);
    }

    private Frame ballot(int kind, Ballot ballot) {
        return wire.begin(context.newFrame(), kind).putInt(ballot.attempt()).putInt(ballot.coordinator());
    }

    private void send(int to, Frame frame) {
        context.send(ring.id(to), frame);
    }
}
