package org.consort.testkit.check;

import java.util.Optional;

/**
 * Approximate agreement on a number: nobody holds less than the lowest proposal or more than the highest (validity),
 * and in the end all values are within ε of each other. One thread, in the order of time.
 */
public final class ApproximateAgreement {

    private final double epsilon;
    private double least = Double.POSITIVE_INFINITY;
    private double most = Double.NEGATIVE_INFINITY;
    private double leastEnd = Double.POSITIVE_INFINITY;
    private double mostEnd = Double.NEGATIVE_INFINITY;
    private Optional<String> outside = Optional.empty();

    /**
     * Makes a checker that knows no proposal yet.
     *
     * @param epsilon how far apart members may be in the end
     */
    public ApproximateAgreement(double epsilon) {
        this.epsilon = epsilon;
    }

    /** A member proposes this. */
    public void proposed(double value) {
        least = Math.min(least, value);
        most = Math.max(most, value);
    }

    /** A member holds this. */
    public void held(String who, double value) {
        if (outside.isEmpty() && !(value >= least && value <= most)) {
            outside = Optional.of(who + " held " + value + ", but the proposals ranged from " + least + " to " + most);
        }
    }

    /** A member holds this in the end. */
    public void ended(String who, double value) {
        held(who, value);
        leastEnd = Math.min(leastEnd, value);
        mostEnd = Math.max(mostEnd, value);
    }

    /** Says what is wrong, or nothing if it holds. */
    public Optional<String> violation() {
        return mostEnd - leastEnd > epsilon
                ? Optional.of("the final values range from " + leastEnd + " to " + mostEnd + ", more than " + epsilon
                        + " apart")
                : outside;
    }
}
