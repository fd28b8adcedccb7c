package org.consort.testkit.sim;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import org.consort.View;

/**
 * Requires a group to continue while a quorum of its voters is alive. A quorum is more than half of the voters. Exactly
 * half is enough if every death can be proven and the policy is not static.
 *
 * <p>The voters are read from the statistics of the member with the longest log. {@code TYPE.voters} lists their
 * identities, separated by commas; a bar separates the two halves of a joint configuration. {@code TYPE.last} is the
 * end of the log, as {@code term.position}.
 *
 * @param type the protocol's type
 * @param isProven true if every death can be proven after the last fault
 */
public record ByVotes(String type, boolean isProven) implements SurvivalPolicy {

    @Override
    public boolean mayStall(List<Left> left) {
        Left furthest = left.stream()
                .max(Comparator.comparingLong((Left member) -> last(member.statistics(), 0))
                        .thenComparingLong(member -> last(member.statistics(), 1)))
                .orElseThrow();
        String voters = furthest.statistics().getOrDefault(type + ".voters", "");
        for (String part : voters.split("\\|")) {
            if (!isQuorum(List.of(part.split(",")), left, furthest.view())) {
                return true;
            }
        }
        return false;
    }

    private boolean isQuorum(List<String> voters, List<Left> left, View view) {
        List<Left> alive = left.stream()
                .filter(member -> voters.contains(member.id().toString()))
                .toList();
        boolean majority = alive.size() > voters.size() / 2;
        if (view.policy() != View.Policy.STATIC) {
            return majority || isProven && 2 * alive.size() == voters.size();
        }
        long named = alive.stream()
                .filter(member -> view.quorumOf().contains(member.id().name()))
                .count();
        return majority
                && (alive.size() == voters.size() || named > view.quorumOf().size() / 2);
    }

    private long last(Map<String, String> statistics, int part) {
        return Long.parseLong(statistics.getOrDefault(type + ".last", "0.0").split("\\.")[part]);
    }
}
