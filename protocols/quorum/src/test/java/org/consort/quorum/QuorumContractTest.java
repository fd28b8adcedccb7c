package org.consort.quorum;

import java.util.List;
import java.util.Map;
import java.util.Set;
import org.consort.View;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.testkit.protocol.ProtocolContract;
import org.consort.testkit.sim.ByVotes;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.SeededRandom;
import org.consort.testkit.sim.SurvivalPolicy;

class QuorumContractTest extends ProtocolContract {

    @Override
    protected ProtocolFactory factory() {
        return new QuorumFactory();
    }

    /**
     * Returns random window sizes and election timeouts, and sometimes a log limit so small that slow members are
     * excluded.
     */
    @Override
    protected Map<String, String> settings(SeededRandom random, int members, View.Policy policy) {
        String window = String.valueOf(random.between(4_096, 1 << 20));
        String timeout = String.valueOf(random.between(150, 1_000));
        return random.chance(0.2)
                ? Map.of("window.bytes", window, "election.timeout.ms", timeout, "log.bytes", "65536")
                : Map.of("window.bytes", window, "election.timeout.ms", timeout);
    }

    @Override
    protected SurvivalPolicy survival() {
        return new ByVotes(QuorumFactory.TYPE, true);
    }

    @Override
    protected Set<View.Policy> policies() {
        return Set.of(View.Policy.MAJORITY, View.Policy.STATIC);
    }

    /**
     * False crash reports can split this protocol, but only in a group of two, where each member is half of the voters.
     * In a group of three, a member that wrongly believes that both others are dead is less than half of the voters.
     */
    @Override
    protected boolean isSplitByFalseEvidence() {
        return true;
    }

    @Override
    protected int falseEvidenceGroupSize() {
        return 2;
    }

    @Override
    protected List<Fault.FalseEvidence> falseEvidence() {
        return List.of(new Fault.FalseEvidence("a", "b"), new Fault.FalseEvidence("b", "a"));
    }
}
