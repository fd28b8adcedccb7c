package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.stream.Collectors;
import org.consort.View;
import org.consort.testkit.check.Event;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.RandomSchedules;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.SimResult;
import org.junit.jupiter.api.Test;

/**
 * A partition heals, and a machine fails while the links are being restored. The other members must continue without
 * that machine.
 */
class HealedPartitionTest {

    /** The suspicion timeout of a simulated group. */
    private static final int SUSPICION_MILLIS = 250;

    private static final long CUT_MILLIS = 2_000;
    private static final long HEALED_MILLIS = 1_000 + CUT_MILLIS;

    /** All links are cut at the same time, as when a network switch restarts. */
    @Test
    void survivors_continue_if_a_machine_fails_after_all_links_were_cut() {
        for (long seed = 1; seed <= Seeds.scaled(250); seed++) {
            List<Schedule.Timed> cuts = new ArrayList<>();
            for (int i = 0; i < 3; i++) {
                cuts.add(Schedule.at(1_000, new Fault.Split(Set.of(RandomSchedules.name(i)), CUT_MILLIS)));
            }
            pass(seed, 3, cuts);
        }
    }

    /**
     * Only some members notice the outage. The first link that is restored leads to a machine that fails soon
     * afterwards.
     */
    @Test
    void survivors_continue_if_a_machine_fails_after_an_outage_as_long_as_the_suspicion_timeout() {
        for (long seed = 1; seed <= Seeds.scaled(250); seed++) {
            Random random = new Random(seed);
            String lost = lost(seed, 3);
            String first = lost(seed + 1, 3);
            String last = lost(seed + 2, 3);
            int outage = SUSPICION_MILLIS - 50 + random.nextInt(100);
            List<Schedule.Timed> cuts = new ArrayList<>();
            cut(cuts, lost, first, outage);
            cut(cuts, lost, last, outage + random.nextInt(SUSPICION_MILLIS / 2));
            cut(cuts, first, last, outage + random.nextInt(SUSPICION_MILLIS / 2));
            pass(seed, 3, cuts, 1_000 + outage + random.nextInt(SUSPICION_MILLIS) - HEALED_MILLIS);
        }
    }

    private static void cut(List<Schedule.Timed> cuts, String one, String other, int millis) {
        cuts.add(Schedule.at(1_000, new Fault.Cut(one, other, millis)));
        cuts.add(Schedule.at(1_000, new Fault.Cut(other, one, millis)));
    }

    /** The link between two of the members is never restored, and one of these two members fails. */
    @Test
    void survivors_continue_if_a_machine_fails_while_links_are_restored_one_by_one() {
        List<String> names = List.of("a", "b", "c");
        for (long seed = 1; seed <= Seeds.scaled(250); seed++) {
            Random random = new Random(seed);
            String lost = lost(seed, 3);
            String unheard = names.get((int) (seed + 1) % 3);
            List<Schedule.Timed> cuts = new ArrayList<>();
            for (String from : names) {
                for (String to : names) {
                    boolean returns = !(Set.of(lost, unheard).contains(from)
                            && Set.of(lost, unheard).contains(to));
                    long millis = returns ? CUT_MILLIS + random.nextInt(100) : 60_000;
                    cuts.add(Schedule.at(1_000, new Fault.Cut(from, to, millis)));
                }
            }
            pass(seed, 3, cuts, random.nextInt(400));
        }
    }

    /**
     * Each of five members can reach only its neighbours in a chain, so no three members can form a ring, and all must
     * wait. Occasionally, three members form a view before the first notices that it cannot reach the third, and then
     * exclude one more member. This happened in 22 of 400 runs, and in 33 of 50 runs when the coordinator did not wait.
     */
    @Test
    void members_connected_only_in_a_chain_rarely_shrink_the_view_below_three() {
        int small = 0;
        for (long seed = 1; seed <= Seeds.scaled(50); seed++) {
            List<Schedule.Timed> cuts = new ArrayList<>();
            for (int from = 0; from < 5; from++) {
                for (int to = 0; to < 5; to++) {
                    if (Math.abs(from - to) > 1) {
                        Fault cut = new Fault.Cut(RandomSchedules.name(from), RandomSchedules.name(to), 6_000);
                        cuts.add(Schedule.at(1_000, cut));
                    }
                }
            }
            Schedule schedule = Schedule.quiet(seed, 5)
                    .load(new Schedule.Load(10_000, 20_000, 100, 1))
                    .withExtraFaults(cuts);

            SimResult result = RingRuns.whole(schedule);

            result.orThrow("seed " + seed);
            long fewest = result.history().all(Event.Installed.class).stream()
                    .map(Event.Installed::view)
                    .filter(view -> view.number() > 5)
                    .mapToLong(View::size)
                    .min()
                    .orElse(5);
            small += fewest < 3 ? 1 : 0;
        }
        assertTrue(
                small <= Seeds.scaled(10),
                small + " of " + Seeds.scaled(50) + " groups had views of fewer than three members");
    }

    @Test
    void survivors_continue_if_a_machine_fails_after_an_even_split() {
        for (long seed = 1; seed <= Seeds.scaled(150); seed++) {
            pass(seed, 4, List.of(Schedule.at(1_000, new Fault.Split(Set.of("a", "c"), CUT_MILLIS))));
        }
    }

    private static String lost(long seed, int members) {
        return RandomSchedules.name((int) seed % members);
    }

    private static void pass(long seed, int members, List<Schedule.Timed> cuts) {
        pass(seed, members, cuts, seed * 7 % 100);
    }

    private static void pass(long seed, int members, List<Schedule.Timed> cuts, long millisAfterwards) {
        String lost = lost(seed, members);
        long at = HEALED_MILLIS + millisAfterwards;
        Schedule schedule = Schedule.quiet(seed, members)
                .load(new Schedule.Load(10_000, 20_000, 100, 1))
                .withExtraFaults(cuts)
                .withExtraFaults(List.of(Schedule.at(at, new Fault.Kill(lost, true, Fault.DiskFate.KEPT, 60_000))));

        SimResult result = RingRuns.whole(schedule);

        result.orThrow("seed " + seed);
        Map<String, Long> delivered = result.history().all(Event.Delivered.class).stream()
                .filter(event -> !event.at().name().equals(lost))
                .collect(Collectors.groupingBy(event -> event.at().name(), Collectors.counting()));
        // Each member submits 50 messages per second, for six more seconds.
        assertTrue(
                delivered.values().stream().allMatch(count -> count > 150L * members),
                "seed " + seed + ", lost " + lost + " at " + at + ": " + delivered);
    }
}
