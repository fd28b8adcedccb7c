package org.consort.internal;

import java.util.Locale;

/**
 * Thrown if an internal invariant of the host or of a protocol is violated. The member can then no longer trust its own
 * state, and stops. A check that holds allocates nothing.
 */
public final class InvariantViolation extends RuntimeException {
    private static final long serialVersionUID = 1L;

    private InvariantViolation(String what) {
        super(what);
    }

    /** Throws an {@code InvariantViolation} with the message unless the condition holds. */
    public static void check(boolean holds, String what) {
        if (!holds) {
            throw new InvariantViolation(what);
        }
    }

    /** Throws an {@code InvariantViolation} with the formatted message unless the condition holds. */
    public static void check(boolean holds, String format, long a, long b) {
        if (!holds) {
            throw new InvariantViolation(String.format(Locale.ROOT, format, a, b));
        }
    }
}
