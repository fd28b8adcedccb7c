package org.consort;

import java.util.Locale;

/**
 * How a link between two nodes is protected, independently of TLS. The constants are ordered from weakest to strongest.
 */
public enum SecurityLevel {
    /** Any node that can reach the port may join the group. */
    NONE,
    /** Both ends prove that they know a secret of the group, and frames are protected against tampering. */
    AUTHENTICATED,
    /** Like {@code AUTHENTICATED}, and frames are also encrypted. */
    ENCRYPTED;

    /** Returns true if this level gives less protection than the other level. */
    public boolean isWeakerThan(SecurityLevel other) {
        return compareTo(other) < 0;
    }

    /** The name in lower case, as in the setting {@code security}. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
