package org.consort.etcd;

import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelOutboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.util.concurrent.PromiseNotifier;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Copies the small writes of a connection into one buffer. gRPC writes a response as several buffers of a few bytes,
 * and the JDK would copy each of them into a separate direct buffer. No write is delayed beyond the next flush. Runs on
 * the event loop.
 */
final class WriteCoalescer extends ChannelOutboundHandlerAdapter {

    static final int SMALL_BYTES = 512;

    /**
     * The maximum size of the pending buffer. The channel's writability does not account for the pending bytes, so this
     * size is far below the channel's high-water mark.
     */
    static final int BUFFER_BYTES = 8 << 10;

    /**
     * The memory that is counted for each pending promise. The promises of a response keep its stream on the heap, even
     * if the client has reset the stream. A stream takes about 1.2 KiB and has at least two promises.
     */
    private static final int PROMISE_BYTES = 640;

    private final List<ChannelPromise> promises = new ArrayList<>();
    private @Nullable ByteBuf pending;

    @Override
    public void write(ChannelHandlerContext context, Object message, ChannelPromise promise) {
        if (!(message instanceof ByteBuf bytes) || bytes.readableBytes() > SMALL_BYTES || promise.isVoid()) {
            writePending(context);
            context.write(message, promise);
            return;
        }
        if (pending == null) {
            pending = context.alloc().buffer();
        }
        pending.writeBytes(bytes);
        bytes.release();
        promises.add(promise);
        if (pending.readableBytes() > BUFFER_BYTES - SMALL_BYTES) {
            writePending(context);
        }
    }

    @Override
    public void flush(ChannelHandlerContext context) {
        writePending(context);
        context.flush();
    }

    @Override
    public void close(ChannelHandlerContext context, ChannelPromise promise) {
        writePending(context);
        context.close(promise);
    }

    /**
     * Passes the pending buffer to the channel, which is closed by now and therefore fails the promises and releases
     * the buffer.
     */
    @Override
    public void handlerRemoved(ChannelHandlerContext context) {
        writePending(context);
    }

    private void writePending(ChannelHandlerContext context) {
        ByteBuf bytes = pending;
        if (bytes != null) {
            ChannelPromise[] waiting = promises.toArray(ChannelPromise[]::new);
            pending = null;
            promises.clear();
            ChannelFuture write = context.write(bytes).addListener(new PromiseNotifier<>(false, waiting));
            BufferLimit.countUntil(write, waiting.length * PROMISE_BYTES);
        }
    }
}
