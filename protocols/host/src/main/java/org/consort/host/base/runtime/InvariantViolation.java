package org.consort.host.base.runtime;

/**
 * Thrown if an internal invariant of the host is violated. The member can then no longer trust its own state, and
 * stops.
 */
public final class InvariantViolation extends RuntimeException {

    private static final long serialVersionUID = 1L;

    InvariantViolation(String what) {
        super(what);
    }

    /**
     * Throws an {@code InvariantViolation} with the formatted message, which stops the member, unless the condition
     * holds.
     */
    public static void check(boolean holds, String format, long a, long b) {
        if (!holds) {
            throw new InvariantViolation(String.format(java.util.Locale.ROOT, format, a, b));
        }
    }
}
