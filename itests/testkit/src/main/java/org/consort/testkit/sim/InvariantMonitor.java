package org.consort.testkit.sim;

import java.util.ArrayList;
import java.util.List;
import org.consort.host.base.runtime.Invariants;

/**
 * Checks the invariants of the members of one simulated process after each of its steps. A violation ends the run with
 * an {@link AssertionError}, which is thrown outside the host, so that a member that rejoins can't hide it.
 */
final class InvariantMonitor {
    private final List<Invariants> members = new ArrayList<>();

    void watch(Invariants member) {
        members.add(member);
    }

    /** Checks the members of the process. A member that has ended is checked for the last time, and released. */
    void afterStep() {
        for (int i = members.size() - 1; i >= 0; i--) {
            Invariants member = members.get(i);
            try {
                member.check();
            } catch (RuntimeException e) {
                throw new AssertionError(member.member() + " violates an invariant: " + e.getMessage(), e);
            }
            if (member.hasEnded()) {
                members.remove(i);
            }
        }
    }
}
