package org.consort.equilibrium.machine;

import org.consort.equilibrium.AgreementError;

/** A request was refused and has changed nothing. This is an expected outcome, so the exception has no stack trace. */
final class DeclinedException extends RuntimeException {

    private static final long serialVersionUID = 1L;

    private final AgreementError reason;

    DeclinedException(AgreementError reason, String detail) {
        super(detail, null, false, false);
        this.reason = reason;
    }

    AgreementError reason() {
        return reason;
    }

    String detail() {
        return String.valueOf(getMessage());
    }
}
