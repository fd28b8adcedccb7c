package org.consort.equilibrium.machine;

import java.nio.ByteBuffer;
import org.consort.Outcome;
import org.consort.equilibrium.AgreementError;
import org.consort.equilibrium.AgreementKind;
import org.consort.models.Responses;
import org.consort.spi.ByteWriter;

/** The responses of this model, and the outcomes that users get for them; see {@link Responses}. */
final class ResponseCodec {

    private static final int EVIDENCE = Responses.FIRST_OWN_KIND;
    private static final AgreementError[] ERRORS = AgreementError.values();

    private ResponseCodec() {}

    static ByteBuffer heldValue(HeldValue held) {
        ByteWriter out = new ByteWriter().putByte(EVIDENCE);
        held.write(out);
        return out.buffer();
    }

    /** The outcome with the number in the response. */
    static Outcome<Long> number(Outcome<ByteBuffer> outcome) {
        return Responses.outcome(outcome, ERRORS, (receipt, in) -> in.getLong());
    }

    /** The outcome with the index of the entry. */
    static Outcome<Long> index(Outcome<ByteBuffer> outcome) {
        return Responses.outcome(outcome, ERRORS, (receipt, in) -> receipt.index());
    }

    /** The outcome with the value of an agreement of this kind. */
    @SuppressWarnings("unchecked")
    static <T> Outcome<T> value(Outcome<ByteBuffer> outcome, AgreementKind<T> kind) {
        return Responses.outcome(
                outcome, ERRORS, (receipt, in) -> (T) HeldValue.read(kind, in).value(kind));
    }
}
