package org.consort.services.machine;

import java.util.List;

/** Thrown when an object has other settings in its fields than the object whose calls it shares or replays. */
final class FieldMismatchException extends IllegalStateException {

    private static final long serialVersionUID = 1L;

    FieldMismatchException(List<String> fields) {
        super("the object has other values in the fields " + Limits.shorten(fields.toString()));
    }
}
