package org.consort.testkit.sim;

import java.util.List;
import java.util.Set;
import org.consort.MemberId;
import org.consort.Statistics;
import org.consort.View;

/**
 * Defines when a protocol may stall permanently, although all faults have ended and there is crash evidence for every
 * dead member. Any other stall violates {@link org.consort.testkit.check.Liveness}.
 */
@FunctionalInterface
public interface SurvivalPolicy {

    /**
     * A member that is still alive.
     *
     * @param view the member's current view
     * @param diedInContact the members of the view that have died, and are known to have taken part in no decision that
     *     excluded the remaining members
     * @param statistics the statistics of the member's protocol
     */
    record Left(MemberId id, View view, Set<MemberId> diedInContact, Statistics statistics) {

        /** Makes an immutable copy of the set. */
        public Left {
            diedInContact = Set.copyOf(diedInContact);
        }
    }

    /**
     * True if these members may stall.
     *
     * @param left all live members, at least one
     */
    boolean mayStall(List<Left> left);
}
