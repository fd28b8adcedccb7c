package org.consort.equilibrium;

/**
 * An agreement on the mean of the latest proposals of all members of the view, each counted once. The proposal of a
 * member that leaves the view is removed.
 *
 * @param epsilon how far a member's proposal may change before the member sends it to the others. The mean is exact for
 *     the proposals that were sent
 */
public record Average(double epsilon) implements AgreementKind<Double> {

    /**
     * Checks ε.
     *
     * @throws IllegalArgumentException if it is not a positive number
     */
    public Average {
        Epsilon.check(epsilon);
    }
}
