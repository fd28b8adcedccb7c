package org.consort.ratis;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Iterator;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.Consumer;
import org.consort.MemberId;
import org.consort.spi.Frame;
import org.consort.spi.Slab;
import org.consort.spi.protocol.EngineContext;
import org.consort.spi.transport.Channel;

/** Sends frames. Only the group's thread may use the transport, so frames from other threads are queued here. */
final class Outbox {

    static final byte[] NO_BYTES = {};

    record Envelope(MemberId to, FrameKind kind, long number, byte[] bytes) {}

    /**
     * The frames that other threads have posted. Each pending Ratis call has at most one frame here, so the queue is
     * bounded by the number of calls.
     */
    private final Queue<Envelope> queue = new ConcurrentLinkedQueue<>();

    private final EngineContext context;
    private final long timeline;

    Outbox(EngineContext context, long timeline) {
        this.context = context;
        this.timeline = timeline;
    }

    /** Queues a frame. May be called on any thread. */
    void post(Envelope envelope) {
        queue.add(envelope);
        context.wakeUp();
    }

    /** Drops a frame if it is still queued. May be called on any thread. */
    void cancel(Envelope envelope) {
        queue.remove(envelope);
    }

    /**
     * Sends the queued frames, in order for each receiver. A frame stays queued if its link is full, and is passed to
     * {@code undeliverable} if there is no link.
     */
    void flush(Consumer<Envelope> undeliverable) {
        Set<MemberId> busy = new HashSet<>();
        for (Iterator<Envelope> each = queue.iterator(); each.hasNext(); ) {
            Envelope envelope = each.next();
            Channel.Offer offer = busy.contains(envelope.to()) ? Channel.Offer.BUSY : send(envelope);
            if (offer == Channel.Offer.BUSY) {
                busy.add(envelope.to());
                continue;
            }
            each.remove();
            if (offer != Channel.Offer.ACCEPTED) {
                undeliverable.accept(envelope);
            }
        }
    }

    /** Sends a frame immediately, bypassing the queue. */
    Channel.Offer send(Envelope envelope) {
        int length = envelope.bytes().length;
        Frame frame = context.newFrame()
                .putByte(envelope.kind().ordinal())
                .putLong(timeline)
                .putLong(envelope.number())
                .putInt(length);
        if (length > 0) {
            frame.putRange(Slab.of(ByteBuffer.wrap(envelope.bytes())), 0, length);
        }
        return context.send(envelope.to(), frame);
    }
}
