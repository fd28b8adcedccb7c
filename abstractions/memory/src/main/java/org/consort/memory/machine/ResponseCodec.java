package org.consort.memory.machine;

import java.nio.ByteBuffer;
import org.consort.Outcome;
import org.consort.memory.BarrierResult;
import org.consort.memory.MemoryError;
import org.consort.models.Responses;

/** Decodes this model's responses into the outcomes that callers receive; see {@link Responses}. */
final class ResponseCodec {

    private static final MemoryError[] ERRORS = MemoryError.values();

    private ResponseCodec() {}

    /** Converts a response into an outcome whose value is the log index of the entry. */
    static Outcome<Long> index(Outcome<ByteBuffer> outcome) {
        return Responses.outcome(outcome, ERRORS, (receipt, in) -> receipt.index());
    }

    /** Converts a response into an outcome whose value is the number in the response, or 0 if the response is empty. */
    static Outcome<Long> number(Outcome<ByteBuffer> outcome) {
        return Responses.outcome(outcome, ERRORS, (receipt, in) -> in.hasRemaining() ? in.getLong() : 0L);
    }

    /** Converts a response into the outcome for the party that arrived last at a barrier and so opened it. */
    static Outcome<BarrierResult> passage(Outcome<ByteBuffer> outcome) {
        return Responses.outcome(
                outcome, ERRORS, (receipt, in) -> new BarrierResult(receipt.index(), (int) in.getLong()));
    }
}
