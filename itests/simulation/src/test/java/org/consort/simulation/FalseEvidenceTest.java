package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.consort.testkit.check.Event;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.RandomSchedules;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.SimResult;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A firewall or other device between the nodes refuses connections for a while, so that each side sees the other side's
 * ports as closed. At most one side may continue, and afterwards both sides must form one group again.
 */
class FalseEvidenceTest {

    @ParameterizedTest
    @ValueSource(strings = {"ring", "quorum"})
    void closed_ports_that_falsely_suggest_a_crash_during_a_partition_cause_no_split_brain(String protocol) {
        int nodes = protocol.equals("ring") ? 3 : 2;
        List<Schedule.Timed> faults = new ArrayList<>();
        faults.add(Schedule.at(500, new Fault.Split(Set.of("a"), 600)));
        for (int i = 1; i < nodes; i++) {
            String other = RandomSchedules.name(i);
            faults.add(Schedule.at(501, new Fault.FalseEvidence("a", other)));
            faults.add(Schedule.at(502, new Fault.FalseEvidence(other, "a")));
        }
        Schedule schedule = Schedule.quiet(3, nodes)
                .load(new Schedule.Load(4_000, 10_000, 100, 1))
                .faults(faults.toArray(Schedule.Timed[]::new));

        SimResult result = protocol.equals("ring") ? RingRuns.whole(schedule) : QuorumRuns.whole(schedule);

        result.orThrow("FalseEvidenceTest");
        assertEquals(
                nodes,
                result.history().all(Event.FinalState.class).stream()
                        .filter(end -> end.status() == Event.Status.SETTLED)
                        .count());
    }
}
