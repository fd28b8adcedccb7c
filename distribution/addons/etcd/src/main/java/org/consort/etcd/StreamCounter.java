package org.consort.etcd;

import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Counts the memory of open HTTP/2 streams towards the {@link BufferLimit}. The limit on calls is not enough: a stream
 * stays on the heap after its call has ended, until the client has read the response and closed its side of the stream.
 * Runs on the event loop.
 */
final class StreamCounter {

    /** The estimated memory of a stream that has an unread response, excluding the values of its headers. */
    static final int STREAM_BYTES = 2560;

    /** The estimated memory of the objects in which gRPC keeps one DATA frame. */
    private static final int FRAME_BYTES = 96;

    /**
     * gRPC copies frames below this size into its own arrays. Larger frames stay in the connection's buffers, which are
     * already counted.
     */
    private static final int SMALL_FRAME_BYTES = 1024;

    private static final int MESSAGE_PREFIX_BYTES = 5;

    private @Nullable Usage starting;

    /**
     * Starts counting the streams of a connection. Must be called after the connection is handed to gRPC, and before
     * gRPC receives any bytes from it.
     */
    void add(Channel channel) {
        Http2ConnectionHandler grpc = channel.pipeline().get(Http2ConnectionHandler.class);
        if (grpc == null) {
            // The connection has been closed, or gRPC has rejected it because the server is stopping.
            channel.close();
            return;
        }
        Http2Connection.PropertyKey key = grpc.connection().newKey();
        grpc.decoder().frameListener(new Listener(grpc, key));
        grpc.connection().addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
                Usage usage = stream.removeProperty(key);
                if (usage != null) {
                    usage.close();
                }
            }
        });
    }

    /**
     * Returns the stream of the call that gRPC is currently starting. This works because, with a direct executor, gRPC
     * starts a call while it reads the stream's headers.
     */
    Usage starting() {
        return Objects.requireNonNull(starting, "gRPC is not reading headers");
    }

    /** Tracks the memory of one stream. */
    static final class Usage {

        private final Channel channel;
        private final ChannelHandlerContext context;
        private final int id;
        private final int streamBytes;

        /** Bytes that the client has sent and that are not yet delivered to the call. */
        private long undeliveredBytes;

        /** The memory of the frames that contain the undelivered bytes. */
        private long frameBytes;

        private Usage(ChannelHandlerContext context, int id, Http2Headers headers) {
            int bytes = STREAM_BYTES;
            for (Map.Entry<CharSequence, CharSequence> header : headers) {
                // A stream keeps some of its headers as strings, such as the token and the authority.
                bytes += Character.BYTES * header.getValue().length();
            }
            this.channel = context.channel();
            this.context = context;
            this.id = id;
            this.streamBytes = bytes;
            BufferLimit.count(channel, bytes);
        }

        Channel channel() {
            return channel;
        }

        /**
         * Writes part of a message directly to the HTTP/2 stream, bypassing gRPC, which can send only whole messages.
         * HTTP/2's flow control still applies.
         */
        ChannelFuture write(ByteBuf data) {
            ChannelFuture written = ((Http2ConnectionHandler) context.handler())
                    .encoder()
                    .writeData(context, id, data, 0, false, context.newPromise());
            channel.flush();
            return written;
        }

        /**
         * Records that a message was delivered to the call, and releases that message's share of the frames' memory.
         */
        void delivered(int messageBytes) {
            long left = undeliveredBytes - MESSAGE_PREFIX_BYTES - messageBytes;
            setFrameBytes(left > 0 ? frameBytes * left / undeliveredBytes : 0);
            undeliveredBytes = left;
        }

        private void received(int bytes) {
            undeliveredBytes += bytes;
            setFrameBytes(frameBytes + FRAME_BYTES + (bytes < SMALL_FRAME_BYTES ? bytes : 0));
        }

        private void close() {
            setFrameBytes(0);
            BufferLimit.count(channel, -streamBytes);
        }

        private void setFrameBytes(long bytes) {
            BufferLimit.count(channel, bytes - frameBytes);
            frameBytes = bytes;
        }
    }

    private final class Listener extends Http2FrameListenerDecorator {

        private final Http2Connection connection;
        private final Http2Connection.PropertyKey key;

        Listener(Http2ConnectionHandler grpc, Http2Connection.PropertyKey key) {
            super(grpc.decoder().frameListener());
            this.connection = grpc.connection();
            this.key = key;
        }

        @Override
        public void onHeadersRead(
                ChannelHandlerContext context,
                int streamId,
                Http2Headers headers,
                int dependency,
                short weight,
                boolean exclusive,
                int padding,
                boolean endOfStream)
                throws Http2Exception {
            Http2Stream stream = connection.stream(streamId);
            if (stream.getProperty(key) == null) {
                stream.setProperty(key, new Usage(context, streamId, headers));
            }
            starting = stream.getProperty(key);
            try {
                super.onHeadersRead(context, streamId, headers, dependency, weight, exclusive, padding, endOfStream);
            } finally {
                starting = null;
            }
        }

        @Override
        public int onDataRead(
                ChannelHandlerContext context, int streamId, ByteBuf data, int padding, boolean endOfStream)
                throws Http2Exception {
            Usage usage = connection.stream(streamId).getProperty(key);
            if (usage != null) {
                usage.received(data.readableBytes());
            }
            return super.onDataRead(context, streamId, data, padding, endOfStream);
        }
    }
}
