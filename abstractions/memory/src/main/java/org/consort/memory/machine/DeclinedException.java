package org.consort.memory.machine;

import org.consort.memory.MemoryError;

/** The memory refuses a request before it has changed anything. This is an expected outcome, so the exception has no stack trace. */
final class DeclinedException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final MemoryError reason;

    DeclinedException(MemoryError reason, String detail) {
        super(detail, null, false, false);
        this.reason = reason;
    }

    MemoryError reason() {
        return reason;
    }

    String detail() {
        return String.valueOf(getMessage());
    }
}
