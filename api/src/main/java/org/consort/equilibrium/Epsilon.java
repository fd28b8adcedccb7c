package org.consort.equilibrium;

/** Checks the ε of an agreement: the maximum difference between members' values. */
final class Epsilon {

    private Epsilon() {}

    static void check(double epsilon) {
        if (!(epsilon > 0) || Double.isInfinite(epsilon)) {
            throw new IllegalArgumentException("invalid ε " + epsilon + ": use a positive number");
        }
    }
}
