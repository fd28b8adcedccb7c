package org.consort.testkit.sim;

import java.util.Comparator;
import java.util.List;
import org.consort.View;

/**
 * Requires a group to continue while a quorum of its voters is alive. A quorum is more than half of the voters. Exactly
 * half is enough if there is crash evidence for every dead voter and the policy is not static.
 *
 * <p>The voters are read from the statistics of the member with the longest log. The list {@code TYPE.voters} holds the
 * voters' identities, and the list {@code TYPE.voters.former} holds the old voters of a joint configuration. The
 * numbers {@code TYPE.last.term} and {@code TYPE.last.position} give the end of the log.
 *
 * @param type the protocol's type
 * @param isProven true if crash evidence is available for every dead member after the last fault
 */
public record ByVotes(String type, boolean isProven) implements SurvivalPolicy {

    @Override
    public boolean mayStall(List<Left> left) {
        Left furthest = left.stream()
                .max(Comparator.comparingLong(
                                (Left member) -> member.statistics().number(type + ".last.term", 0))
                        .thenComparingLong(member -> member.statistics().number(type + ".last.position", 0)))
                .orElseThrow();
        List<String> former = furthest.statistics().list(type + ".voters.former");
        return !isQuorum(furthest.statistics().list(type + ".voters"), left, furthest.view())
                || !former.isEmpty() && !isQuorum(former, left, furthest.view());
    }

    private boolean isQuorum(List<String> voters, List<Left> left, View view) {
        List<Left> alive = left.stream()
                .filter(member -> voters.contains(member.id().toString()))
                .toList();
        boolean majority = alive.size() > voters.size() / 2;
        if (view.policy() != View.Policy.STATIC) {
            // A joiner that knows no voters yet is not half of them.
            return majority || isProven && !voters.isEmpty() && 2 * alive.size() == voters.size();
        }
        long named = alive.stream()
                .filter(member -> view.quorumOf().contains(member.id().name()))
                .count();
        return majority
                && (alive.size() == voters.size() || named > view.quorumOf().size() / 2);
    }
}
