package org.consort.control.machine;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.control.CommitRule;
import org.consort.control.Result;

/** Computes the verdict from the results: stateless, and the same at every member. */
final class DecisionArithmetic {

    private DecisionArithmetic() {}

    /**
     * Whether to commit; empty while a missing answer can still change the verdict. Registered functions decide
     * elsewhere.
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
     * Whether the answers received so far meet the rule. Always false for a registered function, which needs all
     * answers.
     */
    static boolean isMet(CommitRule rule, List<Result> results) {
        return !(rule instanceof CommitRule.Named)
                && count(results, Result.Kind.SUCCEEDED) >= needed(rule, results.size());
    }

    static int count(List<Result> results, Result.Kind kind) {
        return (int) results.stream().filter(r -> r.kind() == kind).count();
    }

    /**
     * Marks the successes whose value is not the most frequent one. If several values are equally frequent, that of the
     * oldest member counts.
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
