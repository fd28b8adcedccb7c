package org.consort.simulation;

import static org.consort.testkit.sim.Schedule.at;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.consort.Force;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.StackChangeResult;
import org.consort.View;
import org.consort.host.ConsortNode;
import org.consort.host.HostInternals;
import org.consort.host.base.wire.CrashReport;
import org.consort.internal.FileTrees;
import org.consort.testkit.check.Event;
import org.consort.testkit.sim.Fault;
import org.consort.testkit.sim.NetworkConditions;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.SimResult;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a member that yields retains its copy of the group's state until it has received the state again. The
 * state therefore survives even if the only active member crashes in the meantime.
 */
class RetainedStateTest {

    private static List<Long> moments(long fromMillis, long toMillis, long stepMillis) {
        return Seeds.sample(LongStream.iterate(fromMillis, at -> at < toMillis, at -> at + stepMillis)
                .boxed()
                .toList());
    }

    private static Fault crash(String who, long restartMillis) {
        return new Fault.Kill(who, false, Fault.DiskFate.KEPT, restartMillis);
    }

    private static Fault powerLoss(String who, long restartMillis) {
        return new Fault.Kill(who, true, Fault.DiskFate.KEPT, restartMillis);
    }

    /**
     * Most members lose power. Another member continues with the remaining copies of the state, and crashes at an
     * arbitrary later moment.
     */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void state_survives_a_crash_of_the_member_that_continued_with_the_remaining_copies(boolean isRing) {
        for (long then : moments(2_500, 4_500, 25)) {
            List<Schedule.Timed> faults = new ArrayList<>();
            if (isRing) {
                faults.add(at(200, new Fault.Split(Set.of("a", "b"), 1_500)));
            }
            for (String who : List.of("c", "d", "e")) {
                faults.add(at(1_000, powerLoss(who, 1_000)));
            }
            faults.add(at(then, crash("a", 500)));
            keeps(isRing ? RingRuns::whole : QuorumRuns::whole, then, 5, faults);
        }
    }

    /** The third member was partitioned in the meantime, and is about to rejoin. */
    @Test
    void state_survives_a_crash_of_the_last_active_member_while_an_excluded_node_rejoins() {
        for (long then : moments(1_500, 2_500, 10)) {
            keeps(
                    RingRuns::whole,
                    then,
                    3,
                    List.of(
                            at(200, new Fault.Split(Set.of("c"), 1_300)),
                            at(1_000, crash("b", 3_000)),
                            at(then, crash("a", 1_000))));
        }
    }

    /** Covers a crash that occurs after the joiner has already received the whole state. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void state_survives_a_crash_of_the_sole_member_while_it_admits_a_joiner(boolean isRing) {
        for (long then : moments(1_050, 1_300, 5)) {
            keeps(
                    isRing ? RingRuns::whole : QuorumRuns::whole,
                    then,
                    1,
                    List.of(at(1_000, new Fault.Join("b")), at(then, crash("a", 1_000))));
        }
    }

    /** Node c is partitioned first, and is blocked with an old state. Node b is partitioned later, and yields to a. */
    @Test
    void blocked_member_adopts_the_newer_state_that_another_node_has_retained() {
        for (long then : moments(3_000, 3_600, 20)) {
            SimResult result = keeps(
                    RingRuns::whole,
                    then,
                    4,
                    List.of(
                            at(200, new Fault.Split(Set.of("c"), 4_000)),
                            at(1_200, new Fault.Split(Set.of("b"), 1_800)),
                            at(2_000, crash("d", 3_500)),
                            at(then, crash("a", 2_500))));

            List<View> views = result.history().all(Event.Began.class).stream()
                    .map(Event.Began::view)
                    .toList();
            long continued = views.stream()
                    .filter(view -> view.timeline() != views.get(0).timeline())
                    .mapToLong(View::index)
                    .findFirst()
                    .orElse(Long.MAX_VALUE);
            assertTrue(continued > 150, "c has about 40 entries; continued at " + continued + ", " + then);
        }
    }

