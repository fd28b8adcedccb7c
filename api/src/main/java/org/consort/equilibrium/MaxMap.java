package org.consort.equilibrium;

import java.util.Map;

/**
 * The join of everything that was proposed: names with numbers, of which the greatest stays (lattice agreement, Faleiro et al. 2012). A set is a map
 * whose numbers are all 1. Other uses are high-water marks, version vectors, and counters of which each member raises its own.
 *
 * <p>The values that members see form a chain: of any two, at any members and times, one contains the other. In the end the value contains every
 * proposal of every live member.
 */
public record MaxMap() implements AgreementKind<Map<String, Long>> {

    /** Maximum size of a value to which more can be added: for each name its length in UTF-8 and 2 bytes, and 8 bytes for its number. */
    public static final int VALUE_BYTES = 1 << 16;

    @Override
    public double epsilon() {
        return 0;
    }
}
