package org.consort.equilibrium.machine;

import java.nio.ByteBuffer;
import org.consort.Outcome;
import org.consort.equilibrium.AgreementError;
import org.consort.models.Responses;

/** Decodes this model's responses into the outcomes that callers receive; see {@link Responses}. */
final class ResponseCodec {

    private static final AgreementError[] ERRORS = AgreementError.values();

    private ResponseCodec() {}

    /** Converts a response into an outcome whose value is the number in the response. */
    static Outcome<Long> number(Outcome<ByteBuffer> outcome) {
        return Responses.outcome(outcome, ERRORS, (receipt, in) -> in.getLong());
    }

    /** Converts a response into an outcome whose value is the log index of the entry. */
    static Outcome<Long> index(Outcome<ByteBuffer> outcome) {
        return Responses.outcome(outcome, ERRORS, (receipt, in) -> receipt.index());
    }
}
