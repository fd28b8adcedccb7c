package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import org.consort.quorum.QuorumFactory;
import org.consort.ring.RingFactory;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.testkit.check.Event;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.NetworkConditions;
import org.consort.testkit.sim.ProtocolSim;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.SimResult;
import org.consort.testkit.sim.TestedProtocol;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests groups on slow networks, such as members on different continents that must continue when one of them dies. */
class SlowNetworkTest {

    private static final long MILLI = 1_000_000;

    /** The parameter is the one-way latency in milliseconds. */
    @ParameterizedTest
    @ValueSource(longs = {20, 60, 100, 150})
    void members_with_high_latency_continue_after_one_member_dies(long delay) {
        NetworkConditions conditions = new NetworkConditions(delay * MILLI, (delay + 5) * MILLI, 0, 0, 1 << 20);
        for (ProtocolFactory protocol : List.of(new RingFactory(), new QuorumFactory())) {
            for (long seed = 1; seed <= Seeds.scaled(5); seed++) {
                Schedule quiet = Schedule.quiet(seed, 3);
                Schedule schedule = new Schedule(
                        seed,
                        3,
                        quiet.policy(),
                        quiet.settings(),
                        conditions,
                        new Schedule.Load(3_000, 20_000, 100, 1),
                        List.of(Schedule.at(500, new Fault.Crash("a", false, -1))));
                ProtocolSim.run(new TestedProtocol(protocol), schedule)
                        .orThrow(protocol.type() + " with " + delay + " ms, seed " + seed);
            }
        }
    }

    /** The joiner has applied every entry that has arrived, so only its sponsor can detect that it is behind. */
    @Test
    void a_joiner_is_not_admitted_while_the_group_writes_faster_than_its_link() {
        Schedule schedule = Schedule.quiet(1, 3)
                .load(new Schedule.Load(2_000, 1_000, 100, 1))
                .faults(Schedule.at(0, new Fault.Throttle("d", 20_000, 60_000)), Schedule.at(100, new Fault.Join("d")));

        SimResult result = RingRuns.whole(schedule);

        result.orThrow("SlowNetworkTest");
        List<Event> events = result.history().events();
        List<Event.Submitted> load = result.history().all(Event.Submitted.class);
        List<Event> underLoad = events.subList(0, events.indexOf(load.get(load.size() - 1)));
        assertTrue(underLoad.stream()
                .anyMatch(event ->
                        event instanceof Event.Adopted && event.at().name().equals("d")));
        assertTrue(underLoad.stream()
                .noneMatch(event ->
                        event instanceof Event.Installed next && next.view().size() == 4));
    }
}
