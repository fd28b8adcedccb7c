package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.consort.Force;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.database.Database;
import org.consort.database.Key;
import org.consort.database.machine.DatabaseFactory;
import org.consort.quorum.QuorumFactory;
import org.consort.ring.RingFactory;
import org.consort.simulation.PodRun.Task;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.SimMachine;
import org.consort.testkit.sim.SimSite;
import org.consort.testkit.sim.VirtualClock;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** With {@code unlisted.timeout.ms}, the lookups of the seeds say who exists. */
class PodTest {

    private static final GroupSettings SETTINGS = GroupSettings.named("shop")
            .seeds("dns:shop:7800")
            .with("found.quorum", "2")
            .with("unlisted.timeout.ms", "15000");

    @AutoClose
    private final SimSite site =
            new SimSite(1, List.of(new RingFactory(), new QuorumFactory()), List.of(new DatabaseFactory()));

    private final LockClients locks = new LockClients(site.clock());

    @FixedSeeds(100)
    void random_tasks_of_a_deployment(Seeds.Chunk seeds) {
        seeds.forEach(PodRun::run);
    }

    @FixedSeeds(100)
    void removed_pods_stop_before_the_others_continue(Seeds.Chunk seeds) {
        seeds.forEach(seed -> PodRun.run(seed, Task.REMOVE));
    }

    @FixedSeeds(100)
    void evicted_pods_stop_before_their_replacements_found_a_group(Seeds.Chunk seeds) {
        seeds.forEach(seed -> PodRun.run(seed, Task.EVICT));
    }

    @Test
    void fresh_seeds() {
        Seeds.fresh("PodTest", 12).forEach(PodRun::run);
    }

    @Test
    void three_new_pods_found_the_group_beside_a_dead_address_but_two_do_not() {
        start("dead");
        site.machine("dead").kill(true);
        list("a", "b", "dead");
        start("a", "b");
        pass(60);
        assertTrue(
                group("a").stateDetail().contains("it waits for sim-dead"),
                group("a").stateDetail());

        list("a", "b", "c", "dead");
        start("c");
        pass(20);
        assertTogether("a", "b", "c");
    }

    @Test
    void a_sole_member_stops_when_the_lookups_list_its_replacements_and_they_get_its_state() {
        deploy();
        var receipt =
                ask("a", group -> group.submit(ByteBuffer.allocate(1), "once")).orThrow();
        shrinkToOne();
        list("a", "d", "e", "f");
        pass(7);
        assertFalse(ask("a", Group::readPoint).isDone());

        start("d", "e", "f");
        pass(25);
        assertTogether("a", "d", "e", "f");
        assertEquals(
                receipt,
                ask("d", group -> group.submit(ByteBuffer.allocate(1), "once")).orThrow());
    }

    @Test
    void a_sole_member_that_has_slept_through_its_replacement_does_not_serve_again() {
        deploy();
        shrinkToOne();
        cut("a", "d", "e", "f");
        site.machine("a").pause(40_000);
        list("a", "d", "e", "f");
        start("d", "e", "f");
        pass(35);
        assertTogether("d", "e", "f");
        list("a", "d", "e");
        pass(7);
        assertFalse(ask("a", Group::readPoint).isDone());
    }

    @Test
    void a_joiner_does_not_count_both_for_its_sponsor_and_for_founders() {
        deployWithLargeState();
        site.limitDownlinks(site.machine("f"), 300_000);
        cut("a", "d", "e");
        list("a", "d", "e", "f");
        start("d", "e", "f");
        passWithLocks(20);
        cut("a", "f");
        passWithLocks(40);
        assertTogether("d", "e", "f");
    }

    @Test
    void a_transfer_from_before_a_pause_gives_no_lease() {
        deployWithLargeState();
        site.limitDownlinks(site.machine("f"), 300_000);
        cut("a", "d", "e");
        list("a", "f");
        start("f");
        passWithLocks(3);
        site.machine("a").pause(40_000);
        passWithLocks(1);
        cut("a", "f");
        list("a", "d", "e", "f");
        start("d", "e");
        passWithLocks(60);
        assertTogether("d", "e", "f");
    }

