package org.consort.etcd;

import static java.nio.charset.StandardCharsets.US_ASCII;

import com.google.protobuf.Message;
import io.netty.handler.codec.http2.Http2Flags;
import io.netty.handler.codec.http2.Http2FrameTypes;
import java.io.BufferedOutputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.util.List;

/** A gRPC client with one stream, which sends each byte of a request in an HTTP/2 frame of its own. */
final class FragmentingClient implements AutoCloseable {

    private final Socket socket;
    private final DataInputStream in;
    private final DataOutputStream out;

    FragmentingClient(EtcdServer server, String method) throws IOException {
        socket = new Socket("127.0.0.1", server.port());
        socket.setSoTimeout(60_000);
        in = new DataInputStream(socket.getInputStream());
        out = new DataOutputStream(new BufferedOutputStream(socket.getOutputStream()));
        out.writeBytes("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n");
        writeFrame(Http2FrameTypes.SETTINGS, 0, 0);
        writeFrame(Http2FrameTypes.SETTINGS, Http2Flags.ACK, 0);
        ByteArrayOutputStream headers = new ByteArrayOutputStream();
        for (String header : List.of(
                ":method=POST", ":scheme=http", ":path=/" + method, "content-type=application/grpc", "te=trailers")) {
            // Encode the header as a literal without indexing (RFC 7541, 6.2.2).
            headers.write(0);
            for (String part : header.split("=", 2)) {
                headers.write(part.length());
                headers.write(part.getBytes(US_ASCII));
            }
        }
        writeFrame(Http2FrameTypes.HEADERS, Http2Flags.END_HEADERS, 1, headers.toByteArray());
    }

    /** Sends a request, and waits for a DATA frame. Throws if the server closes the connection. */
    void call(Message request) throws IOException {
        byte[] body = request.toByteArray();
        ByteBuffer message = ByteBuffer.allocate(5 + body.length)
                .put((byte) 0)
                .putInt(body.length)
                .put(body);
        for (byte each : message.array()) {
            writeFrame(Http2FrameTypes.DATA, 0, 1, each);
        }
        out.flush();
        int lengthAndType;
        do {
            lengthAndType = in.readInt();
            in.skipNBytes(5L + (lengthAndType >>> 8));
        } while ((byte) lengthAndType != Http2FrameTypes.DATA);
    }

    private void writeFrame(byte type, int flags, int stream, byte... payload) throws IOException {
        out.writeInt(payload.length << 8 | type);
        out.writeByte(flags);
        out.writeInt(stream);
        out.write(payload);
    }

    @Override
    public void close() throws IOException {
        socket.close();
    }
}
