package com.example.unix;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import org.consort.links.nio.DialledSocket;
import org.consort.links.nio.SocketOutboundLink;
import org.consort.spi.Frame;
import org.consort.spi.transport.Channel.Offer;

/** Sends frames. It copies them into a queue, so it holds no slabs. */
final class UnixOutboundLink extends SocketOutboundLink {

    private static final int QUEUE_LIMIT_BYTES = 2 << 20;

    private final UnixChannel channel;
    private ByteBuffer queue = ByteBuffer.allocate(0);
    private boolean leaving;
    private boolean busy;

    UnixOutboundLink(DialledSocket dialled, UnixChannel channel, Owner owner) {
        super(dialled, owner);
        this.channel = channel;
        connection.whenClosed(channel.counters().linksOut::decrement);
        channel.counters().linksOut.increment();
    }

    @Override
    public Offer offer(Frame frame) {
        if (!isWritable()) {
            return connection.isOpen() ? Offer.BUSY : Offer.UNREACHABLE;
        }
        frame.writeTo(room(Integer.BYTES + frame.length()).putInt(frame.length()));
        busy = queue.position() >= QUEUE_LIMIT_BYTES;
        channel.counters().sent(frame.length());
        return Offer.ACCEPTED;
    }

    private ByteBuffer room(int bytes) {
        if (queue.remaining() < bytes) {
            queue = ByteBuffer.allocate(2 * queue.position() + bytes).put(queue.flip());
        }
        return queue.order(ByteOrder.LITTLE_ENDIAN);
    }

    @Override
    public boolean isWritable() {
        return connection.isOpen() && !busy;
    }

    @Override
    public void flush() {
        connection.write(queue.flip());
        queue.compact();
        if (busy && queue.position() < QUEUE_LIMIT_BYTES / 2) {
            busy = false;
            // The owner must never be called back from within a method of the link.
            channel.loop().execute(owner::writable);
        }
    }

    @Override
    public void onWritable() {
        flush();
    }

    @Override
    public void onData(ByteBuffer in) {
        while (in.hasRemaining() && connection.isOpen()) {
            byte control = in.get();
            if (control == UnixInboundLink.PROGRESS) {
                owner.progressed(this);
            } else {
                end("the peer closed the link", control == UnixInboundLink.GOODBYE);
            }
        }
    }

    @Override
    public void disconnected(String why, boolean refused) {
        end(why, false);
    }

    @Override
    public void breakLink(String why) {
        end(why, false);
    }

    private void end(String why, boolean isGoodbye) {
        connection.close();
        if (!leaving) {
            channel.loop().execute(() -> owner.onBroken(this, why, isGoodbye));
        }
    }

    @Override
    public void sendGoodbye(Runnable whenGone) {
        leaving = true;
        connection.whenClosed(whenGone);
        room(Integer.BYTES).putInt(UnixInboundLink.GOODBYE);
        flush();
    }
}
