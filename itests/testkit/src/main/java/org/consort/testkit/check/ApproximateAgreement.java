package org.consort.testkit.check;

import java.util.Optional;

/**
 * Checks approximate agreement on a number. Every value must be between the lowest and the highest proposal (validity),
 * and the final values must be within ε of each other. Record events in time order, from one thread.
 */
public final class ApproximateAgreement {

    private final double epsilon;
    private double least = Double.POSITIVE_INFINITY;
    private double most = Double.NEGATIVE_INFINITY;
    private double minEnd = Double.POSITIVE_INFINITY;
    private double maxEnd = Double.NEGATIVE_INFINITY;
    private Optional<String> outside = Optional.empty();

    /**
     * Creates a checker.
     *
     * @param epsilon the maximum difference between final values
     */
    public ApproximateAgreement(double epsilon) {
        this.epsilon = epsilon;
    }

    /** Records a proposal. */
    public void proposed(double value) {
        least = Math.min(least, value);
        most = Math.max(most, value);
    }

    /** Records a member's current value. */
    public void held(String who, double value) {
        if (outside.isEmpty() && !(value >= least && value <= most)) {
            outside = Optional.of(who + " held " + value + ", but the proposals ranged from " + least + " to " + most);
        }
    }

    /** Records a member's final value. */
    public void ended(String who, double value) {
        held(who, value);
        minEnd = Math.min(minEnd, value);
        maxEnd = Math.max(maxEnd, value);
    }

    /** Returns a description of the first violation, or empty if there is none. */
    public Optional<String> violation() {
        return maxEnd - minEnd > epsilon
                ? Optional.of(
                        "the final values range from " + minEnd + " to " + maxEnd + ", more than " + epsilon + " apart")
                : outside;
    }
}
