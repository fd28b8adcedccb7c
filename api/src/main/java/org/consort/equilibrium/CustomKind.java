package org.consort.equilibrium;

/**
 * An agreement on a number that converges by a custom {@link MoveFunction}, which is registered with
 * {@link Equilibrium#register}. A member without that function proposes nothing and follows the others.
 *
 * @param function the function's name
 * @param epsilon the maximum difference between members' values once they have converged
 */
public record CustomKind(String function, double epsilon) implements AgreementKind<Double> {

    /**
     * Checks ε.
     *
     * @throws IllegalArgumentException if it is not a positive number
     */
    public CustomKind {
        Epsilon.check(epsilon);
    }
}
