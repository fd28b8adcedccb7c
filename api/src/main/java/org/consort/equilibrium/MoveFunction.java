package org.consort.equilibrium;

/**
 * A function that moves a member's value towards the values of the others. Called on the group's thread: it must be
 * quick, and use only its arguments.
 */
@FunctionalInterface
public interface MoveFunction {

    /**
     * Returns the member's next value. The members converge if each moves a part of the way towards the others, but not
     * past them.
     *
     * @param own the value of this member
     * @param others the known values of the other members, oldest member first; some may have changed since
     * @return a number between the smallest and the greatest of all these values. Any other number is an error, and so
     *     is an exception: the member's value then stays the same, and {@link AgreementInfo#detail} gives the reason
     */
    double move(double own, double[] others);
}
