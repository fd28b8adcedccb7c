package org.consort.links.handshake;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import org.consort.MemberId;
import org.consort.links.NetworkErrors;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;

/** Reads and writes the fields that several messages have. The readers throw {@link MalformedException}. */
final class HandshakeFields {

    private static final int TEXT_LIMIT_BYTES = 512;
    private static final int EXTENSION_LIMIT = 8;

    private HandshakeFields() {}

    /** Writes a string, and truncates it if it is too long. */
    static void putText(ByteWriter out, String text) {
        byte[] bytes = text.getBytes(StandardCharsets.UTF_8);
        int length = Math.min(bytes.length, TEXT_LIMIT_BYTES);
        out.putShort(length).putRaw(ByteBuffer.wrap(bytes, 0, length));
    }

    /** Reads a text. Characters that are not printable are replaced, since the text may be logged. */
    static String text(ByteReader in) {
        int length = in.getShort();
        if (length > TEXT_LIMIT_BYTES) {
            throw new MalformedException("a text of " + length + " bytes; at most " + TEXT_LIMIT_BYTES);
        }
        return NetworkErrors.printable(new String(in.getRaw(length), StandardCharsets.UTF_8));
    }

    /** Writes an optional member ID. An absent member is written as an empty name. */
    static void putMember(ByteWriter out, Optional<MemberId> member) {
        putText(out, member.map(MemberId::name).orElse(""));
        out.putLong(member.map(MemberId::incarnation).orElse(0L));
    }

    /** Reads a member ID. Returns an empty result if the encoded name is empty. */
    static Optional<MemberId> member(ByteReader in) {
        String name = text(in);
        long incarnation = in.getLong();
        try {
            return name.isEmpty() ? Optional.empty() : Optional.of(new MemberId(name, incarnation));
        } catch (IllegalArgumentException e) {
            throw new MalformedException("a " + e.getMessage());
        }
    }

    /** Writes the numbers that a transport adds to a message. */
    static void putExtension(ByteWriter out, List<Integer> numbers) {
        out.putList(numbers, ByteWriter::putInt);
    }

    static List<Integer> extension(ByteReader in) {
        return List.copyOf(in.getList(EXTENSION_LIMIT, ByteReader::getInt));
    }

    /**
     * Returns a copy of the rest of a body. No limit is needed, because the framing has already limited the body's
     * length.
     */
    static byte[] rest(ByteReader in) {
        return in.getRaw(in.remaining());
    }
}
