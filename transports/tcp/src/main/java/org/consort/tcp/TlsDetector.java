package org.consort.tcp;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPipeline;
import java.util.concurrent.TimeUnit;

/**
 * Inspects the first byte of an accepted connection to distinguish TLS from a plain handshake, and then removes itself
 * from the pipeline. A node that uses TLS where it is not expected, or the reverse, thus gets a response that it can
 * interpret.
 */
final class TlsDetector extends ChannelInboundHandlerAdapter {

    /** The content type of a TLS handshake record, which is the first byte of a TLS connection. */
    private static final byte TLS = 22;

    private final TransportContext transportContext;
    private final long sinceNanos = System.nanoTime();

    TlsDetector(TransportContext transportContext) {
        this.transportContext = transportContext;
    }

    static boolean isTls(ByteBuf in) {
        return in.isReadable() && in.getByte(in.readerIndex()) == TLS;
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ChannelPipeline pipeline = context.pipeline();
        if (isTls((ByteBuf) message)) {
            long limitNanos = TimeUnit.MILLISECONDS.toNanos(
                    transportContext.settings().links().handshakeMillis());
            pipeline.addFirst(new LingeringClose(sinceNanos + limitNanos));
            transportContext
                    .tls()
                    .ifPresent(tls -> pipeline.addAfter(context.name(), null, tls.accepting(context.channel())));
        }
        pipeline.remove(this);
        context.fireChannelRead(message);
    }
}
