package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.consort.quorum.QuorumFactory;
import org.consort.ring.RingFactory;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.testkit.check.Event;
import org.consort.testkit.sim.ClusterSim;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.SimResult;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A group of two admits a third node, and the member that is not the joiner's sponsor crashes during the admission. The
 * sponsor and the joiner must continue, whichever frame the crashed member sent last.
 */
class DeathWhileAdmittingTest {

    private static final int RUNS = Seeds.scaled(150, 14);
    private static final int JOIN_MILLIS = 1_000;
    /**
     * For this long, the joiner receives frames only from the surviving member, which therefore becomes its sponsor.
     */
    private static final int CUT_MILLIS = 200;

    @ParameterizedTest
    @ValueSource(strings = {"a", "b"})
    void sponsor_and_joiner_continue_if_the_other_member_crashes_during_the_admission(String dying) {
        for (ProtocolFactory protocol : List.of(new RingFactory(), new QuorumFactory())) {
            for (int seed = 1; seed <= RUNS; seed++) {
                int sends = 6 + seed % 14;
                Schedule schedule = Schedule.quiet(seed, 2)
                        .load(new Schedule.Load(6_000, 20_000, 100, 1))
                        .faults(
                                Schedule.at(JOIN_MILLIS - 1, new Fault.Cut(dying, "c", CUT_MILLIS)),
                                Schedule.at(JOIN_MILLIS, new Fault.Join("c")),
                                Schedule.at(
                                        JOIN_MILLIS + CUT_MILLIS,
                                        new Fault.CrashAtSend(dying, sends, seed % 4 > 1, true)));
                SimResult result = ClusterSim.run(new ClusterSim.Plan(protocol, List.of(), Map.of()), schedule);
                String run = protocol.type() + ", dead after " + sends + " frames, seed " + seed;
                result.orThrow(run);
                long delivered = result.history().all(Event.Delivered.class).stream()
                        .filter(event -> event.at().name().equals("c"))
                        .count();
                assertTrue(delivered > 100, run + ": the joiner has " + delivered + " messages");
            }
        }
    }
}