    private static SimResult keeps(
            Function<Schedule, SimResult> runs, long seed, int members, List<Schedule.Timed> faults) {
        Schedule quiet = Schedule.quiet(seed, members);
        // The slower the network, the longer only one member has the state.
        NetworkConditions slow = new NetworkConditions(10_000_000, 20_000_000, 0, 0, 1 << 20);
        Schedule.Load load = new Schedule.Load(8_000, 20_000, 100, 1);
        Schedule schedule = new Schedule(seed, members, quiet.policy(), quiet.settings(), slow, load, List.of())
                .withExtraFaults(faults);

        SimResult result = runs.apply(schedule);

        result.orThrow("seed " + seed + ", " + faults);
        // If the group was bootstrapped again, the simulator records no final states.
        List<Event.FinalState> finalState = result.history().all(Event.FinalState.class);
        boolean hasOnlyOneHadIt =
                members == 1 && result.history().all(Event.Adopted.class).isEmpty();
        assertTrue(!finalState.isEmpty() || hasOnlyOneHadIt, () -> "the state was lost: " + faults);
        assertTrue(finalState.stream().allMatch(one -> one.status() == Event.Status.SETTLED), finalState::toString);
        return result;
    }

    /**
     * An excluded node retains the group's state until it has received the state again, and no entry that only one side
     * had is lost.
     */
    @Nested
    class Scripted extends Scenarios {

        /** The other machine never returns, so an operator must decide. */
        @Test
        void a_node_with_retained_state_can_be_forced_to_continue() {
            cluster.seeds("a", "b");
            cluster.keepsFiles = true;
            cluster.startAll("a");
            cluster.submit("a", "before");
            Group b = cluster.start("b");
            cluster.await("b has the state", () -> b.stateDetail().contains("waiting for a view"));
            cluster.jvm("a").dropCrashReports();
            cluster.kill("a");
            cluster.await("b looks for others", () -> b.stateDetail().contains("--force"));
            assertTrue(b.stateDetail().matches(".*Bring the missing nodes back.*--force.*"), b.stateDetail());
            assertTrue(ConsortNode.hasLastCopy(b));

            CompletableFuture<Outcome<StackChangeResult>> outcome =
                    Outcome.of(b.admin().changeStack(b.stack(), Force.IF_BLOCKED));
            cluster.await("an outcome", outcome::isDone);
            assertTrue(outcome.join() instanceof Outcome.Done, () -> String.valueOf(outcome.join()));
            cluster.awaitTogether("b");
            assertEquals(List.of("before"), cluster.history("b").entries);
        }

        /**
         * Forcing a node that is about to rejoin must not discard the entries that the group has ordered since the node
         * was excluded.
         */
        @Test
        void force_of_retained_state_is_refused_while_a_member_is_reachable() {
            cluster.startAll("a", "b", "c");
            for (int delay :
                    Seeds.sample(IntStream.range(0, 134).mapToObj(i -> 3 * i).toList())) {
                cluster.cutBoth("c", "a");
                cluster.cutBoth("c", "b");
                cluster.awaitTogether("a", "b");
                cluster.submit("a", "newer " + delay);
                cluster.heal();
                Group c = cluster.group("c");
                cluster.await("c joins again", () -> c.state() == Group.State.JOINING);
                cluster.run(delay);

                CompletableFuture<Outcome<StackChangeResult>> outcome =
                        Outcome.of(c.admin().changeStack(c.stack(), Force.IF_BLOCKED));
                cluster.await("an outcome", outcome::isDone);
                assertFalse(outcome.join() instanceof Outcome.Done, () -> String.valueOf(outcome.join()));
                cluster.awaitTogether("a", "b", "c");
            }
        }

        /**
         * An operator forces the oldest copy of the state to continue. That copy eventually has more entries than the
         * state that another node has retained.
         */
        @Test
        void retained_state_that_the_forced_group_lacks_is_saved_to_a_rescue_file() throws IOException {
            withStateRetainedAtC();
            List<Path> files = cluster.rescueFiles("c");

            force("d", Force.IF_BLOCKED);
            for (int i = 0; i < 20; i++) {
                cluster.submit("d", "new " + i);
            }
            assertSaves(files, "kept");
        }

