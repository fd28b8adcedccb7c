package org.consort.control.machine;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.control.CommitRule;
import org.consort.control.Result;

/**
 * Computes from the targets' results whether a change commits. The functions are stateless, so every member reaches the
 * same verdict.
 */
final class DecisionArithmetic {

    private DecisionArithmetic() {}

    /**
     * Returns true if the change commits, false if it rolls back, or empty while a missing answer can still change the
     * verdict. Always returns empty for a named rule, which a registered decision function evaluates instead.
     *
     * @param waitForAll whether to wait for all answers even if the outcome is certain
     */
    static Optional<Boolean> verdict(CommitRule rule, boolean waitForAll, List<Result> results) {
        int open = count(results, Result.Kind.NO_ANSWER);
        if (rule instanceof CommitRule.Named || waitForAll && open > 0) {
            return Optional.empty();
        }
        int needed = needed(rule, results.size());
        int succeeded = count(results, Result.Kind.SUCCEEDED);
        if (succeeded >= needed) {
            return Optional.of(true);
        }
        return succeeded + open < needed ? Optional.of(false) : Optional.empty();
    }

    /**
     * Returns true if the answers received so far satisfy the rule. Always returns false for a named rule, because its
     * decision function needs all answers.
     */
    static boolean isMet(CommitRule rule, List<Result> results) {
        return !(rule instanceof CommitRule.Named)
                && count(results, Result.Kind.SUCCEEDED) >= needed(rule, results.size());
    }

    static int count(List<Result> results, Result.Kind kind) {
        int count = 0;
        for (Result result : results) {
            count += result.kind() == kind ? 1 : 0;
        }
        return count;
    }

    /**
     * Marks each successful result as diverged if its value differs from the most frequent value. If several values are
     * equally frequent, the value of the oldest member wins.
     */
    static List<Result> markDiverged(List<Result> results) {
        Map<ByteBuffer, Integer> frequency = new LinkedHashMap<>();
        results.stream()
                .filter(r -> r.kind() == Result.Kind.SUCCEEDED)
                .forEach(r -> frequency.merge(r.value(), 1, Integer::sum));
        int most = frequency.values().stream().max(Integer::compare).orElse(0);
        Optional<ByteBuffer> agreed = frequency.entrySet().stream()
                .filter(e -> e.getValue() == most)
                .map(Map.Entry::getKey)
                .findFirst();
        List<Result> marked = new ArrayList<>(results);
        marked.replaceAll(r -> r.kind() == Result.Kind.SUCCEEDED && !agreed.equals(Optional.of(r.value()))
                ? new Result(r.member(), Result.Kind.DIVERGED, r.value(), "result differs from the majority")
                : r);
        return marked;
    }

    private static int needed(CommitRule rule, int targets) {
        if (rule instanceof CommitRule.AtLeast atLeast) {
            return atLeast.count();
        }
        return rule instanceof CommitRule.Majority ? targets / 2 + 1 : Math.max(1, targets);
    }
}
