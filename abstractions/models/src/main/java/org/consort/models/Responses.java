package org.consort.models;

import java.nio.ByteBuffer;
import java.util.function.BiFunction;
import org.consort.ErrorCode;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * Encodes the responses of state machines to submitters, and turns them into outcomes for users. The first byte is the
 * kind of response. An empty response means success. A model may add kinds from {@link #FIRST_OWN_KIND} on.
 */
public final class Responses {

    /** The lowest code that a model may use for its own kinds of response. */
    public static final int FIRST_OWN_KIND = 4;

    private static final int REJECTED = 0;
    private static final int NOT_EXECUTED = 1;
    private static final int NUMBER = 2;
    private static final ByteBuffer WAITING = ByteBuffer.wrap(new byte[] {3}).asReadOnlyBuffer();

    /**
     * The maximum length of the detail in a failure response. For example, thousands of locks may block a request, and
     * naming the first few is enough.
     */
    private static final int DETAIL_CHARS = 1000;

    private Responses() {}

    /**
     * Encodes the response for a request that the model rejected with one of its {@linkplain ErrorCode error codes}. A
     * long detail is truncated.
     */
    public static ByteBuffer rejected(Enum<?> errorCode, String detail) {
        return failed(REJECTED, errorCode, detail);
    }

    /**
     * Encodes the response for a request that was not executed, for a reason that is not specific to the model. A long
     * detail is truncated.
     */
    public static ByteBuffer notExecuted(Outcome.Reason reason, String detail) {
        return failed(NOT_EXECUTED, reason, detail);
    }

    /** Encodes the response for a successful request whose result is an 8-byte number. */
    public static ByteBuffer number(long value) {
        return new ByteWriter(1 + Long.BYTES).putByte(NUMBER).putLong(value).buffer();
    }

    /** Returns the response for a request that has to wait for later entries. */
    public static ByteBuffer waiting() {
        return WAITING.duplicate();
    }

    /** Whether the request was applied, and the response is {@link #waiting}. */
    public static boolean isWaiting(Outcome<ByteBuffer> outcome) {
        return outcome instanceof Outcome.Done<ByteBuffer> done && done.value().equals(WAITING);
    }

    /**
     * Converts a response from {@link #notExecuted} into the corresponding failure. Returns any other outcome
     * unchanged.
     */
    public static Outcome<ByteBuffer> outcome(Outcome<ByteBuffer> outcome) {
        if (outcome instanceof Outcome.Done<ByteBuffer> done && kind(done.value()) == NOT_EXECUTED) {
            ByteReader in = ByteReader.of(done.value());
            in.skip(1);
            return new Outcome.NotExecuted<>(Outcome.Reason.values()[in.getByte()], in.getText());
        }
        return outcome;
    }

    /**
     * Decodes a response into the outcome for the caller, for a model that has error codes.
     *
     * @param errorCodes the model's error codes, by ordinal
     * @param value decodes a successful response; the reader is positioned after the response's first byte
     */
    public static <T> Outcome<T> outcome(
            Outcome<ByteBuffer> outcome, ErrorCode[] errorCodes, BiFunction<Receipt, ByteReader, T> value) {
        Outcome<ByteBuffer> applied = outcome(outcome);
        if (!(applied instanceof Outcome.Done<ByteBuffer> done)) {
            return applied.asFailure();
        }
        ByteReader in = ByteReader.of(done.value());
        if (in.hasRemaining() && in.getByte() == REJECTED) {
            return new Outcome.Rejected<>(errorCodes[in.getByte()], in.getText());
        }
        return new Outcome.Done<>(done.receipt(), value.apply(done.receipt(), in));
    }

    private static int kind(ByteBuffer response) {
        return response.hasRemaining() ? response.get(response.position()) : -1;
    }

    private static ByteBuffer failed(int kind, Enum<?> reason, String detail) {
        String text = detail.length() > DETAIL_CHARS ? detail.substring(0, DETAIL_CHARS) + " ..." : detail;
        return new ByteWriter(2 + Integer.BYTES + text.length())
                .putByte(kind)
                .putByte(reason.ordinal())
                .putText(text)
                .buffer();
    }
}
