package org.consort.memory.machine;

import java.nio.ByteBuffer;
import org.consort.Outcome;
import org.consort.memory.BarrierResult;
import org.consort.memory.MemoryError;
import org.consort.models.Responses;

/** The responses of this model, and the outcomes that users get for them; see {@link Responses}. */
final class ResponseCodec {

    private static final MemoryError[] ERRORS = MemoryError.values();

    private ResponseCodec() {}

    /** The outcome with the index of the entry. */
    static Outcome<Long> index(Outcome<ByteBuffer> outcome) {
        return Responses.outcome(outcome, ERRORS, (receipt, in) -> receipt.index());
    }

    /** The outcome with the number in the response, or 0. */
    static Outcome<Long> number(Outcome<ByteBuffer> outcome) {
        return Responses.outcome(outcome, ERRORS, (receipt, in) -> in.hasRemaining() ? in.getLong() : 0L);
    }

    /** The outcome for the party that arrived last at a barrier. */
    static Outcome<BarrierResult> passage(Outcome<ByteBuffer> outcome) {
        return Responses.outcome(
                outcome, ERRORS, (receipt, in) -> new BarrierResult(receipt.index(), (int) in.getLong()));
    }
}
