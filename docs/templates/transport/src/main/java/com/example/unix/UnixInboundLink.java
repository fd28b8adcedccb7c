package com.example.unix;

import java.nio.ByteBuffer;
import org.consort.links.ProgressReporter;
import org.consort.links.nio.AcceptedSocket;
import org.consort.links.nio.SocketInboundLink;
import org.consort.spi.Slab;

/**
 * The receiving end of a link. Each frame consists of a four-byte length and the content. This end sends only single control bytes in the opposite direction.
 */
final class UnixInboundLink extends SocketInboundLink {

    /**
     * Announces an orderly close. The receiver sends it as a control byte, and the sender sends it in place of a frame length. The other end acknowledges it by closing the connection.
     */
    static final byte GOODBYE = -1;

    static final byte PROGRESS = 1;

    private final UnixChannel channel;
    private final ProgressReporter progress;
    private ByteBuffer frame = ByteBuffer.allocate(0);
    private boolean leaving;
    private long reads;

    UnixInboundLink(AcceptedSocket accepted, UnixChannel channel) {
        super(accepted);
        this.channel = channel;
        this.progress = new ProgressReporter(channel.loop(), () -> connection.send(PROGRESS));
        connection.enlargeReads(64 << 10);
        connection.whenClosed(channel.counters().linksIn::decrement);
        channel.counters().linksIn.increment();
    }

    @Override
    public void onData(ByteBuffer in) {
        reads++;
        progress.received();
        // Each frame gets memory of its own, so the handler may keep it.
        while (connection.isOpen() && in.hasRemaining() && (frame.hasRemaining() || beginFrame(in))) {
            int part = Math.min(frame.remaining(), in.remaining());
            frame.put(in.slice(in.position(), part));
            in.position(in.position() + part);
            if (!frame.hasRemaining() && !leaving) {
                channel.counters().received(frame.capacity());
                Slab slab = Slab.of(frame.duplicate().clear());
                channel.frame(from(), slab, 0, frame.capacity());
                slab.release();
            }
        }
        channel.burstEnd();
    }

    private boolean beginFrame(ByteBuffer in) {
        if (in.remaining() < Integer.BYTES) {
            return false;
        }
        int length = in.getInt();
        if (length == GOODBYE) {
            channel.goodbye(this);
            disconnected("the peer closed the link", false);
        } else if (length < 0 || length > channel.request().frameLimitBytes()) {
            disconnected("the peer sent a frame of " + length + " bytes", false);
        } else {
            frame = ByteBuffer.allocate(length);
        }
        return connection.isOpen();
    }

    @Override
    public void disconnected(String why, boolean refused) {
        connection.close();
        if (!leaving) {
            channel.onBroken(this, why);
        }
    }

    @Override
    public void sendGoodbye(Runnable whenGone) {
        leaving = true;
        connection.whenClosed(whenGone);
        connection.send(GOODBYE);
    }

    @Override
    public long reads() {
        return reads;
    }
}
