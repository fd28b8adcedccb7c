package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.consort.Member;
import org.consort.quorum.QuorumFactory;
import org.consort.ring.RingFactory;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.testkit.check.Event;
import org.consort.testkit.sim.ClusterSim;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.SimResult;
import org.consort.testkit.sim.Trace;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * With the default timeouts, a client on the majority side never waits for more than 400 ms while members are silent:
 * not when the failure begins, not when they are excluded, and not when they return. The normal build runs one case for
 * each protocol and failure. {@code -Dconsort.silent.rounds=6} runs all of them: each set of victims, with each
 * duration and load.
 */
class SilentMemberTest {

    private static final long LIMIT_MILLIS = 400;
    private static final int ROUNDS = Integer.getInteger("consort.silent.rounds", 0);

    /**
     * The durations of the failures. A failure ends before the suspicion timeout, at about that timeout, or after the
     * exclusion.
     */
    private static final long[] DURATIONS_MILLIS = {3_000, 700, 2_000};

    private static final long REJOIN_MILLIS = 1_500;

    /** The production defaults, which the simulator would otherwise shorten. */
    private static final Map<String, String> PRODUCTION =
            Map.of("suspicion.timeout.ms", "2000", "heartbeat.ms", "200", "join.retry.ms", "200", "damping.ms", "1000");

    /**
     * A protocol with its settings, plus the settings under which the load quickly fills the backlog for a silent
     * member.
     */
    enum Stack {
        QUORUM(new QuorumFactory(), Map.of(), Map.of("quorum.log.bytes", "65536")),
        DURABLE_QUORUM(new QuorumFactory(), Map.of("quorum.storage", "durable"), Map.of("quorum.log.bytes", "65536")),
        RING(new RingFactory(), Map.of(), Map.of("ring.backlog.bytes", "1000000"));

        // The plan is effectively immutable, because factories have no state.
        @SuppressWarnings("ImmutableEnumChecker")
        final ClusterSim.Plan plan;

        @SuppressWarnings("ImmutableEnumChecker")
        private final Map<String, String> saturated;

        Stack(ProtocolFactory protocol, Map<String, String> settings, Map<String, String> saturated) {
            boolean durable = settings.containsValue("durable");
            this.plan = new ClusterSim.Plan(
                            List.of(protocol), List.of(), PRODUCTION, Optional.of(left -> false), durable)
                    .with(settings);
            this.saturated = saturated;
        }
    }

    /** The kinds of failure that the victims suffer. */
    enum Failure {
        PAUSE,
        POWER_LOSS,
        PARTITION,
        /** The victims can send, but receive nothing. */
        DEAF,
        /** The victims can receive, but everything that they send is lost. */
        MUTE,
        /** Only the link from the oldest member to the victims fails. */
        LINK_FROM_OLDEST,
        /** Only the link from the victims to the oldest member fails. */
        LINK_TO_OLDEST;

        boolean isOfOneLink() {
            return this == LINK_FROM_OLDEST || this == LINK_TO_OLDEST;
        }

        /**
         * Returns the faults that cause this failure at one victim.
         *
         * @param others the members that are not victims, oldest first
         */
        Stream<Fault> of(String victim, List<String> others, long millis) {
            return switch (this) {
                case PAUSE -> Stream.of(new Fault.Pause(victim, millis));
                case POWER_LOSS -> Stream.of(new Fault.Kill(victim, true, Fault.DiskFate.KEPT, millis));
                case PARTITION -> Stream.concat(DEAF.of(victim, others, millis), MUTE.of(victim, others, millis));
                case DEAF -> others.stream().map(other -> new Fault.Cut(other, victim, millis));
                case MUTE -> others.stream().map(other -> new Fault.Cut(victim, other, millis));
                case LINK_FROM_OLDEST -> DEAF.of(victim, others.subList(0, 1), millis);
                case LINK_TO_OLDEST -> MUTE.of(victim, others.subList(0, 1), millis);
            };
        }
    }

    /** A group size and the ranks of the victims. Rank 0 is the oldest member, which is the leader. */
    private record Victims(int members, Set<Integer> ranks) {}

    private static final List<Victims> VICTIMS = List.of(
            new Victims(3, Set.of(0)),
            new Victims(3, Set.of(1)),
            new Victims(3, Set.of(2)),
            new Victims(5, Set.of(0)),
            new Victims(5, Set.of(2)),
            new Victims(5, Set.of(0, 1)),
            new Victims(5, Set.of(1, 4)));

    static Stream<Arguments> table() {
        return Stream.of(Stack.values())
                .flatMap(stack -> Stream.of(Failure.values()).map(failure -> Arguments.of(stack, failure)));
    }

