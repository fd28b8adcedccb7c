package org.consort.simulation;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.params.Parameter;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests of the host that script a {@link ScriptedCluster} step by step. Each test runs on the ring and on quorum. */
@ParameterizedClass
@ValueSource(strings = {"ring", "quorum"})
abstract class Scenarios {

    @Parameter
    String protocol;

    /** Its seeds are a, b and c, unless the test sets others. */
    ScriptedCluster cluster;

    @BeforeEach
    final void openCluster() {
        cluster = new ScriptedCluster(protocol);
    }

    @AfterEach
    final void closeCluster() {
        cluster.close();
    }

    /** Begins again with new machines. */
    final void replaceCluster() {
        closeCluster();
        openCluster();
    }

    /** Skips the test on the quorum protocol, which can't get into the situation that the test is about. */
    final void assumeRing(String why) {
        assumeTrue(protocol.equals("ring"), why);
    }

    /** Only the ring supports this policy. */
    final void useLastSurvivorPolicy() {
        assumeRing("the quorum protocol has no policy last-survivor");
        cluster.settings = cluster.settings.with("policy", "last-survivor");
    }
}
