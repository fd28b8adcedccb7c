package org.consort.testkit.sim;

import java.util.List;
import java.util.Set;
import org.consort.MemberId;
import org.consort.Statistics;
import org.consort.View;

/**
 * Defines when a protocol may stall permanently, although all faults have ended and every death can be proven. Any
 * other stall violates {@link org.consort.testkit.check.Liveness}.
 */
@FunctionalInterface
public interface SurvivalPolicy {

    /**
     * A remaining member.
     *
     * @param view its current view
     * @param diedInContact members of the view that have died, and are known to have taken part in no decision without
     *     the remaining ones
     * @param statistics the statistics of its protocol
     */
    record Left(MemberId id, View view, Set<MemberId> diedInContact, Statistics statistics) {

        /** Copies the set. */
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
