package org.consort.testkit.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.util.List;
import org.consort.testkit.check.Event;
import org.consort.testkit.sequencer.Bug;
import org.consort.testkit.sequencer.SequencerFactory;
import org.junit.jupiter.api.Test;

class ProtocolSimTest {

    /**
     * The simulation waits for the group to become idle at the end of a run. With a process that still generates load,
     * that would happen only by chance.
     */
    @Test
    void process_that_restarts_during_the_final_settling_phase_generates_no_load() {
        Schedule schedule = Schedule.quiet(1, 3).load(new Schedule.Load(1_000_000, 10_000, 100, 1, 10_000));
        ProtocolSim sim = new ProtocolSim(new SequencerFactory(Bug.NONE), schedule, Trace.last(1));
        sim.start();
        sim.until(100 * VirtualClock.MILLI, () -> false);
        sim.excluded(sim.members().get(2));

        sim.result().orThrow("ProtocolSimTest");

        assertEquals(3, sim.history().all(Event.FinalState.class).size());
        assertEquals(
                List.of(),
                sim.history().all(Event.Submitted.class).stream()
                        .filter(submitted -> submitted.at().incarnation() > 1)
                        .limit(1)
                        .toList());
        assertFalse(sim.history().all(Event.ReadRequested.class).stream()
                .anyMatch(read -> read.at().incarnation() > 1));
    }
}
