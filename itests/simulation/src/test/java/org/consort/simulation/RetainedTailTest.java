package org.consort.simulation;

import static org.consort.testkit.sim.Schedule.at;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.ProtocolStack;
import org.consort.View;
import org.consort.quorum.QuorumFactory;
import org.consort.ring.RingFactory;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.testkit.sim.Application;
import org.consort.testkit.sim.ClusterSim;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.InterceptedProtocol;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.SeededRandom;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.SimResult;
import org.consort.testkit.sim.Trace;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * A member of an in-memory group acknowledges an entry and dies. The protocol then fails at the other members, which
 * hold that entry but have not delivered it. See ADR 41.
 */
class RetainedTailTest {
    @ParameterizedTest
    @CsvSource({"ring, 3", "ring, 5", "quorum, 3", "quorum, 5"})
    void entry_acknowledged_by_a_dead_member_survives_a_protocol_failure_before_the_others_deliver_it(
            String protocol, int members) {
        Seeds.fixedAndFresh("RetainedTailTest", 20, 2)
                .forEach(seed ->
                        new Run(seed).run(protocol.equals("ring") ? new RingFactory() : new QuorumFactory(), members));
    }

    private static final class Run implements Application {
        private final long seed;
        private final String dying;
        private final Map<String, Process> processes = new HashMap<>();
        private long answersLeft;

        Run(long seed) {
            SeededRandom random = new SeededRandom(seed);
            this.seed = seed;
            this.dying = List.of("a", "b", "c").get((int) random.between(0, 2));
            this.answersLeft = random.between(10, 50);
        }

        @Override
        public void started(Process process) {
            processes.put(process.name(), process);
        }

        @Override
        public boolean injectsProtocolFailures() {
            return true;
        }

        @Override
        public void answered(Answer answer) {
            Process at = processes.get(answer.node());
            if (at.name().equals(dying) && at.group().stack().protocol().equals("faulty") && --answersLeft == 0) {
                at.kill(500);
            }
        }

        private void call(String node, String method) {
            if (answersLeft <= 0 && method.matches("onFrame|flush")) {
                throw new IllegalStateException("planted");
            }
        }

        void run(ProtocolFactory sound, int members) {
            ClusterSim.Plan plan = new ClusterSim.Plan(
                    List.of(sound, new InterceptedProtocol("faulty", sound, this::call)),
                    List.of(),
                    Map.of(),
                    Optional.of(left -> false));
            Schedule schedule = Schedule.quiet(seed, members)
                    .policy(View.Policy.MAJORITY)
                    .load(new Schedule.Load(100, 300, 100, 1))
                    .withExtraFaults(List.of(at(0, new Fault.ChangeStack("b", ProtocolStack.of("faulty")))));

            SimResult result = ClusterSim.runOnce(plan, schedule, Trace.last(120), this);

            result.orThrow("RetainedTailTest, seed " + seed);
            assertTrue(answersLeft <= 0, "no failure, seed " + seed);
            ProtocolExceptionTest.assertNothingIsLost(result.history(), seed);
        }
    }
}