        @Test
        void the_status_names_a_rescue_file_until_it_is_removed() throws IOException {
            withStateRetainedAtC();
            List<Path> files = cluster.rescueFiles("c");
            force("d", Force.IF_BLOCKED);
            assertSaves(files, "kept");
            assertEquals(files, cluster.group("c").status().rescueFiles());

            cluster.kill("c");
            Group restarted = cluster.start("c");
            assertEquals(files, restarted.status().rescueFiles());
            Files.delete(files.get(0));
            cluster.await("no file", () -> restarted.status().rescueFiles().isEmpty());
        }

        @Test
        void node_retains_its_state_until_the_rescue_file_is_written() throws IOException {
            withStateRetainedAtC();
            List<Path> files = cluster.rescueFiles("c");
            Path directory = cluster.machine("c").dataDirectory();
            FileTrees.delete(directory);
            Files.createFile(directory);
            force("d", Force.IF_BLOCKED);
            cluster.heal();
            cluster.await("a condition", () -> cluster.group("c").status().has(Group.Condition.Kind.DISK_FAILING));

            assertTrue(ConsortNode.hasLastCopy(cluster.group("c")));
            Files.delete(directory);
            cluster.await("the file", () -> !files.isEmpty());
            assertSaves(files, "kept");
            assertFalse(cluster.group("c").status().has(Group.Condition.Kind.DISK_FAILING));
        }

        @Test
        void retained_state_is_saved_to_a_rescue_file_if_a_model_fails_to_continue_with_it() throws IOException {
            withStateRetainedAtC();
            Group c = cluster.group("c");
            cluster.await("c looks for others", () -> c.stateDetail().contains("--force"));
            c.admin().changeStack(c.stack(), Force.IF_BLOCKED);
            cluster.await("c restores", () -> c.stateDetail().contains("restoring"));

            cluster.history("c").misreadsIn = "viewChanged";
            cluster.run(100);

            assertEquals(Group.State.LEFT, c.state());
            try (Stream<Path> files = Files.list(cluster.machine("c").dataDirectory())) {
                Path saved = files.filter(file -> file.toString().endsWith(".backup"))
                        .findAny()
                        .orElseThrow();
                assertTrue(Files.readString(saved, StandardCharsets.ISO_8859_1).contains("kept"));
            }
        }

        /**
         * The node continued with its retained state. The other side may lack all of that state, not only the entries
         * that the node has ordered since.
         */
        @Test
        void member_forced_with_retained_state_writes_all_of_it_to_a_rescue_file_when_its_side_yields()
                throws IOException {
            withStateRetainedAtC();
            Group c = cluster.group("c");
            cluster.await("c looks for others", () -> c.stateDetail().contains("--force"));
            force("c", Force.IF_BLOCKED);
            cluster.submit("c", "later");
            List<Path> files = cluster.rescueFiles("c");
            force("d", Force.IF_BLOCKED);
            force("d", Force.EVEN_IF_ORDERING);

            assertSaves(files, "kept", "later");
        }

        /**
         * The member has log entries only for the time since it joined. If it must yield to a forced side, that side
         * lacks earlier entries as well.
         */
        @Test
        void member_that_joined_after_a_split_writes_the_whole_state_to_a_rescue_file_when_its_side_yields()
                throws IOException {
            cluster.seeds("a", "b", "c", "d");
            cluster.startAll("a", "b", "c");
            cutOff("c");
            cluster.awaitTogether("a", "b");
            cluster.submit("a", "before d");
            cluster.start("d");
            cluster.awaitTogether("a", "b", "d");
            cluster.submit("d", "after d");
            cluster.kill("a");
            cluster.awaitTogether("b", "d");
            cluster.kill("b");
            cluster.awaitTogether("d");
            List<Path> files = cluster.rescueFiles("d");
            force("c", Force.IF_BLOCKED);

            assertSaves(files, "before d", "after d");
        }

        /**
         * Other nodes wait for a node that has retained the group's state, but not for a node that has only its files.
         */
        @Test
        void crash_report_of_a_rejoining_node_says_that_it_has_retained_the_state() {
            withStateRetainedAtC();
            Group c = cluster.group("c");
            cluster.await("c has read its last view", () -> c.stateDetail().contains("--force"));

            assertEquals(
                    List.of(true),
                    HostInternals.member(c).context().notes().reports().stream()
                            .map(CrashReport::isRetained)
                            .toList());
        }

