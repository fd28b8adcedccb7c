package org.consort.spi.protocol;

import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.function.Consumer;
import org.consort.MemberId;
import org.consort.Provisional;
import org.consort.View;
import org.consort.spi.Frame;
import org.consort.spi.transport.Channel;

/**
 * A wrapper around a protocol's context that forwards the protocol's calls, but suppresses deliveries and other events
 * once it is shut. A stopped protocol can thus keep sending frames, so that other members can recover missing blocks,
 * without delivering anything. This is an optional helper for authors of protocols. A method of an optional interface
 * throws {@link IllegalStateException} if the wrapped context does not implement that interface. Those interfaces and
 * their methods are provisional.
 */
public final class GatedContext implements VotingContext, BypassContext, EngineContext {

    private final ProtocolContext context;
    private final Consumer<Block> delivered;
    private boolean shut;
    private boolean out;
    private String why = "";

    /** Wraps a context. Once the wrapper is shut, it suppresses deliveries and other events, but still sends frames. */
    public GatedContext(ProtocolContext context) {
        this(context, block -> {});
    }

    /** Wraps a context, and also passes each delivered block to an observer. The wrapper starts open. */
    @Provisional
    public GatedContext(ProtocolContext context, Consumer<Block> delivered) {
        this.context = context;
        this.delivered = delivered;
    }

    /** Returns true if this context has been shut, so that it no longer forwards deliveries. */
    public boolean isShut() {
        return shut;
    }

    /** Stops forwarding deliveries to the wrapped context. Call this from {@link Protocol#stop}. */
    public void shut() {
        shut = true;
    }

    /**
     * Returns true if this member is no longer in the group. The protocol must then do nothing more, and should not
     * send frames.
     */
    public boolean isOut() {
        return out;
    }

    /** Stops all deliveries, and marks this member as out of the group. Call this from {@link Protocol#close}. */
    public void end() {
        shut = true;
        out = true;
    }

    /**
     * Returns the wrapped context of a {@link DurableProtocol}. Calls on the returned context are not suppressed when
     * this wrapper is shut.
     *
     * @throws IllegalStateException if the host provides no disk
     */
    @Provisional
    public DurableContext durable() {
        return as(DurableContext.class);
    }

    private <T extends ProtocolContext> T as(Class<T> type) {
        if (!type.isInstance(context)) {
            throw new IllegalStateException("this protocol needs a context that implements " + type.getSimpleName());
        }
        return type.cast(context);
    }

    @Override
    public Channel.Offer send(MemberId to, Frame frame) {
        return context.send(to, frame);
    }

    @Override
    public Frame newFrame() {
        return context.newFrame();
    }

    @Override
    public void deliver(Block block, long firstIndex) {
        if (!shut) {
            delivered.accept(block);
            context.deliver(block, firstIndex);
        }
    }

    /**
     * Returns true if the epoch is over, but false once this context is shut. A stopped protocol can then keep
     * processing its entries, without delivering them, and release the slabs that it holds.
     */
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

    /** Forwards the event unless this context is shut. In either case, this member is then out of the group. */
    @Override
    public void excluded(String reason) {
        boolean says = !shut;
        end();
        if (says) {
            context.excluded(reason);
        }
    }

    /** Forwards the reason for a stall, unless it is the same as the previous reason. */
    @Override
    public void stalled(String now) {
        if (!shut && !why.equals(now)) {
            why = now;
            context.stalled(now);
        }
    }

    @Override
    public boolean recordExclusion(Collection<MemberId> members) {
        return context.recordExclusion(members);
    }

    @Override
    @Provisional
    public void includes(MemberId member) {
        if (!shut) {
            as(BypassContext.class).includes(member);
        }
    }

    @Override
    @Provisional
    public void bypassed(List<MemberId> members) {
        if (!shut) {
            as(BypassContext.class).bypassed(members);
        }
    }

    @Override
    @Provisional
    public void collected(Tally tally) {
        if (!shut) {
            as(VotingContext.class).collected(tally);
        }
    }

    @Override
    public void readable(long token, long index) {
        if (!shut) {
            context.readable(token, index);
        }
    }

    @Override
    public long logBudgetBytes() {
        return context.logBudgetBytes();
    }

    @Override
    public long responseTimeoutNanos(MemberId peer) {
        return context.responseTimeoutNanos(peer);
    }

    @Override
    public void complain(MemberId peer, String reason) {
        if (!shut) {
            context.complain(peer, reason);
        }
    }

    @Override
    @Provisional
    public void wakeUp() {
        as(EngineContext.class).wakeUp();
    }

    @Override
    @Provisional
    public Path createTempDirectory() throws IOException {
        return as(EngineContext.class).createTempDirectory();
    }
}
