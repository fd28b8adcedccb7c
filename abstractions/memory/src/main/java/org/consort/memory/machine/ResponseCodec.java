package org.consort.memory.machine;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.BiFunction;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.Reply;
import org.consort.memory.BarrierResult;
import org.consort.memory.MemoryError;

/**
 * Encodes the state machine's responses to submitters, and turns them into replies for users. The first byte is the kind of
 * response; an empty response means done.
 */
final class ResponseCodec {

    private static final int REFUSED = 0;
    private static final int NUMBER = 1;
    private static final int WAITING = 2;
    private static final ByteBuffer WAITS =
            ByteBuffer.wrap(new byte[] {WAITING}).asReadOnlyBuffer();
    private static final MemoryError[] REASONS = MemoryError.values();

    private ResponseCodec() {}

    static ByteBuffer refused(MemoryError reason, String detail) {
        byte[] text = detail.getBytes(StandardCharsets.UTF_8);
        return new RequestWriter(2 + text.length)
                .u8(REFUSED)
                .u8(reason.ordinal())
                .raw(text)
                .done();
    }

    static ByteBuffer number(long value) {
        return new RequestWriter(1 + Long.BYTES).u8(NUMBER).i64(value).done();
    }

    static ByteBuffer waiting() {
        return WAITS.duplicate();
    }

    static boolean isWaiting(Outcome outcome) {
        return outcome instanceof Outcome.Acknowledged done && done.result().equals(WAITS);
    }

    /** The reply with the index of the entry. */
    static Reply<Long> index(Outcome outcome) {
        return reply(outcome, (receipt, in) -> receipt.index());
    }

    /** The reply with the number in the response, or 0. */
    static Reply<Long> number(Outcome outcome) {
        return reply(outcome, (receipt, in) -> in.hasMore() ? in.i64() : 0L);
    }

    /** The reply to the party that arrived last at a barrier. */
    static Reply<BarrierResult> passage(Outcome outcome) {
        return reply(outcome, (receipt, in) -> new BarrierResult(receipt.index(), (int) in.i64()));
    }

    /** The reply for any outcome except an acknowledgement. */
    static <T> Reply<T> missed(Outcome outcome) {
        return reply(outcome, (receipt, in) -> {
            throw new IllegalStateException("acknowledged");
        });
    }

    private static <T> Reply<T> reply(Outcome outcome, BiFunction<Receipt, RequestReader, T> value) {
        if (outcome instanceof Outcome.Rejected r) {
            return new Reply.Rejected<>(r);
        }
        if (outcome instanceof Outcome.Unknown u) {
            return new Reply.Unknown<>(u.detail());
        }
        Outcome.Acknowledged done = (Outcome.Acknowledged) outcome;
        RequestReader in = new RequestReader(done.result());
        if (in.hasMore() && in.u8() == REFUSED) {
            return new Reply.Refused<>(REASONS[in.u8()], in.text(in.left()));
        }
        return new Reply.Done<>(done.receipt(), value.apply(done.receipt(), in));
    }
}