    @Test
    void a_group_continues_after_a_long_outage_beside_a_dead_address() {
        deploy();
        site.machine("c").kill(true);
        list("a", "b", "c", "d");
        start("d");
        pass(20);
        Stream.of("a", "b", "d").forEach(name -> site.machine(name).pause(12_000));
        pass(45);
        assertTogether("a", "b", "d");
    }

    @Test
    void a_joiner_has_a_lease_after_a_long_transfer() {
        GroupSettings ofFive = SETTINGS.with("found.quorum", "3");
        list("a", "b", "c");
        Stream.of("a", "b", "c").forEach(name -> site.machine(name).start(ofFive));
        pass(20);
        fill();
        shrinkToOne();
        site.limitDownlinks(site.machine("f"), 300_000);
        list("a", "f", "late");
        site.machine("f").start(ofFive);
        pass(60);
        assertTogether("a", "f");
    }

    private void deployWithLargeState() {
        deploy();
        fill();
        shrinkToOne();
    }

    /** Writes 10 MB that can't be compressed. */
    private void fill() {
        ask("a", group -> group.get(Database.class).create("large")).orThrow();
        byte[] value = new byte[1_000_000];
        for (int key = 0; key < 10; key++) {
            new Random(key).nextBytes(value);
            Key row = Key.of(key);
            ask("a", group -> group.get(Database.class).put("large", row, value))
                    .orThrow();
        }
    }

    private void cut(String one, String... others) {
        Stream.of(others).forEach(other -> site.cut(site.machine(one), site.machine(other)));
    }

    private void passWithLocks(int seconds) {
        for (int step = 0; step < 10 * seconds; step++) {
            site.clock().runUntil(site.clock().nowNanos() + 100 * VirtualClock.MILLI);
            locks.step(Stream.of("a", "d", "e", "f").map(site::machine).toList());
        }
    }

    private void shrinkToOne() {
        Stream.of("b", "c").forEach(name -> site.machine(name).kill(true));
        list("a");
        pass(30);
        assertTogether("a");
    }

    @Test
    void new_pods_found_no_group_beside_a_listed_majority() {
        deploy();
        Stream.of("a", "b", "c").forEach(name -> site.machine(name).kill(true));
        list("a", "b", "d", "e", "f");
        start("d", "e", "f");
        pass(60);
        assertEquals(Group.State.JOINING, group("d").state());
    }

    @Test
    void a_blocked_member_names_a_new_pod_that_has_stopped_asking() {
        deploy();
        Stream.of("b", "c").forEach(name -> site.machine(name).kill(true));
        list("a", "d");
        start("d");
        pass(6);
        site.machine("d").kill(false);
        pass(30);
        assertTrue(
                group("a").stateDetail().contains("it waits for sim-d,"),
                group("a").stateDetail());
    }

    @Test
    void a_sole_member_that_was_paused_serves_only_after_a_lookup() {
        list("a");
        site.machine("a").start(SETTINGS.with("found.quorum", "1"));
        pass(20);
        assertTogether("a");
        site.setNameServer(node -> Optional.empty());
        site.machine("a").pause(20_000);
        pass(19);
        assertFalse(ask("a", group -> group.submit(ByteBuffer.allocate(1))).isDone());
        list("a");
        pass(2);
        assertTogether("a");
    }

    @Test
    void a_listed_member_confirms_the_others_only_until_it_is_cut_off() {
        deploy();
        list("c");
        pass(20);
        for (String removed : List.of("a", "b")) {
            site.cut(site.machine(removed), site.machine("c"));
            site.machine(removed).pause(4_000);
        }
        pass(5);
        assertFalse(ask("a", Group::readPoint).isDone());
    }

