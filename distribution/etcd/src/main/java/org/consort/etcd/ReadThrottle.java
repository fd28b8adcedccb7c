package org.consort.etcd;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Lets the event loop run its tasks after every few kilobytes of input. Without this, the loop reads all connections before it runs a task. A stream takes
 * a hundred times as much memory as its frames, and only tasks release it: they send responses and close connections. One instance serves all
 * connections of a loop. Event loop.
 */
@ChannelHandler.Sharable
final class ReadThrottle extends ChannelInboundHandlerAdapter {

    static final int BURST_BYTES = 16 << 10;

    private record Input(ChannelHandlerContext context, ByteBuf bytes) {}

    /** A task is scheduled while this is not empty. The buffers count towards the {@link BufferLimit}. */
    private final Deque<Input> waiting = new ArrayDeque<>();

    private int passedBytes;

    @Override
    public void channelRead(ChannelHandlerContext context, Object message) {
        Input input = new Input(context, (ByteBuf) message);
        if (!waiting.isEmpty()) {
            waiting.add(input);
        } else if (passedBytes < BURST_BYTES) {
            pass(input);
        } else {
            context.executor().execute(this::resume);
            waiting.add(input);
        }
    }

    private void resume() {
        passedBytes = 0;
        while (!waiting.isEmpty() && passedBytes < BURST_BYTES) {
            Input input = waiting.remove();
            if (input.context().channel().isOpen()) {
                pass(input);
                input.context().fireChannelReadComplete();
            } else {
                input.bytes().release();
            }
        }
        if (!waiting.isEmpty()) {
            waiting.element().context().executor().execute(this::resume);
        }
    }

    private void pass(Input input) {
        passedBytes += input.bytes().readableBytes();
        input.context().fireChannelRead(input.bytes());
    }
}
