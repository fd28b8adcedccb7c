package org.consort.equilibrium;

/**
 * How the members of an agreement converge. An agreement has the same kind and the same ε at all members.
 *
 * @param <T> the type of the values
 */
public sealed interface AgreementKind<T> permits MaxMap, Midpoint, Average, CustomKind {

    /** The maximum difference between the members' values once they have converged; 0 if they must be equal. */
    double epsilon();
}
