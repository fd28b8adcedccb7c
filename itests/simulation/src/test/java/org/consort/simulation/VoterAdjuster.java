package org.consort.simulation;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.consort.Group;
import org.consort.VoterId;
import org.consort.testkit.sim.SimMachine;
import org.consort.testkit.sim.VirtualClock;

/** Adjusts the voters for the operator of an {@link OperatorRun}, as {@code consort voters} would. */
final class VoterAdjuster {

    private final VirtualClock clock;
    private final List<SimMachine> roster;
    private boolean isChangingVoters;

    /**
     * Creates an adjuster.
     *
     * @param roster the machines that belong to the group; the list may change
     */
    VoterAdjuster(VirtualClock clock, List<SimMachine> roster) {
        this.clock = clock;
        this.roster = roster;
    }

    /**
     * Requests that the voters of a durable group be exactly the machines that belong to it. Returns true if they
     * already are.
     */
    boolean adjust() {
        Group group = roster.get(0).group().orElseThrow();
        if (!OperatorRun.isDurable(group.stack())) {
            return true;
        }
        Set<VoterId> wanted = roster.stream()
                .flatMap(machine -> group.view().member(machine.name()).stream())
                .map(VoterId::of)
                .collect(Collectors.toSet());
        Set<VoterId> voters = Set.copyOf(group.status().voters());
        if (!voters.equals(wanted) && !isChangingVoters) {
            isChangingVoters = true;
            clock.after(300 * VirtualClock.MILLI, () -> isChangingVoters = false);
            roster.get(0)
                    .execute(() ->
                            group.admin().changeVoters(namesOutside(voters, wanted), namesOutside(wanted, voters)));
        }
        return voters.equals(wanted);
    }

    private static Set<String> namesOutside(Set<VoterId> some, Set<VoterId> others) {
        return some.stream()
                .filter(voter -> !others.contains(voter))
                .map(VoterId::name)
                .collect(Collectors.toCollection(TreeSet::new));
    }
}
