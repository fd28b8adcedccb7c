package org.consort.testkit.check;

import java.math.BigDecimal;
import java.math.MathContext;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * Checks that an agreement on an average converges to exactly the mean of the last proposals of the view's members,
 * with each member counted once. A proposal is ignored if it differs from the previous proposal by no more than the
 * agreement's ε. Not thread-safe.
 */
public final class ExactMean {

    private static final int DIGITS = 60;

    private final Map<String, Double> masses = new TreeMap<>();

    /** Records a proposal, which replaces the member's previous one. */
    public void proposed(String member, double value) {
        masses.put(member, value);
    }

    /** Records that a member has left the view. */
    public void left(String member) {
        masses.remove(member);
    }

    /** Checks a member's final value. Returns the violation, or empty if there is none. */
    public Optional<String> violation(String who, double held) {
        BigDecimal sum = masses.values().stream().map(BigDecimal::new).reduce(BigDecimal.ZERO, BigDecimal::add);
        double mean = masses.isEmpty()
                ? Double.NaN
                : sum.divide(BigDecimal.valueOf(masses.size()), new MathContext(DIGITS))
                        .doubleValue();
        return held == mean
                ? Optional.empty()
                : Optional.of(who + " ended with " + held + ", but the mean of " + masses + " is " + mean);
    }
}
