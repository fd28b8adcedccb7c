package org.consort.equilibrium.machine;

import java.nio.ByteBuffer;
import java.util.function.BiFunction;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.Reply;
import org.consort.equilibrium.AgreementError;
import org.consort.equilibrium.AgreementKind;
import org.consort.models.Responses;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * Encodes the state machine's responses to the member that submitted an entry, and turns them into replies for users. The first byte is the kind of
 * the response. An empty response means success.
 */
final class ResponseCodec {

    private static final int EVIDENCE = Responses.FIRST_OWN_KIND;
    private static final AgreementError[] REASONS = AgreementError.values();

    private ResponseCodec() {}

    static ByteBuffer heldValue(HeldValue held) {
        ByteWriter out = new ByteWriter().putByte(EVIDENCE);
        held.write(out);
        return out.buffer();
    }

    /** The reply with the number in the response. */
    static Reply<Long> number(Outcome outcome) {
        return reply(outcome, (receipt, in) -> in.getLong());
    }

    /** The reply with the index of the entry. */
    static Reply<Long> index(Outcome outcome) {
        return reply(outcome, (receipt, in) -> receipt.index());
    }

    /** The reply with the value of an agreement of this kind. */
    @SuppressWarnings("unchecked")
    static <T> Reply<T> value(Outcome outcome, AgreementKind<T> kind) {
        return reply(outcome, (receipt, in) -> (T) HeldValue.read(kind, in).value(kind));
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
            AgreementError reason = REASONS[in.getByte()];
            return new Reply.Refused<>(reason, in.getText());
        }
        return new Reply.Done<>(done.receipt(), value.apply(done.receipt(), in));
    }
}
