package org.consort.services.machine;

import java.io.IOException;

/** Thrown when an object's {@code load} keeps entries that the loaded state does not have. */
final class KeptEntriesException extends IOException {

    private static final long serialVersionUID = 1L;

    KeptEntriesException(String message) {
        super(message);
    }
}
