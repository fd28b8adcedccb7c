package org.consort.testkit.check;

import org.consort.Delivery;
import org.consort.MemberId;

/**
 * Identifies one submission of a run.
 *
 * @param origin the member that submitted it
 * @param level the delivery level
 * @param number the sequence number among the origin's submissions at this level, starting at 1
 */
public record SubmissionTag(MemberId origin, Delivery level, long number) {

    @Override
    public String toString() {
        return origin + "." + level.name().charAt(0) + number;
    }
}
