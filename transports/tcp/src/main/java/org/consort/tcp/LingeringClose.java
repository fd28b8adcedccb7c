package org.consort.tcp;

import io.netty.channel.ChannelDuplexHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.socket.DuplexChannel;
import io.netty.util.ReferenceCountUtil;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;

/**
 * Closes a connection in two steps, so that the last message reaches the peer. If a socket is closed while the other
 * end is still sending, the other end loses the data that it has not read yet. TLS 1.3 needs this handler, because a
 * dialling node continues to send before its certificate has been checked.
 */
final class LingeringClose extends ChannelDuplexHandler {

    private final long untilNanos;
    private boolean isClosing;

    /**
     * Creates a handler for one connection.
     *
     * @param untilNanos the deadline by which the other end must close the connection, as a value of
     *     {@link System#nanoTime}
     */
    LingeringClose(long untilNanos) {
        this.untilNanos = untilNanos;
    }

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        long leftNanos = untilNanos - System.nanoTime();
        if (isClosing || leftNanos <= 0 || !(context.channel() instanceof DuplexChannel half) || !half.isActive()) {
            context.close(promise);
            return;
        }
        isClosing = true;
        half.shutdownOutput();
        Future<?> limit = context.executor().schedule(() -> context.close(), leftNanos, TimeUnit.NANOSECONDS);
        context.channel().closeFuture().addListener(closed -> {
            limit.cancel(false);
            promise.trySuccess();
        });
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        if (isClosing) {
            ReferenceCountUtil.release(message);
        } else {
            context.fireChannelRead(message);
        }
    }
}
