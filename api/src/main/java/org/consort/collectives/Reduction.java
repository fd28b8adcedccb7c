package org.consort.collectives;

/**
 * How {@link Communicator#reduce} combines two elements. Integers overflow as in Java. The rounding of floating-point
 * sums and products depends on the number of members and elements, but not on timing.
 */
public enum Reduction {
    /** {@code a + b} */
    SUM,
    /** {@code a * b} */
    PRODUCT,
    /** {@link Math#min} */
    MIN,
    /** {@link Math#max} */
    MAX
}