    @Test
    void new_pods_that_have_met_a_survivor_wait_for_it() {
        deploy();
        Stream.of("b", "c").forEach(name -> site.machine(name).kill(true));
        pass(5);
        list("a", "d", "e", "f");
        start("d", "e", "f");
        pass(5);
        site.machine("a").pause(60_000);
        pass(55);
        assertEquals(Group.State.JOINING, group("d").state());
        pass(30);
        assertTogether("a", "d", "e", "f");
    }

    @Test
    void pods_that_first_see_only_themselves_form_one_group() {
        site.setNameServer(node -> Optional.of(List.of(site.machine(node).address())));
        start("a", "b", "c");
        pass(20);
        assertEquals(Group.State.JOINING, group("a").state());
        list("a", "b", "c");
        pass(12);
        assertTogether("a", "b", "c");
    }

    @Test
    void a_member_that_is_not_listed_stays_while_it_works_with_one_that_is() {
        deploy();
        long view = group("c").view().number();
        list("a", "b");
        pass(60);
        assertTogether("a", "b", "c");
        assertEquals(view, group("c").view().number());
    }

    @Test
    void a_group_that_was_wrongly_unlisted_stops_and_continues_with_its_state() {
        deploy();
        var receipt =
                ask("a", group -> group.submit(ByteBuffer.allocate(1), "once")).orThrow();
        list("other");
        pass(7);
        assertFalse(ask("a", Group::readPoint).isDone());
        list("a", "b", "c");
        pass(25);
        assertTogether("a", "b", "c");
        assertEquals(
                receipt,
                ask("b", group -> group.submit(ByteBuffer.allocate(1), "once")).orThrow());
    }

    @Test
    void without_dns_a_group_that_misses_a_member_stops_until_it_is_forced() {
        deploy();
        site.setNameServer(node -> Optional.empty());
        site.machine("c").kill(true);
        pass(10);
        assertEquals(Group.State.BLOCKED, group("a").state());
        assertTrue(
                group("a").stateDetail().contains("the lookup of the seeds fails"),
                group("a").stateDetail());
        assertFalse(ask("a", Group::readPoint).isDone());

        ask("a", group -> group.changeStack(group.stack(), Force.IF_BLOCKED)).orThrow();
        pass(10);
        assertTogether("a", "b");
    }

    @Test
    void the_group_refuses_to_become_durable() {
        deploy();
        ProtocolStack durable = ProtocolStack.of("quorum").with("storage", "durable");
        String outcome = ask("a", group -> group.changeStack(durable)).toString();
        assertTrue(outcome.contains("only for groups in memory"), outcome);
    }

    private void deploy() {
        list("a", "b", "c");
        start("a", "b", "c");
        pass(20);
        assertTogether("a", "b", "c");
    }

    private void list(String... names) {
        List<String> addresses =
                Stream.of(names).map(site::machine).map(SimMachine::address).toList();
        site.setNameServer(node -> Optional.of(addresses));
    }

    private void start(String... names) {
        Stream.of(names).forEach(name -> site.machine(name).start(SETTINGS));
    }

    private void pass(long seconds) {
        site.clock().runUntil(site.clock().nowNanos() + seconds * 1_000 * VirtualClock.MILLI);
    }

    private Group group(String name) {
        return site.machine(name).group().orElseThrow();
    }

    private <T> Outcome<T> ask(String name, Function<Group, CompletableFuture<T>> request) {
        CompletableFuture<Outcome<T>> outcome = new CompletableFuture<>();
        site.machine(name).execute(() -> Outcome.of(request.apply(group(name))).thenAccept(outcome::complete));
        pass(6);
        return outcome.getNow(new Outcome.Unknown<>("no answer"));
    }

    private void assertTogether(String... names) {
        for (String name : names) {
            assertEquals(Group.State.ACTIVE, group(name).state(), group(name).stateDetail());
            assertEquals(names.length, group(name).view().size());
        }
    }
}
