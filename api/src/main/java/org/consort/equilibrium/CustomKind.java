package org.consort.equilibrium;

/**
 * A number to which members move by a user's function, which is registered with {@link Equilibrium#register}. A member without that function
 * proposes nothing and follows the others.
 *
 * @param function the function's name
 * @param epsilon the maximum difference between members' values in the end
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
