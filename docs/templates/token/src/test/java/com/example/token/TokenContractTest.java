package com.example.token;

import java.nio.file.Path;
import java.util.Map;
import org.consort.View;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.testkit.protocol.ProtocolContract;
import org.consort.testkit.sim.SeededRandom;

/** Runs the contract suite for protocols, and the simulator with all its faults. */
class TokenContractTest extends ProtocolContract {

    @Override
    protected ProtocolFactory factory() {
        return new TokenFactory();
    }

    /**
     * Adjusts the path of the golden files, because Consort's own build runs this test from another directory. You can delete this method in your copy of the project.
     */
    @Override
    protected Path goldenFolder() {
        return Path.of(System.getProperty("token.directory", "")).resolve(super.goldenFolder());
    }

    /** Returns settings with a random window size. */
    @Override
    protected Map<String, String> settings(SeededRandom random, int members, View.Policy policy) {
        return Map.of("window.bytes", String.valueOf(random.between(1, 1 << 20)));
    }
}
