package org.consort.ring;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.Frame;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.BypassContext;
import org.consort.spi.protocol.Tally;
import org.consort.spi.protocol.VotingContext;
import org.consort.spi.transport.Channel;

/**
 * A protocol context for tests. It records the kinds of the sent frames and the reason for which the protocol is
 * stalled.
 */
class SentFrames implements VotingContext, BypassContext {

    final List<Integer> kinds = new ArrayList<>();
    String stalled = "";

    /** Creates an empty log that uses this context. */
    ViewLog log(RingTopology ring) {
        return new ViewLog(ring, 2, new BacklogLimit(new RingSettings(RingSettings.ALL, 1 << 20, 0), () -> 0), this);
    }

    /** Creates an acceptor that has an empty log and uses this context. */
    ViewChangeAcceptor acceptor(RingTopology ring, MemberStatus status) {
        return new ViewChangeAcceptor(log(ring), new ViewChangeSender(ring, this), status);
    }

    /** Creates a coordinator that uses this context. */
    ViewChangeCoordinator coordinator(
            ViewChangeAcceptor acceptor, RingTopology ring, MemberStatus status, int resilience) {
        BypassPolicy bypass = new BypassPolicy(ring, new RingSettings(resilience, 1 << 20, 1 << 26), status);
        return new ViewChangeCoordinator(
                acceptor, ring, status, new ViewChangeSender(ring, this), this, bypass, resilience);
    }

    @Override
    public Channel.Offer send(MemberId to, Frame frame) {
        kinds.add((int) bytesOf(frame)[0]);
        return Channel.Offer.ACCEPTED;
    }

    private static byte[] bytesOf(Frame frame) {
        ByteBuffer bytes = ByteBuffer.allocate(frame.length());
        frame.writeTo(bytes);
        return bytes.array();
    }

    @Override
    public Frame newFrame() {
        return new Frame();
    }

    @Override
    public void deliver(Block block, long firstIndex) {}

    @Override
    public void install(View view) {}

    @Override
    public void excluded(String why) {}

    @Override
    public void stalled(String why) {
        stalled = why;
    }

    @Override
    public void collected(Tally tally) {}

    @Override
    public boolean isOver() {
        return false;
    }

    @Override
    public void readable(long token, long index) {}

    @Override
    public boolean recordExclusion(Collection<MemberId> members) {
        return true;
    }

    @Override
    public void includes(MemberId member) {}

    @Override
    public void bypassed(List<MemberId> members) {}

    @Override
    public void complain(MemberId peer, String why) {}
}
