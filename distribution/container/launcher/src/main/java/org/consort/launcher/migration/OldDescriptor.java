package org.consort.launcher.migration;

import java.util.List;
import org.consort.spi.ByteReader;

/** What all replicas of a service of format 1 have in common. */
record OldDescriptor(String name, String algorithm, String encoding, boolean isStateful, List<String> interfaces) {

    static OldDescriptor read(ByteReader in) {
        return new OldDescriptor(
                in.getText(),
                in.getText(),
                in.getText(),
                (in.getByte() & 1) != 0,
                in.getList(Integer.MAX_VALUE, ByteReader::getText));
    }

    boolean isActive() {
        return algorithm.equals("active");
    }

    boolean isEndpoint() {
        return !isStateful && name.startsWith("endpoint.");
    }

    boolean matches(OldDescriptor other) {
        return algorithm.equals(other.algorithm) && encoding.equals(other.encoding) && isStateful == other.isStateful;
    }

    /** @throws IllegalStateException for an algorithm that Consort did not ship */
    OldAlgorithm newAlgorithm(OldState state) {
        if (!isActive() && !algorithm.equals("hot-standby")) {
            throw new IllegalStateException("service '" + name + "' uses the algorithm '" + algorithm
                    + "', whose state can't be converted: remove the service with the old version, and take a backup");
        }
        return isActive() ? new OldActive(state) : new OldHotStandby(state);
    }
}
