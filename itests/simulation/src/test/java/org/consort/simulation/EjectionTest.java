package org.consort.simulation;

import static org.consort.testkit.sim.VirtualClock.MILLI;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.consort.Group;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.quorum.QuorumFactory;
import org.consort.ring.RingFactory;
import org.consort.simulation.ControlWorkload.Application;
import org.consort.simulation.ControlWorkload.Flaw;
import org.consort.testkit.sim.ClusterSim;
import org.consort.testkit.sim.Schedule;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.SimResult;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Members whose state differs from the group's are ejected, and rejoin with the group's state, while the others
 * continue.
 */
class EjectionTest {

    private static final Schedule.Load LOAD = new Schedule.Load(3_000, 20_000, 100, 0.8);

    @Test
    void a_member_whose_result_differs_is_ejected_and_rejoins_with_equal_state() {
        for (String diverging : List.of("a", "c")) {
            pass(new Flaw(diverging, true, false));
        }
    }

    @Test
    void a_member_whose_commit_fails_ejects_itself_and_rejoins_with_equal_state() {
        for (String failing : List.of("a", "c")) {
            pass(new Flaw(failing, false, true));
        }
    }

    private static void pass(Flaw flaw) {
        for (int seed = 1; seed <= Seeds.scaled(6, 2); seed++) {
            String what = flaw + ", seed " + seed;
            ControlWorkload control = new ControlWorkload(flaw);
            ClusterSim.Plan plan = seed % 2 == 0
                    ? new ClusterSim.Plan(
                            new QuorumFactory(),
                            List.of(control),
                            Map.of("quorum.storage", "durable", "storage.log.bytes", "4096"))
                    : new ClusterSim.Plan(new RingFactory(), List.of(control), Map.of());
            SimResult result = ClusterSim.run(plan, Schedule.quiet(seed, 3).load(LOAD));
            result.orThrow(what);
            List<Application> settled = RejoinTest.settled(control, result);

            assertEquals(3, settled.size(), what);
            for (Application one : settled) {
                boolean flawed = one.group.self().name().equals(flaw.member());
                assertEquals(flawed ? 2 : 1, new HashSet<>(one.incarnations).size(), one.group.self() + ", " + what);
                assertTrue(!flawed || one.ledger.adopted > 0 && one.ledger.sinceAdopted > 0, what);
                assertEquals(settled.get(0).lines.texts, one.lines.texts, "lines, " + what);
                assertEquals(settled.get(0).ledger.texts, one.ledger.texts, "ledger, " + what);
                RejoinTest.told(one, seed);
            }
        }
    }

    /** Scripted tests in which a model ejects members from the group. */
    @Nested
    class Scripted extends Scenarios {

        @Test
        void member_that_ejects_itself_rejoins_with_a_new_incarnation_and_the_groups_state() {
            cluster.startAll("a", "b", "c");
            for (String name : List.of("c", "a")) {
                add("b", "before " + name);
                MemberId before = cluster.group(name).self();

                assertTrue(ejectSelf(name));
                awaitBack(name, before, "a", "b", "c");

                assertEquals(cluster.history("b").entries, cluster.history(name).entries);
            }
        }

        @Test
        void member_that_ejects_itself_from_a_group_of_two_does_not_block_the_other_member() {
            cluster.seeds("a", "b");
            cluster.startAll("a", "b");
            MemberId before = cluster.group("b").self();
            long began = cluster.nowNanos();

            ejectSelf("b");
            cluster.awaitTogether("a");

            assertTrue(cluster.nowNanos() - began < 1_000 * MILLI, "it was waited for");
            awaitBack("b", before, "a", "b");
        }

        @Test
        void member_ejected_by_a_log_entry_leaves_immediately() {
            cluster.startAll("a", "b", "c");
            MemberId before = cluster.group("c").self();
            long began = cluster.nowNanos();

            add("a", "eject c");
            cluster.awaitTogether("a", "b");

            assertTrue(cluster.nowNanos() - began < 1_000 * MILLI, "it was waited for");
            awaitBack("c", before, "a", "b", "c");
            assertEquals(List.of("eject c"), cluster.history("c").entries);
        }

        @Test
        void ejected_member_that_does_not_leave_by_itself_is_removed_by_the_other_members() {
            cluster.startAll("a", "b", "c");
            MemberId before = cluster.group("c").self();

            add("a", "eject c but c");
            cluster.awaitTogether("a", "b");
            awaitBack("c", before, "a", "b", "c");
        }

