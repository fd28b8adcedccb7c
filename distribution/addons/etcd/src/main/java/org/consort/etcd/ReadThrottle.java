package org.consort.etcd;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.util.AttributeKey;
import io.netty.util.concurrent.EventExecutor;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Delays the processing of input until the event loop has run its queued tasks. The loop reads from all connections
 * before it runs any task, but only tasks free the memory of closed streams and connections. The {@link BufferLimit} no
 * longer counts that memory, so it could fill the heap during a single read pass. One instance serves all connections
 * of a loop. Runs on the event loop.
 */
@ChannelHandler.Sharable
final class ReadThrottle extends ChannelInboundHandlerAdapter {

    static final int UNFREED_LIMIT_BYTES = 4 << 20;

    private static final AttributeKey<Boolean> DISCARDS = AttributeKey.valueOf(ReadThrottle.class, "discards");

    private record Input(ChannelHandlerContext context, ByteBuf bytes) {}

    /** The delayed input. These buffers count towards the buffer limit. */
    private final Deque<Input> waiting = new ArrayDeque<>();

    private long unfreedBytes;
    private boolean isScheduled;

    /**
     * Records memory that is no longer counted by the buffer limit, but that will be freed only when the queued tasks
     * run.
     */
    void addUnfreed(long bytes) {
        unfreedBytes += bytes;
    }

    /** Discards the delayed input, and all future input, of a connection that is about to be closed. */
    void discard(Channel channel) {
        channel.attr(DISCARDS).set(true);
        waiting.removeIf(input -> {
            boolean matches = input.context().channel() == channel;
            if (matches) {
                input.bytes().release();
            }
            return matches;
        });
    }

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        ByteBuf bytes = (ByteBuf) message;
        if (context.channel().hasAttr(DISCARDS)) {
            bytes.release();
        } else if (waiting.isEmpty() && unfreedBytes < UNFREED_LIMIT_BYTES) {
            context.fireChannelRead(bytes);
        } else {
            waiting.add(new Input(context, bytes));
            // Stop reading from this connection for now, because its input has to wait in the queue.
            context.channel().config().setAutoRead(false);
            schedule(context.executor());
        }
    }

    @Override
    public void channelReadComplete(ChannelHandlerContext context) {
        context.channel().config().setAutoRead(true);
        context.fireChannelReadComplete();
    }

    private void schedule(EventExecutor loop) {
        if (!isScheduled) {
            loop.execute(() -> resume(loop));
            isScheduled = true;
        }
    }

    private void resume(EventExecutor loop) {
        isScheduled = false;
        unfreedBytes = 0;
        while (!waiting.isEmpty() && unfreedBytes < UNFREED_LIMIT_BYTES) {
            Input input = waiting.remove();
            if (input.context().channel().isOpen()) {
                input.context().fireChannelRead(input.bytes());
                input.context().fireChannelReadComplete();
            } else {
                input.bytes().release();
            }
        }
        if (!waiting.isEmpty()) {
            schedule(loop);
        }
    }
}
