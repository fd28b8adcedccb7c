package org.consort.memory;

import java.time.Duration;
import org.consort.Provisional;
import org.consort.Receipt;

/**
 * The maximum staleness that a read accepts. If this member's replica may be older, the read first synchronizes with
 * the group. That needs no log entry.
 */
public sealed interface StalenessBound {

    /** Maximum age: one day. */
    Duration MAX_AGE = Duration.ofDays(1);

    /** Requires the replica to contain an entry, for example one whose receipt came from another member. */
    @Provisional
    record Seen(Receipt receipt) implements StalenessBound {}

    /**
     * Requires the replica to contain everything that was acknowledged more than {@code age} ago, by the session's
     * clock.
     *
     * @param age the maximum age; not negative
     */
    @Provisional
    record Age(Duration age) implements StalenessBound {
        /**
         * Checks the bounds.
         *
         * @throws IllegalArgumentException if it is negative, or longer than {@link #MAX_AGE}
         */
        public Age {
            if (age.isNegative() || age.compareTo(MAX_AGE) > 0) {
                throw new IllegalArgumentException("invalid age " + age + ": use 0 to " + MAX_AGE);
            }
        }
    }

    /**
     * Requires that this member has applied at most {@code entries} entries since it last synchronized with the group.
     * A member that receives no entries does not become stale by this measure.
     *
     * @param entries the number of log entries, including those of other models
     */
    @Provisional
    record Behind(long entries) implements StalenessBound {
        /**
         * Checks the bound.
         *
         * @throws IllegalArgumentException if it is negative
         */
        public Behind {
            if (entries < 0) {
                throw new IllegalArgumentException(entries + " entries behind is invalid: use 0 or more");
            }
        }
    }

    /** Returns a bound that requires the replica to contain the log entry with this receipt. */
    static StalenessBound seen(Receipt receipt) {
        return new Seen(receipt);
    }

    /**
     * Requires the replica to be no older than this.
     *
     * @throws IllegalArgumentException if it is negative, or longer than {@link #MAX_AGE}
     */
    static StalenessBound within(Duration age) {
        return new Age(age);
    }

    /**
     * Requires that this member has applied at most this many entries since it last synchronized with the group.
     *
     * @throws IllegalArgumentException if it is negative
     */
    static StalenessBound maxBehind(long entries) {
        return new Behind(entries);
    }
}
