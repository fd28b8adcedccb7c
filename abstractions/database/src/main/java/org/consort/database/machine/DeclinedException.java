package org.consort.database.machine;

import org.consort.database.DatabaseError;

/** The database refuses a request before it has changed anything. This is an expected outcome, so the exception has no stack trace. */
final class DeclinedException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final DatabaseError reason;

    DeclinedException(DatabaseError reason, String detail) {
        super(detail, null, false, false);
        this.reason = reason;
    }

    DatabaseError reason() {
        return reason;
    }

    String detail() {
        return String.valueOf(getMessage());
    }
}
