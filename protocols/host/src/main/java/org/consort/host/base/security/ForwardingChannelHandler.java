package org.consort.host.base.security;

import org.consort.MemberId;
import org.consort.spi.Slab;
import org.consort.spi.transport.Channel;
import org.consort.spi.transport.ChannelHandler;
import org.consort.spi.transport.ChannelHandler.ConnectFailure;
import org.consort.spi.transport.CrashEvidence;

/**
 * A base class for channel handlers that forwards every event to the next handler. A subclass overrides the events that
 * it needs to intercept.
 */
public abstract class ForwardingChannelHandler implements ChannelHandler {

    protected final ChannelHandler next;

    protected ForwardingChannelHandler(ChannelHandler next) {
        this.next = next;
    }

    @Override
    public void opened(Channel channel) {
        next.opened(channel);
    }

    @Override
    public void linkUp(MemberId peer) {
        next.linkUp(peer);
    }

    @Override
    public void linkDown(MemberId peer, String why) {
        next.linkDown(peer, why);
    }

    @Override
    public void inboundUp(MemberId peer) {
        next.inboundUp(peer);
    }

    @Override
    public void inboundDown(MemberId peer, String why) {
        next.inboundDown(peer, why);
    }

    @Override
    public void frame(MemberId from, Slab slab, int offset, int length) {
        next.frame(from, slab, offset, length);
    }

    @Override
    public void burstEnd() {
        next.burstEnd();
    }

    @Override
    public void writable(MemberId peer) {
        next.writable(peer);
    }

    @Override
    public void crashed(MemberId peer, CrashEvidence evidence) {
        next.crashed(peer, evidence);
    }

    @Override
    public void reported(MemberId peer, byte[] content) {
        next.reported(peer, content);
    }

    @Override
    public void greeted(String address, MemberId peer) {
        next.greeted(address, peer);
    }

    @Override
    public void refused(String address, ConnectFailure refusal, String why) {
        next.refused(address, refusal, why);
    }

    @Override
    public void deadline(long nowNanos) {
        next.deadline(nowNanos);
    }

    @Override
    public void threadLost() {
        next.threadLost();
    }
}
