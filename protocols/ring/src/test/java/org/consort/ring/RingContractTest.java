package org.consort.ring;

import java.util.Map;
import org.consort.View;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.testkit.protocol.ProtocolContract;
import org.consort.testkit.sim.SeededRandom;

class RingContractTest extends ProtocolContract {

    @Override
    protected ProtocolFactory factory() {
        return new RingFactory();
    }

    /**
     * Returns a random window size. Under the last-survivor policy, which never waits for the members that have a copy
     * of a block, it sometimes also returns a resilience below "all".
     */
    @Override
    protected Map<String, String> settings(SeededRandom random, int members, View.Policy policy) {
        String window = String.valueOf(random.between(4_096, 1 << 20));
        return policy == View.Policy.LAST_SURVIVOR && random.chance(0.5)
                ? Map.of("window.bytes", window, "resilience", String.valueOf(random.between(0, members)))
                : Map.of("window.bytes", window);
    }
}
