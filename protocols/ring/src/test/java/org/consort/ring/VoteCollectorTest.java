package org.consort.ring;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.Set;
import org.consort.spi.protocol.VotingProtocol;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.ProtocolSim;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.Trace;
import org.consort.testkit.sim.VirtualClock;
import org.junit.jupiter.api.Test;

class VoteCollectorTest {

    private static final long BALLOT = 9;

    private final Set<String> asked = new HashSet<>();

    /**
     * The predecessor enters the new view first. Its vote record must not reach the successor while the successor is
     * still in the previous view.
     */
    @Test
    void vote_started_during_a_view_change_gets_all_answers_even_if_a_successor_enters_the_view_late() {
        Schedule silent = Schedule.quiet(1, 3).load(new Schedule.Load(0, 0, 100, 1));
        ProtocolSim sim = new ProtocolSim(new RingFactory(), silent, Trace.last(200));
        sim.start();
        run(sim, 60);
        sim.tap((from, to, body) -> {
            if (body.get(0) == MessageKind.INSTALL
                    && to.name().equals("c")
                    && from.name().equals("a")) {
                sim.inject(new Fault.Cut("a", "c", 60));
            }
            boolean entered = body.get(0) == MessageKind.HELLO && body.get(9) == 2;
            if (entered && asked.add(from.name())) {
                sim.call(
                        from.name(),
                        machine -> ((VotingProtocol) machine).vote(BALLOT, ByteBuffer.wrap(new byte[] {1})));
            }
        });
        sim.inject(new Fault.Join("d"));
        run(sim, 1_000);
        Set<Integer> answered = new HashSet<>();
        sim.tallies().forEach(tally -> answered.addAll(tally.answers().keySet()));
        assertEquals(Set.of(0, 1, 2, 3), answered);
        sim.result().orThrow("");
    }

    private static void run(ProtocolSim sim, long millis) {
        sim.until(sim.clock().nowNanos() + millis * VirtualClock.MILLI, () -> false);
    }
}
