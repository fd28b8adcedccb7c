package org.consort.tcp;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.handler.ssl.SslHandler;
import java.util.Optional;
import org.consort.MemberId;
import org.consort.links.InboundLink;
import org.consort.links.NetworkErrors;
import org.consort.links.ProgressReporter;
import org.consort.spi.transport.LinkAuthenticator;

/**
 * The receiving end of an established TCP link from another member. It receives frames, and sends only single control
 * words back.
 */
final class TcpInboundLink extends ChannelInboundHandlerAdapter implements InboundLink {

    private final MemberId from;
    private final Channel channel;
    private final ReceiveBuffer buffer;
    private final int frameLimitBytes;
    private final TransportContext transportContext;
    private final Owner owner;
    private final Optional<LinkAuthenticator.Accepted> exchange;
    private final boolean overTls;
    private final ProgressReporter progress;
    private String why = "closed by the peer";
    private boolean goodbyeReceived;
    private boolean leaving;
    private boolean gone;
    private boolean refused;
    private long reads;
    private long reportedReads;

    TcpInboundLink(MemberId from, AcceptedConnection accepted, int frameLimitBytes, Owner owner) {
        this.from = from;
        this.channel = accepted.channel();
        this.buffer = accepted.buffer();
        this.transportContext = accepted.context();
        this.frameLimitBytes = frameLimitBytes;
        this.owner = owner;
        this.exchange = accepted.exchange();
        this.overTls = channel.pipeline().get(SslHandler.class) != null;
        this.progress = new ProgressReporter(new NettyLinkEventLoop(channel.eventLoop()), this::reportProgress);
        // Do not close the channel when a write fails. A progress report to a dead process fails, but the last frames
        // of that process must still be read.
        channel.config().setAutoClose(false);
        transportContext.counters().linksIn.increment();
        buffer.open(overTls);
    }

    @Override
    public Optional<LinkAuthenticator.Accepted> exchange() {
        return exchange;
    }

    @Override
    public MemberId from() {
        return from;
    }

    @Override
    public long reads() {
        return reads;
    }

    @Override
    public void releaseSlabs() {
        buffer.releaseSlabs();
    }

    @Override
    public void drop() {
        leaving = true;
        channel.close();
    }

    @Override
    public void sendGoodbye(Runnable whenGone) {
        leaving = true;
        channel.closeFuture().addListener(closed -> whenGone.run());
        channel.writeAndFlush(word(WireFormat.GOODBYE));
    }

    /** Sends a progress report, unless the socket is full. Reports must not pile up if the peer never reads them. */
    private void reportProgress() {
        if (!leaving && !goodbyeReceived && channel.isActive() && channel.isWritable()) {
            channel.writeAndFlush(word(WireFormat.PROGRESS));
        }
    }

    private static ByteBuf word(int word) {
        return Unpooled.buffer(Integer.BYTES).writeIntLE(word);
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        reads++;
        ByteBuf in = (ByteBuf) message;
        try {
            // Only decrypted data has to be copied. Without TLS, the message is the receive buffer's own memory, so the
            // data is already in place.
            while (overTls && in.isReadable() && !gone && !refused) {
                buffer.put(in);
                deliverFrames();
            }
        } finally {
            in.release();
        }
        if (!overTls) {
            deliverFrames();
        }
    }

    private void deliverFrames() {
        long bytes = buffer.available();
        int frames = 0;
        while (!gone && !refused && channel.isActive() && next()) {
            frames++;
        }
        transportContext.counters().framesIn.add(frames);
        transportContext.counters().bytesIn.add(bytes - buffer.available());
    }

    /** Delivers the next frame. Returns false if no complete frame is available. */
    private boolean next() {
        int available = buffer.available();
        if (available < WireFormat.LENGTH_BYTES) {
            buffer.expect(0);
            return false;
        }
        int length = buffer.number();
        if (length < 0 || length > frameLimitBytes) {
            return onControlWord(length);
        }
        int whole = WireFormat.LENGTH_BYTES + length;
        if (available < whole) {
            buffer.expect(whole);
            return false;
        }
        int offset = buffer.start() + WireFormat.LENGTH_BYTES;
        buffer.consume(whole);
        if (!leaving) {
            owner.frame(from, buffer.slab(), offset, length);
        }
        return true;
    }

    private boolean onControlWord(int word) {
        if (word == WireFormat.GOODBYE && !goodbyeReceived) {
            goodbyeReceived = true;
            buffer.consume(WireFormat.LENGTH_BYTES);
            owner.goodbye(this);
            why = "the peer closed the link";
            channel.writeAndFlush(word(WireFormat.GOODBYE_ACK)).addListener(ChannelFutureListener.CLOSE);
        } else if (word == WireFormat.GOODBYE_ACK && leaving) {
            channel.close();
        } else {
            why = "the peer sent a frame of " + (word < 0 ? "negative length" : word + " bytes") + "; the limit is "
                    + frameLimitBytes;
            refused = true;
            transportContext.counters().badFrames.increment();
            transportContext.clientWarnings().warn("link from " + from + " closed: " + why, channel.remoteAddress());
            channel.close();
        }
        return false;
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        // With TLS, always count a read, because an incomplete record may have been received without a call of
        // channelRead.
        reads += overTls ? 1 : 0;
        owner.burstEnd();
        if (reportedReads != reads) {
            reportedReads = reads;
            progress.received();
        }
    }

    @Override
    public void channelInactive(ChannelHandlerContext context) {
        if (gone) {
            return;
        }
        gone = true;
        transportContext.counters().linksIn.decrement();
        if (buffer.available() > 0 && !leaving && !refused && !goodbyeReceived) {
            transportContext.counters().truncatedFrames.increment();
            why += " within a frame";
        }
        buffer.close();
        if (!leaving) {
            owner.onBroken(this, why);
        }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
        why = NetworkErrors.describe(cause);
        channel.close();
    }
}
