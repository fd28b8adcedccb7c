package com.example.sequencer;

import org.consort.testkit.sim.Seeds;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.consort.ProtocolStack;
import org.consort.testkit.sim.ClusterSim;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.RandomSchedules;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.SeededRandom;
import org.junit.jupiter.api.Test;

/** Runs the protocol in whole nodes, and changes the stack while faults happen: this tests the handover between epochs. */
class SequencerNodesTest {

    private static final int SEEDS = Seeds.scaled(15);

    @Test
    void group_keeps_its_guarantees_while_sequencer_settings_change_under_random_faults() {
        ClusterSim.Plan plan = new ClusterSim.Plan(new SequencerFactory(), List.of(), Map.of());
        for (long seed = 1; seed <= SEEDS; seed++) {
            ClusterSim.run(plan, schedule(seed)).orThrow("mvn test -Dtest=SequencerNodesTest");
        }
    }

    /** Returns the random fault schedule for this seed, with three stack changes added. */
    private static Schedule schedule(long seed) {
        Schedule drawn = RandomSchedules.of(seed);
        SeededRandom random = new SeededRandom(seed + 2);
        List<Schedule.Timed> changes = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            String who = RandomSchedules.name(random.below(drawn.members()));
            ProtocolStack other =
                    new ProtocolStack(SequencerFactory.TYPE, Map.of("window.bytes", "" + random.between(1, 1 << 19)));
            changes.add(Schedule.at(random.between(0, drawn.load().millis()), new Fault.ChangeStack(who, other)));
        }
        return drawn.withExtraFaults(changes);
    }
}
