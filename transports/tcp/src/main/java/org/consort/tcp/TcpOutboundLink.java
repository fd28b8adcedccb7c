package org.consort.tcp;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.WriteBufferWaterMark;
import java.util.Optional;
import org.consort.links.NetworkErrors;
import org.consort.links.OutboundLink;
import org.consort.links.TransportCounters;
import org.consort.spi.Frame;
import org.consort.spi.transport.Channel.Offer;
import org.consort.spi.transport.LinkAuthenticator;

/**
 * The sending end of an established TCP link to another member. It sends frames, and receives only single control
 * words.
 */
final class TcpOutboundLink extends ChannelInboundHandlerAdapter implements OutboundLink {

    /**
     * Once this much data is pending, it is flushed to the socket before the end of the burst, so that the peer can
     * start to process it.
     */
    private static final int EAGER_BYTES = 512 * 1024;

    private static final int CUT_BYTES = 64 * 1024;

    private final Channel channel;
    private final ByteBuf rest;
    private final Owner owner;
    private final Optional<LinkAuthenticator.Dialled> exchange;
    private final TransportCounters counters;
    private final SendBuffer buffer;
    private final ControlWord control = new ControlWord();
    private String why = "closed by the peer";
    private boolean leaving;
    private boolean busy;
    private boolean gone;
    private int unflushedFrames;
    private int unflushedBytes;

    /**
     * A dialled connection whose handshake the peer has accepted.
     *
     * @param rest the bytes that the peer sent after its response; borrowed until the link starts
     * @param exchange the exchange that authenticated the peer
     */
    record Connection(Channel channel, ByteBuf rest, Optional<LinkAuthenticator.Dialled> exchange) {}

    /** Creates a link that is not started. */
    TcpOutboundLink(Connection met, TransportContext context, Owner owner) {
        this.channel = met.channel();
        this.rest = met.rest();
        this.exchange = met.exchange();
        this.owner = owner;
        this.counters = context.counters();
        this.buffer = new SendBuffer(context.memory(), this::write);
        counters.linksOut.increment();
        int limit = context.settings().queueLimitBytes();
        channel.config().setWriteBufferWaterMark(new WriteBufferWaterMark(limit / 2, limit));
    }

    @Override
    public Optional<LinkAuthenticator.Dialled> exchange() {
        return exchange;
    }

    @Override
    public void begin() {
        channel.pipeline().addLast(this);
        owner.established(this);
        read(rest);
    }

    @Override
    public Offer offer(Frame frame) {
        if (leaving || !channel.isActive()) {
            return Offer.UNREACHABLE;
        }
        if (!channel.isWritable()) {
            busy = true;
            counters.busyOffers.increment();
            return Offer.BUSY;
        }
        try {
            buffer.put(frame.length());
            buffer.put(frame);
        } catch (OutOfMemoryError e) {
            // A part of the frame may already be in the stream, so no further frame can be sent on this link.
            breakLink("no memory for outgoing data: " + e.getMessage());
            return Offer.UNREACHABLE;
        }
        if (buffer.waiting() >= CUT_BYTES) {
            buffer.cut();
        }
        unflushedFrames++;
        unflushedBytes += WireFormat.LENGTH_BYTES + frame.length();
        if (unflushedBytes >= EAGER_BYTES) {
            flush();
        }
        return Offer.ACCEPTED;
    }

    @Override
    public boolean isWritable() {
        return !leaving && channel.isWritable() && channel.isActive();
    }

    @Override
    public void flush() {
        if (gone) {
            return;
        }
        counters.framesOut.add(unflushedFrames);
        counters.bytesOut.add(unflushedBytes);
        unflushedFrames = 0;
        unflushedBytes = 0;
        buffer.cut();
        channel.flush();
        buffer.rewind();
    }

    @Override
    public void whenDrained(Runnable done) {
        flush();
        channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(written -> done.run());
    }

    @Override
    public void drop() {
        leaving = true;
        channel.close();
    }

    @Override
    public void breakLink(String reason) {
        why = reason;
        channel.close();
    }

    @Override
    public void abort(String reason) {
        why = reason;
        if (channel.isActive()) {
            channel.config().setOption(ChannelOption.SO_LINGER, 0);
            // Close at the first context to bypass the TLS handler, which would wait until its close_notify has been
            // sent.
            channel.pipeline().firstContext().close();
        }
    }

    @Override
    public void sendGoodbye(Runnable whenGone) {
        leaving = true;
        channel.closeFuture().addListener(closed -> whenGone.run());
        if (!gone) {
            buffer.put(WireFormat.GOODBYE);
            flush();
        }
    }

    private void write(ByteBuf bytes) {
        channel.write(bytes, channel.voidPromise());
    }

    private void read(ByteBuf in) {
        while (in.isReadable() && !gone) {
            if (control.add(in.readByte())) {
                onControlWord(control.take());
            }
        }
    }

    private void onControlWord(int word) {
        if (word == WireFormat.PROGRESS) {
            owner.progressed(this);
        } else if (word == WireFormat.GOODBYE) {
            boolean wasLeaving = leaving;
            leaving = true;
            buffer.put(WireFormat.GOODBYE_ACK);
            flush();
            channel.writeAndFlush(Unpooled.EMPTY_BUFFER).addListener(ChannelFutureListener.CLOSE);
            if (!wasLeaving) {
                owner.onBroken(this, "the peer closed the link", true);
            }
        } else if (word == WireFormat.GOODBYE_ACK && leaving) {
            channel.close();
        } else {
            breakLink("the peer sent an unknown control word " + Integer.toHexString(word));
        }
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf in = (ByteBuf) message;
        try {
            read(in);
        } finally {
            in.release();
        }
    }

    @Override
    public void channelWritabilityChanged(ChannelHandlerContext context) {
        if (busy && channel.isWritable()) {
            busy = false;
            // Notify the owner later, because this method may be called from within offer().
            channel.eventLoop().execute(() -> {
                if (!gone && !leaving) {
                    owner.writable();
                }
            });
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (gone) {
            return;
        }
        gone = true;
        counters.linksOut.decrement();
        buffer.free();
        if (!leaving) {
            owner.onBroken(this, why, false);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        breakLink(NetworkErrors.describe(cause));
    }
}
