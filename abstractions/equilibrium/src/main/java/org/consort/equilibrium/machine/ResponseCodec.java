package org.consort.equilibrium.machine;

import java.nio.ByteBuffer;
import org.consort.Outcome;
import org.consort.equilibrium.AgreementError;
import org.consort.models.Responses;

/** The responses of this model, and the outcomes that users get for them; see {@link Responses}. */
final class ResponseCodec {

    private static final AgreementError[] ERRORS = AgreementError.values();

    private ResponseCodec() {}

    /** The outcome with the number in the response. */
    static Outcome<Long> number(Outcome<ByteBuffer> outcome) {
        return Responses.outcome(outcome, ERRORS, (receipt, in) -> in.getLong());
    }

    /** The outcome with the index of the entry. */
    static Outcome<Long> index(Outcome<ByteBuffer> outcome) {
        return Responses.outcome(outcome, ERRORS, (receipt, in) -> receipt.index());
    }
}