    @ParameterizedTest
    @MethodSource("table")
    @Tag("full")
    void clients_on_the_majority_side_wait_at_most_400_ms_when_members_fall_silent_or_return(
            Stack stack, Failure failure) {
        List<Victims> possible = VICTIMS.stream()
                .filter(victims -> !failure.isOfOneLink() || !victims.ranks().contains(0))
                .toList();
        List<String> tooLong = new ArrayList<>();
        int first = failure.ordinal() + 3 * stack.ordinal();
        for (int i = first; i < first + Math.max(1, ROUNDS * possible.size()); i++) {
            Victims victims = possible.get(i % possible.size());
            long seed = (long) i / possible.size() + i % possible.size();
            tooLong.addAll(
                    run(stack.plan.with(isSaturated(seed) ? stack.saturated : Map.of()), failure, victims, seed));
        }
        assertEquals(List.of(), tooLong);
    }

    /** The returning members' requests for the backlog were lost while their links were down. */
    @Test
    void ring_does_not_wait_for_timeouts_when_members_that_could_not_send_return() {
        assertEquals(
                List.of(),
                run(Stack.RING.plan.with(Stack.RING.saturated), Failure.MUTE, new Victims(5, Set.of(1, 4)), 97));
    }

    /**
     * A write waits for the election, and then for the exclusion of the silent follower, whose missing entries have
     * filled the log.
     */
    @Test
    void new_leader_does_not_wait_long_for_a_follower_that_failed_together_with_the_old_leader() {
        assertEquals(
                List.of(),
                run(Stack.QUORUM.plan.with(Stack.QUORUM.saturated), Failure.DEAF, new Victims(5, Set.of(0, 1)), 5));
    }

    /** In a ring of more than eight members, only a few members probe all the other members. */
    @ParameterizedTest
    @EnumSource(names = {"PAUSE", "DEAF"})
    @Tag("full")
    void clients_wait_at_most_400_ms_when_two_neighbours_fail_in_a_ring_of_nine(Failure failure) {
        assertEquals(List.of(), run(Stack.RING.plan, failure, new Victims(9, Set.of(0, 1)), 4));
    }

    @ParameterizedTest
    @EnumSource
    void check_of_the_400_ms_wait_limit_fails_if_the_response_timeout_is_450_ms(Stack stack) {
        ClusterSim.Plan slow = stack.plan.with(Map.of("response.timeout.ms", "450"));

        assertNotEquals(List.of(), run(slow, Failure.PAUSE, VICTIMS.get(0), 4));
    }

    private static boolean isSaturated(long seed) {
        return seed % 2 == 1;
    }

    /**
     * Simulates the failure, and returns a description for each unaffected member whose client had to wait longer than
     * the limit.
     */
    private static List<String> run(ClusterSim.Plan plan, Failure failure, Victims victims, long seed) {
        List<String> names = oldestFirst(plan, Schedule.quiet(seed, victims.members()));
        List<String> others = names.stream()
                .filter(name -> !victims.ranks().contains(names.indexOf(name)))
                .toList();
        long start = 200 + seed * 37 % 100;
        long millis = DURATIONS_MILLIS[(int) (seed % DURATIONS_MILLIS.length)] + seed * 53 % 300;
        long loadMillis = start + millis + REJOIN_MILLIS;
        Schedule schedule = Schedule.quiet(seed, victims.members())
                .load(new Schedule.Load(loadMillis, 25_000, isSaturated(seed) ? 8_000 : 100, 1, 25_000))
                .withExtraFaults(names.stream()
                        .filter(name -> !others.contains(name))
                        .flatMap(victim -> failure.of(victim, others, millis))
                        .map(fault -> Schedule.at(start, fault))
                        .toList());
        ClientWaits waits = new ClientWaits();
        String which = "seed " + seed + ", " + names + " without all but " + others + " from " + start + " for "
                + millis + " ms";
        ClusterSim.runOnce(plan, schedule, Trace.none(), waits).orThrow("SilentMemberTest, " + which);
        // A ring needs all its links, so it bypasses the member at one end of a broken link. That member may be the
        // oldest member, so do not check its waits.
        boolean eitherEnd = failure.isOfOneLink() && plan.protocols().get(0) instanceof RingFactory;
        return others.stream()
                .skip(eitherEnd ? 1 : 0)
                .filter(name -> waits.longest(name, loadMillis).millis() > LIMIT_MILLIS)
                .map(name -> "\n" + which + ": " + name + " " + waits.longest(name, loadMillis))
                .toList();
    }

    /**
     * Returns the member names, oldest first, from a dry run. The join order depends on the seed, but not on the load
     * or the faults that follow.
     */
    private static List<String> oldestFirst(ClusterSim.Plan plan, Schedule schedule) {
        SimResult result = ClusterSim.runOnce(plan, schedule.load(new Schedule.Load(0, 1_000, 1, 1)), Trace.none());
        List<Event.Installed> views = result.history().all(Event.Installed.class);
        return views.get(views.size() - 1).view().members().stream()
                .map(Member::name)
                .toList();
    }
}
