package org.consort.spi.protocol;

import java.util.Collection;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.Frame;
import org.consort.spi.transport.Channel;

/**
 * Passes a protocol's effects on until it is shut. A protocol that was stopped continues to send frames, so that others can recover missing blocks,
 * but delivers nothing. A helper for authors of protocols; its use is optional.
 */
public final class GatedContext implements ProtocolContext {

    private final ProtocolContext context;
    private boolean shut;
    private boolean out;
    private boolean muted;
    private String why = "";

    /** Creates an open gate. */
    public GatedContext(ProtocolContext context) {
        this.context = context;
    }

    /** True if nothing is delivered any more. */
    public boolean isShut() {
        return shut;
    }

    /** Stops all deliveries: for {@link Protocol#stop}. */
    public void shut() {
        shut = true;
    }

    /** True if this member is out of the group. The protocol must then do nothing more, and should not send. */
    public boolean isOut() {
        return out;
    }

    /** Shuts the gate, and marks this member as out of the group: for {@link Protocol#close}. */
    public void end() {
        shut = true;
        out = true;
    }

    /** Stops or resumes sending: for a protocol whose state is not stable yet. */
    public void mute(boolean quiet) {
        muted = quiet;
    }

    @Override
    public Channel.Offer send(MemberId to, Frame frame) {
        return muted ? Channel.Offer.UNREACHABLE : context.send(to, frame);
    }

    @Override
    public void store(Frame record) {
        context.store(record);
    }

    @Override
    public long sync() {
        return context.sync();
    }

    /** Passes the view on, and then shuts the gate. */
    @Override
    public void resumed(View view) {
        if (!shut) {
            shut();
            context.resumed(view);
        }
    }

    @Override
    public Frame frame() {
        return context.frame();
    }

    @Override
    public void deliver(Block block, long firstIndex) {
        if (!shut) {
            context.deliver(block, firstIndex);
        }
    }

    /** False if the gate is shut: a protocol that was stopped continues silently and releases what it holds. */
    @Override
    public boolean isOver() {
        return !shut && context.isOver();
    }

    @Override
    public void install(View view) {
        if (!shut) {
            context.install(view);
        }
    }

    /** Passes the event on if the gate is open. In any case this member is out of the group afterwards. */
    @Override
    public void excluded(String reason) {
        boolean says = !shut;
        end();
        if (says) {
            context.excluded(reason);
        }
    }

    /** Passes each reason on once, however often it is reported. */
    @Override
    public void stalled(String now) {
        if (!shut && !why.equals(now)) {
            why = now;
            context.stalled(now);
        }
    }

    @Override
    public boolean leavesOut(Collection<MemberId> members) {
        return context.leavesOut(members);
    }

    @Override
    public void collected(Tally tally) {
        if (!shut) {
            context.collected(tally);
        }
    }

    @Override
    public void readable(long token, long index) {
        if (!shut) {
            context.readable(token, index);
        }
    }

    @Override
    public void complain(MemberId peer, String reason) {
        if (!shut) {
            context.complain(peer, reason);
        }
    }
}
