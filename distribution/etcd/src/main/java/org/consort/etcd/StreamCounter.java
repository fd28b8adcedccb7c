package org.consort.etcd;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.handler.codec.http2.Http2Connection;
import io.netty.handler.codec.http2.Http2ConnectionAdapter;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2Exception;
import io.netty.handler.codec.http2.Http2FrameListenerDecorator;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Stream;
import java.util.Map;

/**
 * Counts the open HTTP/2 streams of a connection towards the {@link BufferLimit}. The limit on calls is not enough: a stream stays on the heap after its
 * call has ended, until the client has read the response and closed its side. Event loop.
 */
final class StreamCounter extends Http2FrameListenerDecorator {

    /** The objects of a stream with an unread response, without the values of its headers. */
    static final int STREAM_BYTES = 2560;

    private final Http2Connection connection;
    private final Http2Connection.PropertyKey counted;

    private StreamCounter(Http2ConnectionHandler grpc) {
        super(grpc.decoder().frameListener());
        this.connection = grpc.connection();
        this.counted = connection.newKey();
    }

    /** Call this after gRPC has got the connection, and before it gets any bytes. */
    static void install(Channel channel) {
        Http2ConnectionHandler grpc = channel.pipeline().get(Http2ConnectionHandler.class);
        if (grpc == null) {
            // The connection has been closed, or gRPC has refused it because the server is stopping.
            var unused = channel.close();
            return;
        }
        StreamCounter counter = new StreamCounter(grpc);
        grpc.decoder().frameListener(counter);
        grpc.connection().addListener(new Http2ConnectionAdapter() {
            @Override
            public void onStreamClosed(Http2Stream stream) {
                Integer bytes = stream.removeProperty(counter.counted);
                if (bytes != null) {
                    BufferLimit.count(channel, -bytes);
                }
            }
        });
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
        if (stream != null && stream.getProperty(counted) == null) {
            // A stream keeps some of its headers, such as the token and the authority.
            int bytes = STREAM_BYTES;
            for (Map.Entry<CharSequence, CharSequence> header : headers) {
                bytes += header.getValue().length();
            }
            stream.setProperty(counted, bytes);
            BufferLimit.count(context.channel(), bytes);
        }
        super.onHeadersRead(context, streamId, headers, dependency, weight, exclusive, padding, endOfStream);
    }
}