        @Test
        void repeatedly_ejected_member_backs_off_longer_each_time_and_reports_the_reason() {
            cluster.startAll("a", "b", "c");
            List<Long> waits = new ArrayList<>();
            for (int i = 0; i < 4; i++) {
                MemberId before = cluster.group("c").self();
                long began = cluster.nowNanos();
                ejectSelf("c");
                cluster.await("its end", () -> !cluster.group("c").self().equals(before));
                String why = cluster.group("c").stateDetail();
                assertTrue(why.contains("ejected: planted"), why);
                assertEquals(i > 0, why.contains("keeps happening"), why);
                awaitBack("c", before, "a", "b", "c");
                waits.add((cluster.nowNanos() - began) / MILLI);
            }

            assertTrue(waits.get(0) < 1_000 && waits.get(1) >= 1_000, "waits of " + waits + " ms");
            assertTrue(waits.get(2) >= 2_000 && waits.get(3) >= 4_000, "waits of " + waits + " ms");
        }

        @Test
        void last_member_stays_active_after_ejecting_itself_and_reports_the_reason() {
            cluster.seeds("a");
            cluster.startAll("a");
            MemberId before = cluster.group("a").self();

            ejectSelf("a");
            cluster.run(10_000);

            assertEquals(before, cluster.group("a").self());
            assertEquals(Group.State.ACTIVE, cluster.group("a").state());
            assertTrue(
                    cluster.group("a").stateDetail().contains("planted"),
                    cluster.group("a").stateDetail());
            add("a", "goes on");
        }

        @Test
        void group_keeps_its_state_if_all_members_eject_themselves_at_once() {
            cluster.startAll("a", "b", "c");
            add("a", "kept");
            long timeline = cluster.group("a").view().timeline();

            List.of("a", "b", "c").forEach(name -> ejectSelf(name));
            cluster.awaitTogether("a");
            cluster.awaitTogether("a", "b", "c");
            add("a", "goes on");
            cluster.run(100);

            assertEquals(timeline, cluster.group("a").view().timeline());
            for (String name : List.of("a", "b", "c")) {
                assertEquals(List.of("kept", "goes on"), cluster.history(name).entries, name);
            }
        }

        @Test
        void ejected_member_accepts_no_submissions_and_answers_no_votes_while_it_leaves() {
            cluster.startAll("a", "b", "c");
            ejectSelf("a");
            cluster.run(10);

            CompletableFuture<Outcome<ByteBuffer>> late = cluster.history("a").add("late");
            add("b", "vote");
            cluster.run(100);

            assertInstanceOf(Outcome.NotExecuted.class, late.join());
            assertTrue(cluster.history("b").tallies.values().stream().noneMatch(t -> t.containsValue("a")));
            cluster.awaitTogether("b", "c");
        }

        @ParameterizedTest
        @ValueSource(booleans = {false, true})
        void wrong_state_does_not_survive_a_restart_of_the_ejected_process(boolean isFoundDuringSnapshot) {
            assumeTrue(protocol.equals("quorum"), "only the quorum protocol is durable");
            cluster.keepsFiles = true;
            cluster.settings = cluster.settings
                    .with("quorum.storage", "durable")
                    .with("storage.log.bytes", "4096")
                    .with("suspicion.timeout.ms", "10000");
            cluster.startAll("a", "b", "c");
            cluster.run(3_000);

            // The oldest member applies entries for a while before it leaves.
            cluster.history("a").entries.add("wrong");
            if (isFoundDuringSnapshot) {
                cluster.history("a").whileSaving = () -> ejectSelf("a");
            } else {
                ejectSelf("a");
            }
            for (int i = 0; i < 10; i++) {
                add("b", "x".repeat(1_000));
            }
            cluster.run(4_000);
            cluster.kill("a");
            cluster.start("a");
            cluster.awaitTogether("a", "b", "c");

            assertEquals(cluster.history("b").entries, cluster.history("a").entries);
        }

        private boolean ejectSelf(String name) {
            return cluster.history(name).context.eject(cluster.group(name).self(), "planted");
        }

        private void add(String at, String text) {
            CompletableFuture<Outcome<ByteBuffer>> outcome = cluster.history(at).add(text);
            cluster.await("an outcome", outcome::isDone);
            assertInstanceOf(Outcome.Done.class, outcome.join());
        }

        private void awaitBack(String name, MemberId before, String... all) {
            cluster.await(name + " to end", () -> !cluster.group(name).self().equals(before));
            cluster.awaitTogether(all);
            assertNotEquals(before, cluster.group(name).self());
        }
    }
}
