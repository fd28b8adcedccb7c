package org.consort.simulation;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * The base class for tests of the host that drive a {@link ScriptedCluster} step by step. Each test runs once with the
 * ring and once with the quorum protocol.
 */
@ParameterizedClass
@ValueSource(strings = {"ring", "quorum"})
abstract class Scenarios {

    @Parameter
    String protocol;

    /** The cluster under test. Its seeds are a, b and c, unless the test sets other seeds. */
    ScriptedCluster cluster;

    @BeforeEach
    final void openCluster() {
        cluster = new ScriptedCluster(protocol);
    }

    @AfterEach
    final void closeCluster() {
        cluster.close();
    }

    /** Replaces the cluster with a new cluster on new machines. */
    final void replaceCluster() {
        closeCluster();
        openCluster();
    }

    /** Skips the test on the quorum protocol, which can't get into the situation that the test is about. */
    final void assumeRing(String why) {
        assumeTrue(protocol.equals("ring"), why);
    }

    /**
     * Selects the last-survivor policy. Skips the test on the quorum protocol, because only the ring supports this
     * policy.
     */
    final void useLastSurvivorPolicy() {
        assumeRing("the quorum protocol has no policy last-survivor");
        cluster.settings = cluster.settings.with("policy", "last-survivor");
    }
}
