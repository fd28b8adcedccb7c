package org.consort.equilibrium;

/**
 * An agreement on a number between the smallest and the greatest proposal, at which the members meet half-way
 * (approximate agreement, Dolev et al. 1986). The number moves no further than necessary: it does not change when
 * members join or leave, or for proposals that are within ε of it.
 *
 * @param epsilon the maximum difference between members' values once they have converged
 */
public record Midpoint(double epsilon) implements AgreementKind<Double> {

    /**
     * Checks ε.
     *
     * @throws IllegalArgumentException if it is not a positive number
     */
    public Midpoint {
        Epsilon.check(epsilon);
    }
}
