package org.consort.models;

import java.nio.ByteBuffer;
import org.consort.ErrorCode;

/**
 * Thrown by a state machine to refuse a request before it has changed anything. This is an expected outcome, so the
 * exception has no stack trace.
 */
public final class DeclinedException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final Enum<?> reason;

    /** Creates an exception with one of the model's error codes, and a detail for the caller. */
    public <E extends Enum<E> & ErrorCode> DeclinedException(E reason, String detail) {
        super(detail, null, false, false);
        this.reason = reason;
    }

    /** The model's error code. */
    public ErrorCode reason() {
        return (ErrorCode) reason;
    }

    /** Encodes the response that reports this refusal to the submitter. */
    ByteBuffer response() {
        return Responses.rejected(reason, detail());
    }

    /** Returns a message for the caller that states the cause and the remedy. */
    public String detail() {
        return String.valueOf(getMessage());
    }
}
