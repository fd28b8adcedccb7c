package org.consort.equilibrium.machine;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.function.BiFunction;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.Reply;
import org.consort.equilibrium.AgreementError;
import org.consort.equilibrium.AgreementKind;

/**
 * Encodes the state machine's responses to the member that submitted an entry, and turns them into replies for users. The first byte is the kind of
 * the response. An empty response means success.
 */
final class ResponseCodec {

    private static final int REFUSED = 0;
    private static final int NUMBER = 1;
    private static final int EVIDENCE = 2;
    private static final AgreementError[] REASONS = AgreementError.values();

    private ResponseCodec() {}

    static ByteBuffer refused(AgreementError reason, String detail) {
        return new RequestWriter()
                .u8(REFUSED)
                .u8(reason.ordinal())
                .raw(detail.getBytes(StandardCharsets.UTF_8))
                .done();
    }

    static ByteBuffer number(long value) {
        return new RequestWriter().u8(NUMBER).i64(value).done();
    }

    static ByteBuffer heldValue(HeldValue held) {
        RequestWriter out = new RequestWriter().u8(EVIDENCE);
        held.write(out);
        return out.done();
    }

    /** The reply with the number in the response. */
    static Reply<Long> number(Outcome outcome) {
        return reply(outcome, (receipt, in) -> in.i64());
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

    private static <T> Reply<T> reply(Outcome outcome, BiFunction<Receipt, RequestReader, T> value) {
        if (outcome instanceof Outcome.Rejected r) {
            return new Reply.Rejected<>(r);
        }
        if (outcome instanceof Outcome.Unknown u) {
            return new Reply.Unknown<>(u.detail());
        }
        Outcome.Acknowledged done = (Outcome.Acknowledged) outcome;
        RequestReader in = new RequestReader(done.result());
        if (in.left() > 0 && in.u8() == REFUSED) {
            AgreementError reason = REASONS[in.u8()];
            return new Reply.Refused<>(reason, in.rest());
        }
        return new Reply.Done<>(done.receipt(), value.apply(done.receipt(), in));
    }
}
