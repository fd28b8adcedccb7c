package org.consort.memory.machine;

import java.nio.ByteBuffer;
import java.util.function.BiFunction;
import org.consort.Outcome;
import org.consort.Receipt;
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

    static boolean isWaiting(Outcome<ByteBuffer> outcome) {
        return outcome instanceof Outcome.Done<ByteBuffer> done && Responses.isWaiting(done.value());
    }

    /** The reply with the index of the entry. */
    static Outcome<Long> index(Outcome<ByteBuffer> outcome) {
        return reply(outcome, (receipt, in) -> receipt.index());
    }

    /** The reply with the number in the response, or 0. */
    static Outcome<Long> number(Outcome<ByteBuffer> outcome) {
        return reply(outcome, (receipt, in) -> in.hasRemaining() ? in.getLong() : 0L);
    }

    /** The reply to the party that arrived last at a barrier. */
    static Outcome<BarrierResult> passage(Outcome<ByteBuffer> outcome) {
        return reply(outcome, (receipt, in) -> new BarrierResult(receipt.index(), (int) in.getLong()));
    }

    private static <T> Outcome<T> reply(Outcome<ByteBuffer> outcome, BiFunction<Receipt, ByteReader, T> value) {
        if (!(outcome instanceof Outcome.Done<ByteBuffer> done)) {
            return outcome.asFailure();
        }
        ByteReader in = ByteReader.of(done.value());
        if (in.hasRemaining() && in.getByte() == Responses.REFUSED) {
            return new Outcome.Rejected<>(REASONS[in.getByte()], in.getText());
        }
        return new Outcome.Done<>(done.receipt(), value.apply(done.receipt(), in));
    }
}
