package org.consort.links.handshake;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.consort.spi.transport.LinkAuthenticator;

/**
 * Frames the messages of a handshake, each of which consists of a magic number, a version, a length and a body. Later
 * minor versions may add fields to a body; readers ignore unknown fields. Each transport has its own magic numbers and
 * version.
 *
 * @param requestMagic the magic number that begins each message of the dialling node
 * @param responseMagic the magic number that begins each message of the dialled node; it differs from the request's, so
 *     that a socket that is connected to itself is detected
 */
public record HandshakeFraming(int requestMagic, int responseMagic, int major, int minor) {

    /**
     * The size of the header, which contains the magic number, the major and minor version, and the length of the body.
     * The header is the same in every version.
     */
    public static final int HEADER_BYTES = 8;
    /** The maximum length of the body of a handshake request. */
    public static final int REQUEST_LIMIT_BYTES = 1024;
    /** The longest body of a challenge, a proof or a response. */
    public static final int PROOF_LIMIT_BYTES = REQUEST_LIMIT_BYTES + LinkAuthenticator.TOKEN_LIMIT;

    /**
     * One decoded message.
     *
     * @param type the first byte of the body; see {@link MessageType}
     * @param body valid as long as the received bytes; must not be read if the message has another major version
     */
    public record Message(int major, int minor, int type, ByteReader body) {
        String version() {
            return major + "." + minor;
        }
    }

    String version() {
        return major + "." + minor;
    }

    /** Adds the header to the body of a message that the connecting node sends. */
    public byte[] request(byte[] body) {
        return frame(requestMagic, body);
    }

    /** Adds the header to the body of a message that the accepting node sends. */
    public byte[] response(byte[] body) {
        return frame(responseMagic, body);
    }

    private byte[] frame(int magic, byte[] body) {
        if (body.length > 0xffff) {
            throw new IllegalStateException("a handshake of " + body.length + " bytes");
        }
        return new ByteWriter(HEADER_BYTES + body.length)
                .putInt(magic)
                .putByte(major)
                .putByte(minor)
                .putShort(body.length)
                .putRaw(body)
                .toBytes();
    }

    /** A body that consists of a {@link MessageType} and a token. */
    public static byte[] body(int type, byte[] token) {
        return new ByteWriter(1 + token.length).putByte(type).putRaw(token).toBytes();
    }

    /**
     * Reads the dialling node's next message from the buffer. Returns empty, and consumes nothing, while the message is
     * incomplete.
     *
     * @param limitBytes the maximum size of the body
     * @throws MalformedException as soon as the bytes show that the message is invalid
     */
    public Optional<Message> nextRequest(ByteBuffer in, int limitBytes) {
        return next(requestMagic, in, limitBytes);
    }

    /** Like {@link #nextRequest}, for a message of the dialled node. */
    public Optional<Message> nextResponse(ByteBuffer in) {
        return next(responseMagic, in, PROOF_LIMIT_BYTES);
    }

    /**
     * Returns the type of the message that begins at the buffer's position, without consuming it. The type is available
     * before the message is complete.
     */
    static int peekType(ByteBuffer in) {
        return in.remaining() > HEADER_BYTES ? in.get(in.position() + HEADER_BYTES) & 0xff : MessageType.NONE;
    }

    private static Optional<Message> next(int magic, ByteBuffer in, int limitBytes) {
        ByteReader header = ByteReader.of(in);
        for (int i = 0; i < Integer.BYTES && header.hasRemaining(); i++) {
            header.check(header.getByte() == ((magic >>> 8 * i) & 0xff), "not a connection of this Consort transport");
        }
        if (in.remaining() < HEADER_BYTES) {
            return Optional.empty();
        }
        int major = header.getByte();
        int minor = header.getByte();
        int length = header.getShort();
        if (length > limitBytes) {
            throw new MalformedException("a body of " + length + " bytes; at most " + limitBytes);
        }
        if (header.remaining() < length) {
            return Optional.empty();
        }
        int type = length == 0 ? MessageType.NONE : peekType(in);
        ByteReader body = ByteReader.of(header.getRawView(length));
        in.position(header.position());
        return Optional.of(new Message(major, minor, type, body));
    }
}
