package org.consort.equilibrium;

import java.util.Map;

/**
 * An agreement on a map that keeps the greatest number proposed for each name (lattice agreement, Faleiro et al. 2012).
 * A set is a map whose numbers are all 1. Other uses are high-water marks, version vectors, and counters with one entry
 * per member.
 *
 * <p>The values that members see form a chain: of any two values, at any members and times, one contains the other.
 * Eventually, the value contains every proposal of every live member.
 */
public record MaxMap() implements AgreementKind<Map<String, Long>> {

    /** The maximum size of a map, in bytes. Each entry takes the UTF-8 length of its name plus 10 bytes. */
    public static final int MAX_VALUE_BYTES = 1 << 16;

    @Override
    public double epsilon() {
        return 0;
    }
}
