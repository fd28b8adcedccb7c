package org.consort.memory;

import java.time.Duration;
import org.consort.Receipt;

/**
 * How old the data of a read may be. If this member's data may be older, the read waits until it is fresh enough: the member
 * asks the group, which needs no log entry.
 */
public sealed interface StalenessBound {

    /** Maximum age: one day. */
    Duration LONGEST = Duration.ofDays(1);

    /** At least everything up to an entry, for example one that another member has named. */
    record Seen(Receipt receipt) implements StalenessBound {}

    /**
     * Everything that was acknowledged anywhere until this long ago, by the session's clock.
     *
     * @param age not negative
     */
    record Age(Duration age) implements StalenessBound {
        /**
         * Checks the bounds.
         *
         * @throws IllegalArgumentException if it is negative, or longer than {@link #LONGEST}
         */
        public Age {
            if (age.isNegative() || age.compareTo(LONGEST) > 0) {
                throw new IllegalArgumentException("an age of " + age + ": use 0 to " + LONGEST);
            }
        }
    }

    /**
     * Everything that was acknowledged anywhere when this member was this many entries behind its current position. This
     * measures time in the log: a member that receives nothing does not get older by this measure.
     *
     * @param entries of the log, of other models too
     */
    record Behind(long entries) implements StalenessBound {
        /**
         * Checks the bound.
         *
         * @throws IllegalArgumentException if it is negative
         */
        public Behind {
            if (entries < 0) {
                throw new IllegalArgumentException(entries + " entries behind: use 0 at least");
            }
        }
    }

    /** Everything up to this entry, including it. */
    static StalenessBound seen(Receipt receipt) {
        return new Seen(receipt);
    }

    /**
     * No older than this.
     *
     * @throws IllegalArgumentException if it is negative, or longer than {@link #LONGEST}
     */
    static StalenessBound within(Duration age) {
        return new Age(age);
    }

    /**
     * Asks the group again when this member has applied this many entries since it was last known to have everything.
     *
     * @throws IllegalArgumentException if it is negative
     */
    static StalenessBound maxBehind(long entries) {
        return new Behind(entries);
    }
}
