package org.consort.testkit.sim;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.consort.Delivery;
import org.consort.MemberId;
import org.consort.testkit.check.SubmissionTag;

/** Creates payloads that identify their submission and reveal any corruption. */
public final class Payloads {

    private static final int FIXED = Byte.BYTES + Long.BYTES + Byte.BYTES + Long.BYTES;

    /** The period of the padding in bytes. Each padding byte is 7 more than the previous byte, modulo 256. */
    private static final int PERIOD = 256;

    /** The multiplicative inverse of 7, modulo the period. */
    private static final int INVERSE = 183;

    /**
     * The size of the pieces in which padding is copied and compared, a multiple of the period. Processing it byte by
     * byte took a tenth of a simulation's running time.
     */
    private static final int PIECE = 16 * PERIOD;

    private static final byte[] PADDING = new byte[PERIOD + PIECE];

    static {
        for (int i = 0; i < PADDING.length; i++) {
            PADDING[i] = (byte) (i * 7);
        }
    }

    private Payloads() {}

    /** Encodes a submission, with this many bytes of padding. */
    public static ByteBuffer of(SubmissionTag tag, int filling) {
        byte[] name = tag.origin().name().getBytes(StandardCharsets.US_ASCII);
        ByteBuffer bytes = ByteBuffer.allocate(FIXED + name.length + filling);
        bytes.put((byte) name.length)
                .put(name)
                .putLong(tag.origin().incarnation())
                .put((byte) tag.level().ordinal())
                .putLong(tag.number());
        while (bytes.hasRemaining()) {
            bytes.put(padding(tag, bytes.remaining()));
        }
        return bytes.flip();
    }

    /** Decodes a submission; empty if the bytes are corrupted. */
    public static Optional<SubmissionTag> read(ByteBuffer payload) {
        ByteBuffer bytes = payload.duplicate().order(java.nio.ByteOrder.BIG_ENDIAN);
        int length = bytes.hasRemaining() ? bytes.get() : -1;
        if (length < 1 || bytes.remaining() < length + FIXED - 1) {
            return Optional.empty();
        }
        byte[] name = new byte[length];
        bytes.get(name);
        MemberId origin = new MemberId(new String(name, StandardCharsets.US_ASCII), bytes.getLong());
        int level = bytes.get();
        if (level < 0 || level >= Delivery.values().length) {
            return Optional.empty();
        }
        SubmissionTag tag = new SubmissionTag(origin, Delivery.values()[level], bytes.getLong());
        for (int at = bytes.position(); at < bytes.limit(); at += PIECE) {
            ByteBuffer expected = padding(tag, bytes.limit() - at);
            if (!expected.equals(bytes.slice(at, expected.remaining()))) {
                return Optional.empty();
            }
        }
        return Optional.of(tag);
    }

    /** Returns a new digest that combines the digest of a state with one more item. */
    public static long mix(long state, long item) {
        long z = state * 0x9E3779B97F4A7C15L + item + 0x632BE59BD9B4E019L;
        z = (z ^ z >>> 30) * 0xBF58476D1CE4E5B9L;
        return z ^ z >>> 27;
    }

    /** A digest of a submission that is the same in every run. */
    public static long digest(SubmissionTag tag) {
        long digest = mix(tag.origin().name().hashCode(), tag.origin().incarnation());
        return mix(mix(digest, tag.level().ordinal()), tag.number());
    }

    /** Returns one piece of padding, truncated to {@code maxBytes}. Its first byte depends on the submission. */
    private static ByteBuffer padding(SubmissionTag tag, int maxBytes) {
        long first = tag.number() * 31 + tag.origin().incarnation();
        return ByteBuffer.wrap(PADDING, Math.floorMod(first * INVERSE, PERIOD), Math.min(maxBytes, PIECE));
    }
}