        /** The crash report in the node's last view on disk is older, and does not mention the retained state. */
        @Test
        void members_that_restart_wait_for_a_node_that_was_rejoining_with_retained_state() {
            cluster.seeds("a", "b");
            cluster.settings = cluster.settings.with("recent.log.limit.bytes", "0");
            cluster.keepsFiles = true;
            cluster.startAll("a", "b", "c");
            cluster.submit("c", "kept");
            cutOff("c");
            cluster.awaitTogether("a", "b");
            List.of("a", "b").forEach(name -> cluster.jvm(name).hold("transfer"));
            cluster.heal();
            cluster.await("c joins again", () -> cluster.group("c").state() == Group.State.JOINING);
            cluster.run(2_000);
            cutOff("c");

            List.of("a", "b").forEach(cluster::kill);
            List.of("a", "b").forEach(cluster::start);
            cluster.run(30_000);

            assertEquals(Group.State.JOINING, cluster.group("a").state(), "it has bootstrapped an empty group");
            cluster.heal();
            cluster.awaitTogether("a", "b", "c");
            assertEquals(List.of("kept"), cluster.history("a").entries);
        }

        /** Forcing the group would leave the other node out permanently, although only a setting is wrong. */
        @Test
        void member_that_is_denied_access_advises_checking_the_security_setting_instead_of_forcing() {
            cluster.seeds("a", "b");
            cluster.keepsFiles = true;
            cluster.secret("one");
            cluster.startAll("a", "b");
            cluster.jvm("b").dropCrashReports();
            cluster.kill("b");
            Group a = cluster.group("a");
            cluster.await("advice", () -> a.stateDetail().contains("--force"));

            cluster.secret("other");
            Group b = cluster.start("b");
            cluster.await("the denial", () -> a.stateDetail().contains("denies access to this node"));
            assertTrue(
                    a.stateDetail().contains("'security'") && !a.stateDetail().contains("--force"), a.stateDetail());
            cluster.await("advice", () -> b.stateDetail().contains("secrets"));
            assertFalse(b.stateDetail().contains("bootstrap=always"), b.stateDetail());
        }

        /**
         * Sets up a state in which only c has retained the entry "kept", d is partitioned and lacks that entry, and a
         * and b are dead.
         */
        private void withStateRetainedAtC() {
            cluster.seeds("a", "b", "c", "d");
            cluster.keepsFiles = true;
            cluster.startAll("a", "b", "c", "d");
            cutOff("d");
            cluster.awaitTogether("a", "b", "c");
            cluster.submit("a", "kept");
            cluster.await("c has it", () -> cluster.history("c").entries.contains("kept"));
            cutOff("c");
            cluster.awaitTogether("a", "b");
            cluster.heal();
            cutOff("d");
            Group c = cluster.group("c");
            cluster.await("c joins again", () -> c.state() == Group.State.JOINING);
            cluster.kill("a");
            cluster.kill("b");
        }

        /**
         * Heals the network, so that c yields to d or d yields to c. Asserts that exactly one rescue file is written
         * and that it contains these entries.
         */
        private void assertSaves(List<Path> files, String... entries) throws IOException {
            cluster.heal();
            cluster.awaitTogether("c", "d");
            cluster.run(1_000);

            assertEquals(1, files.size());
            String saved = Files.readString(files.get(0), StandardCharsets.ISO_8859_1);
            assertTrue(List.of(entries).stream().allMatch(saved::contains), files::toString);
        }

        private void force(String name, Force how) {
            Group group = cluster.group(name);
            CompletableFuture<Outcome<StackChangeResult>> outcome =
                    Outcome.of(group.admin().changeStack(group.stack(), how));
            cluster.await("an outcome", outcome::isDone);
            assertTrue(outcome.join() instanceof Outcome.Done, () -> String.valueOf(outcome.join()));
        }

        private void cutOff(String name) {
            for (String other : List.of("a", "b", "c", "d")) {
                if (!other.equals(name)) {
                    cluster.cutBoth(name, other);
                }
            }
        }
    }
}
