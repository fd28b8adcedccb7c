package org.consort.control.machine;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.consort.MemberId;
import org.consort.control.Handler;
import org.consort.control.Result;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/** A target's answer to a change, as a tally contains it: the result, its digest, or the reason why there is none. */
final class TargetAnswer {

    private static final int RESULT = 0;
    private static final int DIGEST = 1;
    private static final int FAILURE = 2;

    private TargetAnswer() {}

    static ByteBuffer succeeded(ByteBuffer result) {
        boolean whole = result.remaining() <= Result.VALUE_LIMIT;
        ByteBuffer value = whole ? result : ByteBuffer.wrap(HashChain.sha256(result));
        return new ByteWriter(value.remaining() + 1)
                .putByte(whole ? RESULT : DIGEST)
                .putRaw(value)
                .buffer();
    }

    static ByteBuffer failed(String reason) {
        byte[] text = reason.getBytes(StandardCharsets.UTF_8);
        ByteBuffer kept = ByteBuffer.wrap(text, 0, Math.min(text.length, Result.VALUE_LIMIT));
        return new ByteWriter(kept.remaining() + 1)
                .putByte(FAILURE)
                .putRaw(kept)
                .buffer();
    }

    /**
     * Decodes a member's answer. Never throws: a malformed answer becomes a failed result, which is the same at every
     * member.
     */
    static Result read(MemberId member, ByteBuffer answer) {
        if (!answer.hasRemaining() || answer.remaining() > Result.VALUE_LIMIT + 1) {
            return failure(member, "the answer was malformed");
        }
        ByteReader in = ByteReader.of(answer);
        int kind = in.getByte();
        ByteBuffer value = copy(in.getRestView());
        return switch (kind) {
            case RESULT, DIGEST -> new Result(member, Result.Kind.SUCCEEDED, value, "");
            case FAILURE -> failure(member, StandardCharsets.UTF_8.decode(value).toString());
            default -> failure(member, "the answer was malformed");
        };
    }

    static ByteBuffer copy(ByteBuffer bytes) {
        return ByteBuffer.allocate(bytes.remaining()).put(bytes.duplicate()).flip();
    }

    private static Result failure(MemberId member, String reason) {
        return new Result(member, Result.Kind.FAILED, Handler.EMPTY, reason);
    }
}
