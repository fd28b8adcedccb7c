package org.consort.control;

import java.util.List;
import java.util.Objects;
import org.consort.Receipt;

/**
 * The group's decision on a change.
 *
 * @param receipt the position of the change in the log
 * @param decidedAt the index of the entry that decided it
 * @param status whether it was committed
 * @param results the results of its targets, oldest member first; for an inline change, only the submitter's result
 */
public record Decision(Receipt receipt, long decidedAt, Status status, List<Result> results) {

    /** How a change was decided. */
    public enum Status {
        /** The commit rule was met, so all members commit the change. */
        COMMITTED,
        /** The rule was not met; members that prepared the change roll it back. */
        ROLLED_BACK,
        /** The timeout expired before the rule was met; members that prepared the change roll it back. */
        EXPIRED
    }

    /** Copies the list. */
    public Decision {
        Objects.requireNonNull(receipt);
        Objects.requireNonNull(status);
        results = List.copyOf(results);
    }

    /**
     * Returns whether the change was committed. An inline change is always committed; if its handler threw, its result
     * is a failure.
     */
    public boolean committed() {
        return status == Status.COMMITTED;
    }
}
