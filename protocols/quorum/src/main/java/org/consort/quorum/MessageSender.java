package org.consort.quorum;

import org.consort.Member;
import org.consort.MemberId;
import org.consort.spi.Frame;
import org.consort.spi.protocol.GatedContext;
import org.consort.spi.protocol.MemberCodec;
import org.consort.spi.transport.Channel;

/**
 * Encodes and sends the short messages of the quorum protocol. This class does not retransmit: a member that still
 * needs a lost message to arrive sends it again.
 */
final class MessageSender {

    private final GatedContext host;
    private final TermState term;
    private final long timeline;

    MessageSender(GatedContext host, TermState term, long timeline) {
        this.host = host;
        this.term = term;
        this.timeline = timeline;
    }

    /** A new frame of this kind, with its header. */
    Frame begin(int kind) {
        return host.newFrame().putByte(kind).putLong(timeline).putLong(term.number());
    }

    boolean send(MemberId to, Frame frame) {
        return host.send(to, frame) == Channel.Offer.ACCEPTED;
    }

    boolean isOf(long otherTimeline) {
        return timeline == otherTimeline;
    }

    boolean appended(MemberId to, long upTo, long round, boolean hasLog) {
        return send(to, begin(MessageKind.APPENDED).putLong(upTo).putLong(round).putByte(hasLog ? 1 : 0));
    }

    boolean refused(MemberId to, long committed) {
        return send(to, begin(MessageKind.REFUSED).putLong(Math.max(0, committed)));
    }

    boolean requestVote(MemberId to, boolean real, RaftLog log, boolean leaderIsDead) {
        return send(
                to,
                begin(MessageKind.REQUEST_VOTE)
                        .putByte(real ? 1 : 0)
                        .putLong(log.last())
                        .putLong(log.lastTerm())
                        .putByte(leaderIsDead ? 1 : 0));
    }

    boolean vote(MemberId to, boolean real, boolean yes, long asked) {
        return send(
                to,
                begin(MessageKind.VOTE)
                        .putByte(real ? 1 : 0)
                        .putByte(yes ? 1 : 0)
                        .putLong(asked));
    }

    boolean hello(MemberId to, long viewNumber) {
        return send(to, begin(MessageKind.HELLO).putLong(viewNumber));
    }

    boolean base(MemberId to, LogBase base, SequenceNumbers numbers) {
        Frame frame = begin(MessageKind.BASE)
                .putLong(base.position())
                .putLong(base.term())
                .putLong(base.view().number());
        base.config().write(frame);
        numbers.write(frame);
        return send(to, frame);
    }

    boolean skip(MemberId to, LogBase base, SequenceNumbers numbers) {
        Frame frame = begin(MessageKind.SKIP)
                .putLong(base.position())
                .putLong(base.term())
                .putLong(base.nextIndex())
                .putLong(base.view().index());
        EntryCodec.writeView(frame, base.view());
        base.config().write(frame);
        numbers.write(frame);
        return send(to, frame);
    }

    boolean leave(MemberId to, long lastNumber) {
        return send(to, begin(MessageKind.LEAVE).putLong(lastNumber));
    }

    boolean admit(MemberId to, Member joiner) {
        Frame frame = begin(MessageKind.ADMIT);
        MemberCodec.write(frame, joiner);
        return send(to, frame);
    }

    boolean gone(MemberId to, long viewNumber) {
        return send(to, begin(MessageKind.GONE).putLong(viewNumber));
    }

    /** Sends a frame without a body, such as {@link MessageKind#RESEND} or {@link MessageKind#TIMEOUT_NOW}. */
    boolean plain(MemberId to, int kind) {
        return send(to, begin(kind));
    }

    boolean read(MemberId to, long token) {
        return send(to, begin(MessageKind.READ).putLong(token));
    }

    boolean readable(MemberId to, long token, long position) {
        return send(to, begin(MessageKind.READABLE).putLong(token).putLong(position));
    }
}
