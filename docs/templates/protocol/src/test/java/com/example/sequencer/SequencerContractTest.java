package com.example.sequencer;

import java.util.Map;
import org.consort.View;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.testkit.protocol.ProtocolContract;
import org.consort.testkit.sim.SeededRandom;

/** Runs the contract suite for protocols, and the simulator with all its faults. */
class SequencerContractTest extends ProtocolContract {

    @Override
    protected ProtocolFactory factory() {
        return new SequencerFactory();
    }

    /** Returns settings with a random window size. */
    @Override
    protected Map<String, String> settings(SeededRandom random, int members, View.Policy policy) {
        return Map.of("window.bytes", String.valueOf(random.between(1, 1 << 20)));
    }
}
