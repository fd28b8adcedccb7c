package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import org.consort.testkit.check.Event;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.RandomSchedules;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.SimResult;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * All members but one crash. The last member continues as soon as it knows that the other members did not continue
 * without it.
 */
class LastMemberTest {

    private static final int RESTART_MILLIS = 4_000;

    /** The machines of the other members lose power at the same time. */
    @ParameterizedTest
    @ValueSource(ints = {2, 3, 4, 5})
    void last_member_continues_after_the_other_machines_have_restarted(int members) {
        for (long seed = 1; seed <= Seeds.scaled(20); seed++) {
            Map<String, Long> delivered = run(seed, members, new Fault.Crash("", false, RESTART_MILLIS), 0);

            long incarnations =
                    delivered.values().stream().filter(count -> count > 30).count();
            assertEquals(2 * members - 1, incarnations, "seed " + seed + ": " + delivered);
        }
    }

    /** Only the processes crash, either at the same time or one after the other. They are not restarted. */
    @ParameterizedTest
    @ValueSource(longs = {0, 1, 5, 20, 60, 200, 1_000})
    @Tag("full")
    void the_last_member_continues_at_once_when_the_processes_of_the_others_crash(long gapMillis) {
        for (long seed = 1; seed <= Seeds.scaled(20, 4); seed++) {
            int members = 2 + (int) seed % 4;
            Map<String, Long> delivered = run(seed, members, new Fault.Crash("", true, -1), gapMillis);

            long last = delivered.entrySet().stream()
                    .filter(entry -> entry.getKey().startsWith("a#"))
                    .mapToLong(Map.Entry::getValue)
                    .sum();
            assertTrue(last > 350, "seed " + seed + ": " + delivered);
        }
    }

    /**
     * Runs a group for 12 s. All members but the first crash after 1 s. Returns how many messages each incarnation
     * delivered.
     */
    private static Map<String, Long> run(long seed, int members, Fault.Crash how, long gapMillis) {
        List<Schedule.Timed> faults = new ArrayList<>();
        for (int i = 1; i < members; i++) {
            String who = RandomSchedules.name(i);
            faults.add(Schedule.at(1_000 + i * gapMillis, new Fault.Crash(who, how.evident(), how.restartMillis())));
        }
        Schedule schedule = Schedule.quiet(seed, members)
                .load(new Schedule.Load(12_000, 20_000, 100, 1))
                .withExtraFaults(faults);

        SimResult result = RingRuns.whole(schedule);

        result.orThrow("seed " + seed);
        Map<String, Long> delivered = result.history().all(Event.Delivered.class).stream()
                .collect(Collectors.groupingBy(event -> event.at().toString(), Collectors.counting()));
        assertEquals(
                1,
                delivered.keySet().stream().filter(id -> id.startsWith("a#")).count(),
                "the first member stays: " + delivered);
        return delivered;
    }
}
