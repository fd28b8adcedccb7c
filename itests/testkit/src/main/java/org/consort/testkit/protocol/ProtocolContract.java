package org.consort.testkit.protocol;

import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.consort.Delivery;
import org.consort.View;
import org.consort.testkit.sim.CrashPoints;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.NetworkConditions;
import org.consort.testkit.sim.ProtocolSim;
import org.consort.testkit.sim.RandomSchedules;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.SeededRandom;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.SimResult;
import org.consort.testkit.sim.Trace;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * The contract test suite for a protocol. Extend it and return the factory. It tests every guarantee of
 * {@link org.consort.spi.protocol.Protocol} with examples, with fixed and random seeds, and with a crash at every step
 * of a view change.
 *
 * <p>System properties: {@code consort.scale} multiplies the 300 fixed and 100 fresh {@linkplain Seeds seeds}; a value
 * below 1 also selects that fraction of the crash points. {@code consort.seed} is one seed to replay.
 * {@code golden.update=true} rewrites the transcripts. The test with fresh seeds has the JUnit tag {@code full}.
 *
 * <p>A protocol that is not {@linkplain org.consort.spi.protocol.ProtocolFactory#isDeterministic deterministic} runs in
 * real time, with the same faults and checkers, but with 12 fixed and 4 fresh seeds. The suite skips the tests that
 * need virtual time, and prints them with the reasons.
 */
public abstract class ProtocolContract extends MembershipClauses {

    /** Returns the folder with the transcripts, in the module's test resources. */
    protected java.nio.file.Path goldenFolder() {
        return java.nio.file.Path.of(
                "src", "test", "resources", "golden", factory().type());
    }

    /** Returns the schedule for a seed, with the settings for this protocol. */
    protected Schedule schedule(long seed) {
        Schedule drawn = RandomSchedules.of(seed);
        Schedule schedule = policies().contains(drawn.policy()) ? drawn : drawn.policy(View.Policy.MAJORITY);
        return schedule.settings(settings(new SeededRandom(seed + 1), schedule.members(), schedule.policy()));
    }

    Stream<Seeds.Chunk> chunks() {
        return isRealTime() ? Seeds.fixed(12).mapToObj(seed -> new Seeds.Chunk(seed, seed)) : Seeds.chunks(300);
    }

    @ParameterizedTest
    @MethodSource("chunks")
    protected void schedules_of_fixed_seeds_violate_no_property(Seeds.Chunk seeds) {
        seeds.forEach(this::passSeed);
    }

    @Test
    @Tag("full")
    protected void schedules_of_fresh_seeds_violate_no_property() {
        Seeds.fresh(getClass().getSimpleName(), isRealTime() ? 4 : 100).forEach(this::passSeed);
    }

    private void passSeed(long seed) {
        ProtocolSim.run(protocol(), schedule(seed)).orThrow(replayCommand(seed));
    }

    @Test
    @EnabledIfSystemProperty(named = "consort.seed", matches = "-?\\d+")
    protected void replays_a_seed() {
        long seed = Long.getLong("consort.seed", 0);
        SimResult result =
                ProtocolSim.runOnce(protocol(), schedule(seed), Trace.last(Integer.getInteger("consort.trace", 2_000)));
        result.trace().forEach(System.out::println);
        result.orThrow(replayCommand(seed));
    }

    @Test
    protected void view_change_after_a_crash_stays_correct_if_another_member_crashes_while_sending_any_frame() {
        passSample(crashPoints(busy(21, 4), new Fault.Crash("a", true, -1)).singles());
        passSample(crashPoints(busy(22, 4), new Fault.Crash("c", true, -1)).singles());
    }

    @Test
    protected void view_change_after_a_suspicion_stays_correct_if_a_member_crashes_while_sending_any_frame() {
        passSample(crashPoints(busy(23, 4), new Fault.FalseSuspicion("b", "a", 400))
                .singles());
        passSample(
                crashPoints(busy(24, 3), new Fault.FalseSuspicion("a", "c", 60)).singles());
    }

    @Test
    protected void join_and_leave_stay_correct_if_a_member_crashes_while_sending_any_frame() {
        passSample(crashPoints(busy(25, 3), new Fault.Join("d")).singles());
        passSample(crashPoints(busy(26, 4), new Fault.Leave("a")).singles());
    }

    @Test
    protected void view_change_stays_correct_if_two_members_crash_while_sending_any_frames() {
        passSample(crashPoints(busy(27, 5), new Fault.Crash("a", true, -1)).pairs(200));
        passSample(crashPoints(busy(28, 4), new Fault.FalseSuspicion("b", "a", 300))
                .pairs(100));
        passSample(crashPoints(busy(29, 3), new Fault.Crash("b", true, 100)).pairs(100));
    }

    @Test
    protected void transcripts_match_the_reviewed_golden_files() {
        skipInRealTime("runs can't be repeated");
        Golden golden = new Golden(goldenFolder());
        golden.check("three-submit", transcript(silent(31, 3), List.of()));
        golden.check("oldest-dies", transcript(silent(32, 3), List.of(new Fault.Crash("a", true, -1))));
        golden.check("joiner", transcript(silent(33, 2), List.of(new Fault.Join("c"))));
        golden.check("leaver", transcript(silent(34, 3), List.of(new Fault.Leave("b"))));
        golden.check("false-suspicion", transcript(silent(35, 3), List.of(new Fault.FalseSuspicion("b", "a", 300))));
        golden.check("minority", transcript(silent(36, 3), List.of(new Fault.Split(Set.of("c"), 600))));
    }

    private void passSample(List<Schedule> schedules) {
        Seeds.sample(schedules).forEach(this::pass);
    }

    private CrashPoints crashPoints(Schedule base, Fault trigger) {
        skipInRealTime("each run sends other frames, so its crash points can't be listed");
        return new CrashPoints(factory(), base.faults(at(60, trigger)), 60, 120);
    }

    private static Schedule busy(long seed, int members) {
        return Schedule.quiet(seed, members).load(new Schedule.Load(150, 25_000, 50, 1));
    }

    /**
     * Returns the trace of a run in which every member submits once, the given faults occur, and every remaining member
     * submits again.
     */
    private List<String> transcript(Schedule schedule, List<Fault> faults) {
        NetworkConditions still = new NetworkConditions(1_000_000, 1_000_000, 0, 0, 1 << 20);
        Schedule clear = new Schedule(
                schedule.seed(),
                schedule.members(),
                schedule.policy(),
                schedule.settings(),
                still,
                schedule.load(),
                List.of());
        ProtocolSim sim = new ProtocolSim(protocol(), clear, Trace.last(10_000));
        sim.start();
        run(sim, 100);
        List<String> names = new ArrayList<>(sim.sends().keySet());
        names.forEach(name -> sim.submit(name, Delivery.ATOMIC));
        run(sim, 2);
        faults.forEach(sim::inject);
        run(sim, 98);
        sim.sends().keySet().stream()
                .filter(name -> sim.view(name).isPresent())
                .forEach(name -> sim.submit(name, Delivery.ATOMIC));
        run(sim, 1_800);
        return pass(sim).trace();
    }
}
