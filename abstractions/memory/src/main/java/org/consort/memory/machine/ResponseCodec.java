package org.consort.memory.machine;

import java.util.function.BiFunction;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.Reply;
import org.consort.memory.BarrierResult;
import org.consort.memory.MemoryError;
import org.consort.models.Responses;
import org.consort.spi.ByteReader;

/**
 * Encodes the state machine's responses to submitters, and turns them into replies for users. The first byte is the kind of
 * response; an empty response means done.
 */
final class ResponseCodec {

    private static final MemoryError[] REASONS = MemoryError.values();

    private ResponseCodec() {}

    static boolean isWaiting(Outcome outcome) {
        return outcome instanceof Outcome.Acknowledged done && Responses.isWaiting(done.result());
    }

    /** The reply with the index of the entry. */
    static Reply<Long> index(Outcome outcome) {
        return reply(outcome, (receipt, in) -> receipt.index());
    }

    /** The reply with the number in the response, or 0. */
    static Reply<Long> number(Outcome outcome) {
        return reply(outcome, (receipt, in) -> in.hasRemaining() ? in.getLong() : 0L);
    }

    /** The reply to the party that arrived last at a barrier. */
    static Reply<BarrierResult> passage(Outcome outcome) {
        return reply(outcome, (receipt, in) -> new BarrierResult(receipt.index(), (int) in.getLong()));
    }

    /** The reply for any outcome except an acknowledgement. */
    static <T> Reply<T> missed(Outcome outcome) {
        return reply(outcome, (receipt, in) -> {
            throw new IllegalStateException("acknowledged");
        });
    }

    private static <T> Reply<T> reply(Outcome outcome, BiFunction<Receipt, ByteReader, T> value) {
        if (outcome instanceof Outcome.Rejected r) {
            return new Reply.Rejected<>(r);
        }
        if (outcome instanceof Outcome.Unknown u) {
            return new Reply.Unknown<>(u.detail());
        }
        Outcome.Acknowledged done = (Outcome.Acknowledged) outcome;
        ByteReader in = ByteReader.of(done.result());
        if (in.hasRemaining() && in.getByte() == Responses.REFUSED) {
            return new Reply.Refused<>(REASONS[in.getByte()], in.getText());
        }
        return new Reply.Done<>(done.receipt(), value.apply(done.receipt(), in));
    }
}
