package org.consort.views;

import static org.junit.jupiter.api.Assertions.assertEquals;

import com.example.sequencer.SequencerFactory;
import java.util.List;
import org.consort.Member;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.ProtocolSim;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.Trace;
import org.consort.testkit.sim.VirtualClock;
import org.junit.jupiter.api.Test;

/**
 * Tests that suspicions raised by members other than the oldest also lead to a view change. The group is idle, so no member complains about missing acknowledgements.
 */
class BrokenLinkTest {

    private static final long FOREVER_MILLIS = 1_000_000;

    private final ProtocolSim sim = new ProtocolSim(
            new SequencerFactory(), Schedule.quiet(1, 5).load(new Schedule.Load(0, 0, 100, 1)), Trace.last(80));

    @Test
    void one_end_of_a_cut_link_between_two_younger_members_is_excluded() {
        start();
        sim.inject(new Fault.Cut("d", "e", FOREVER_MILLIS));
        sim.inject(new Fault.Cut("e", "d", FOREVER_MILLIS));
        run(2_000);

        assertEquals(4, namesAt("a").size());
        assertEquals(List.of("a", "b", "c"), namesAt("a").subList(0, 3));
        pass();
    }

    @Test
    void member_that_suspects_several_members_is_excluded_instead_of_those_members() {
        start();
        for (String other : List.of("c", "d")) {
            sim.inject(new Fault.Cut(other, "b", FOREVER_MILLIS));
        }
        run(2_000);

        assertEquals(List.of("a", "c", "d", "e"), namesAt("a"));
        pass();
    }

    @Test
    void oldest_member_is_excluded_if_a_younger_member_receives_nothing_from_it() {
        start();
        sim.inject(new Fault.Cut("a", "c", FOREVER_MILLIS));
        run(2_000);

        assertEquals(List.of("b", "c", "d", "e"), namesAt("b"));
        pass();
    }

    @Test
    void a_short_suspicion_between_younger_members_changes_no_view() {
        start();
        sim.inject(new Fault.FalseSuspicion("b", "c", 100));
        run(2_000);

        assertEquals(1, sim.view("a").orElseThrow().number());
        pass();
    }

    private void start() {
        sim.start();
        run(200);
    }

    private void run(long millis) {
        sim.until(sim.clock().nowNanos() + millis * VirtualClock.MILLI, () -> false);
    }

    private List<String> namesAt(String member) {
        return sim.view(member).orElseThrow().members().stream()
                .map(Member::name)
                .toList();
    }

    private void pass() {
        sim.result().orThrow("mvn test -Dtest=BrokenLinkTest");
    }
}
