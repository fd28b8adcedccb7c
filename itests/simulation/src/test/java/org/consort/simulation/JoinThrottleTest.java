package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.consort.Group;
import org.consort.View;
import org.consort.quorum.QuorumFactory;
import org.consort.ring.RingFactory;
import org.consort.spi.Settings;
import org.consort.spi.model.Entry;
import org.consort.spi.model.Model;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.model.Snapshot;
import org.consort.spi.model.StateMachine;
import org.consort.spi.model.StateMachineContext;
import org.consort.testkit.check.Event;
import org.consort.testkit.sim.Application;
import org.consort.testkit.sim.ClusterSim;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.RandomSchedules;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.SimResult;
import org.consort.testkit.sim.Trace;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A node joins over a link that is slower than the group's writes. */
class JoinThrottleTest {

    private static final long SEEDS = Seeds.scaled(1);
    private static final String LOWEST = "16384";
    private static final Schedule.Timed[] SLOW_JOINER = {
        Schedule.at(0, new Fault.Throttle("d", 200_000, 60_000)), Schedule.at(100, new Fault.Join("d"))
    };

    /**
     * A model whose state has this many bytes. Without such a state, the joiner would be admitted before it could fall
     * behind.
     */
    private record Padding(int bytes) implements ModelFactory, Model, StateMachine {
        @Override
        public String name() {
            return "padding";
        }

        @Override
        public Class<?> type() {
            return Padding.class;
        }

        @Override
        public Model create(Settings settings, Group group) {
            return this;
        }

        @Override
        public Object api() {
            return this;
        }

        @Override
        public StateMachine machine(StateMachineContext context) {
            return this;
        }

        @Override
        public void viewChanged(View view) {}

        @Override
        public ByteBuffer apply(Entry entry) {
            throw new AssertionError("nobody submits to this model");
        }

        @Override
        public Snapshot snapshot() {
            return out -> out.write(new byte[bytes]);
        }

        @Override
        public void restore(InputStream in) throws IOException {
            in.readAllBytes();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"ring", "quorum"})
    void slow_joiner_is_admitted_while_the_load_continues(String protocol) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            assertTrue(isAdmittedUnderLoad(protocol, schedule(seed), LOWEST), "seed " + seed);
        }
    }

    @Test
    void slow_joiner_is_not_admitted_under_load_if_throttling_is_disabled() {
        assertFalse(isAdmittedUnderLoad("ring", schedule(1), "1000000000"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"ring", "quorum"})
    void nothing_is_lost_if_a_node_fails_while_writes_are_throttled(String protocol) {
        for (long seed = 1; seed <= SEEDS; seed++) {
            String who = RandomSchedules.name((int) ((seed - 1) % 4));
            Fault fault = seed % 3 == 0 ? new Fault.Pause(who, 700) : new Fault.Crash(who, seed % 3 == 2, -1);
            Schedule.Timed timed = Schedule.at(500 + seed * 137 % 1_500, fault);
            isAdmittedUnderLoad(protocol, schedule(seed).withExtraFaults(List.of(timed)), LOWEST);
        }
    }

    /**
     * The state transfer takes one second on the joiner's link. In the last two cases, the group writes faster than
     * that link can carry.
     */
    @ParameterizedTest
    @CsvSource({
        "ring, 8, 50000, 1500",
        "quorum, 20, 50000, 1500",
        "ring, 100, 50000, 1500",
        "ring, 8, 2000, 5000",
        "quorum, 8, 2000, 5000"
    })
    @Tag("full")
    void joiner_on_a_slow_link_receives_the_state_only_once_and_the_groups_writes_do_not_pause(
            String protocol, int megabits, int gapMicros, long millis) {
        int bytesPerSecond = megabits * 125_000;
        ClusterSim.Plan plan = new ClusterSim.Plan(
                List.of(protocol.equals("ring") ? new RingFactory() : new QuorumFactory()),
                List.of(new Padding(bytesPerSecond)),
                Map.of("suspicion.timeout.ms", "2000"),
                Optional.of(left -> false));
        Schedule schedule = Schedule.quiet(1, 3)
                .load(new Schedule.Load(millis, gapMicros, 2_000, 1))
                .faults(
                        Schedule.at(0, new Fault.Throttle("d", bytesPerSecond, 60_000)),
                        Schedule.at(100, new Fault.Join("d")));
        List<Long> writeNanos = new ArrayList<>();
        SimResult result = ClusterSim.runOnce(plan, schedule, Trace.none(), new Application() {
            @Override
            public void started(Process process) {}

            @Override
            public void answered(Answer answer) {
                if (answer.node().equals("b") && answer.outcome().isDone()) {
                    writeNanos.add(answer.nowNanos());
                }
            }
        });
        result.orThrow("JoinThrottleTest");

        assertTrue(isAdmittedUnderLoad(result));
        assertEquals(
                1,
                result.history().all(Event.Adopted.class).stream()
                        .filter(event -> event.at().name().equals("d"))
                        .count());
        long pauseNanos = IntStream.range(1, writeNanos.size())
                .mapToLong(i -> writeNanos.get(i) - writeNanos.get(i - 1))
                .max()
                .orElseThrow();
        assertTrue(pauseNanos <= 250_000_000, pauseNanos + " ns");
    }

    private static Schedule schedule(long seed) {
        return Schedule.quiet(seed, 3)
                .load(new Schedule.Load(5_000, 10_000, 2_000, 1))
                .faults(SLOW_JOINER);
    }

    /**
     * Runs the schedule and returns true if the joiner was admitted before the load ended. Throws if a checker finds a
     * violation.
     */
    private static boolean isAdmittedUnderLoad(String protocol, Schedule schedule, String lowestRate) {
        ClusterSim.Plan plan = new ClusterSim.Plan(
                List.of(protocol.equals("ring") ? new RingFactory() : new QuorumFactory()),
                List.of(new Padding(100_000)),
                Map.of("transfer.throttle.min.bytes", lowestRate),
                Optional.of(left -> false),
                false);
        SimResult result = ClusterSim.runOnce(plan, schedule, Trace.none(), process -> {});
        result.orThrow("JoinThrottleTest, seed " + schedule.seed());
        return isAdmittedUnderLoad(result);
    }

    private static boolean isAdmittedUnderLoad(SimResult result) {
        List<Event> events = result.history().events();
        List<Event.Submitted> load = result.history().all(Event.Submitted.class);
        return events.subList(0, events.indexOf(load.get(load.size() - 1))).stream()
                .anyMatch(event -> event instanceof Event.Installed next
                        && next.view().member("d").isPresent());
    }
}
