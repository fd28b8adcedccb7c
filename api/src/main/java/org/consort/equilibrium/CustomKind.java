package org.consort.equilibrium;

/**
 * A number to which members move by a user's function, which is registered with {@link Equilibrium#contraction}. A member without that function
 * proposes nothing and follows the others.
 *
 * @param contraction the function's name
 * @param epsilon the maximum difference between members' values in the end
 */
public record CustomKind(String contraction, double epsilon) implements AgreementKind<Double> {

    /**
     * Checks ε.
     *
     * @throws IllegalArgumentException if it is not a positive number
     */
    public CustomKind {
        Epsilon.check(epsilon);
    }
}
