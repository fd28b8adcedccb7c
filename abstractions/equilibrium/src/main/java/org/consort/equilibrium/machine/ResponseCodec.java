package org.consort.equilibrium.machine;

import java.nio.ByteBuffer;
import java.util.function.BiFunction;
import org.consort.Outcome;
import org.consort.Receipt;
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
    static Outcome<Long> number(Outcome<ByteBuffer> outcome) {
        return reply(outcome, (receipt, in) -> in.getLong());
    }

    /** The reply with the index of the entry. */
    static Outcome<Long> index(Outcome<ByteBuffer> outcome) {
        return reply(outcome, (receipt, in) -> receipt.index());
    }

    /** The reply with the value of an agreement of this kind. */
    @SuppressWarnings("unchecked")
    static <T> Outcome<T> value(Outcome<ByteBuffer> outcome, AgreementKind<T> kind) {
        return reply(outcome, (receipt, in) -> (T) HeldValue.read(kind, in).value(kind));
    }

    private static <T> Outcome<T> reply(Outcome<ByteBuffer> outcome, BiFunction<Receipt, ByteReader, T> value) {
        if (!(outcome instanceof Outcome.Done<ByteBuffer> done)) {
            return outcome.asFailure();
        }
        ByteReader in = ByteReader.of(done.value());
        if (in.hasRemaining() && in.getByte() == Responses.REFUSED) {
            AgreementError reason = REASONS[in.getByte()];
            return new Outcome.Rejected<>(reason, in.getText());
        }
        return new Outcome.Done<>(done.receipt(), value.apply(done.receipt(), in));
    }
}
