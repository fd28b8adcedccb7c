package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.consort.Force;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Outcome;
import org.consort.database.machine.DatabaseFactory;
import org.consort.quorum.QuorumFactory;
import org.consort.ring.RingFactory;
import org.consort.simulation.PodRun.Contract;
import org.consort.simulation.PodRun.Task;
import org.consort.testkit.sim.Seeds;
import org.consort.testkit.sim.SimMachine;
import org.consort.testkit.sim.SimSite;
import org.consort.testkit.sim.VirtualClock;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;

/** Tests the two deployment contracts of the Spring guide, and a Deployment with the default policy. */
class PodTest {

    private static final GroupSettings DEFAULT_POLICY =
            GroupSettings.named("shop").seeds("dns:shop:7800").with("bootstrap.quorum", "2");

    @AutoClose
    private final SimSite site =
            new SimSite(1, List.of(new RingFactory(), new QuorumFactory()), List.of(new DatabaseFactory()));

    private GroupSettings settings = Contract.AVAILABLE.settings;

    @FixedSeeds(100)
    void group_heals_after_random_pod_events_under_both_contracts(Seeds.Chunk seeds) {
        seeds.forEach(PodRun::run);
    }

    @FixedSeeds(100)
    void group_heals_after_pods_are_partitioned_with_stale_dns_and_then_deleted(Seeds.Chunk seeds) {
        seeds.forEach(seed -> PodRun.run(seed, Task.PARTITION));
    }

    @Test
    void random_kubernetes_pod_events_violate_no_property_with_fresh_seeds() {
        Seeds.fresh("PodTest", 12).forEach(PodRun::run);
    }

    @Test
    void pod_with_a_new_volume_can_replace_its_vote_as_soon_as_it_is_active() {
        PodRun.run(1842593115540480L);
    }

    @Test
    void under_last_survivor_pods_form_a_new_group_although_dns_lists_a_dead_address() {
        startBesideDeadAddress();
        assertTogether("a", "b", "c");
    }

    @Test
    void under_the_default_policy_new_pods_wait_for_a_dead_address_and_advise_deleting_its_pod() {
        settings = DEFAULT_POLICY;
        startBesideDeadAddress();
        for (String name : List.of("a", "b", "c")) {
            String detail = group(name).stateDetail();
            assertTrue(detail.matches(".*waits for sim-dead\\. .*delete its pod.*"), detail);
        }

        list("a", "b", "c");
        pass(15);
        assertTogether("a", "b", "c");
    }

    private void startBesideDeadAddress() {
        start("dead");
        site.machine("dead").kill(true);
        list("a", "b", "c", "dead");
        start("a", "b", "c");
        pass(20);
    }

    @Test
    void under_last_survivor_pod_whose_sponsors_die_while_it_rejoins_keeps_its_state_and_admits_new_pods() {
        deploy();
        // Pod a will yield to the other two pods, which are then lost before it has received their state.
        List<Runnable> repairs = Stream.of("b", "c")
                .map(other -> site.cut(site.machine("a"), site.machine(other)))
                .toList();
        pass(10);
        var receipt =
                ask("a", group -> group.submit(ByteBuffer.allocate(1), "once")).orThrow();
        ask("b", group -> group.submit(ByteBuffer.allocate(1))).orThrow();
        repairs.forEach(Runnable::run);
        for (int millis = 0; group("a").state() == Group.State.ACTIVE; millis++) {
            assertTrue(millis < 30_000, "the sides have not met");
            site.clock().runUntil(site.clock().nowNanos() + VirtualClock.MILLI);
        }
        Stream.of("b", "c").forEach(name -> site.machine(name).kill(true));

        list("a", "d", "e");
        start("d", "e");
        pass(30);
        assertTogether("a", "d", "e");
        assertEquals(
                receipt,
                ask("d", group -> group.submit(ByteBuffer.allocate(1), "once")).orThrow());
    }

    @Test
    void under_the_default_policy_a_group_that_lost_most_of_its_pods_blocks_until_it_is_forced() {
        settings = DEFAULT_POLICY;
        deploy();
        var receipt =
                ask("a", group -> group.submit(ByteBuffer.allocate(1), "once")).orThrow();
        Stream.of("b", "c").forEach(name -> site.machine(name).kill(true));
        list("a", "d", "e");
        start("d", "e");
        pass(60);
        assertEquals(Group.State.BLOCKED, group("a").state());
        assertEquals(Group.State.JOINING, group("d").state());
        assertTrue(
                group("a").stateDetail().contains("the Actuator endpoint"),
                group("a").stateDetail());

        ask("a", group -> group.admin().changeStack(group.stack(), Force.IF_BLOCKED))
                .orThrow();
        pass(10);
        assertTogether("a", "d", "e");
        assertEquals(
                receipt,
                ask("d", group -> group.submit(ByteBuffer.allocate(1), "once")).orThrow());
    }

    @Test
    void two_voters_with_empty_volumes_bootstrap_no_group_while_dns_hides_the_third_voter() {
        settings = Contract.CONSISTENT.settings;
        list("shop-0", "shop-1");
        start("shop-0", "shop-1");
        pass(60);
        assertEquals(Group.State.JOINING, group("shop-0").state());
        assertTrue(
                group("shop-0").stateDetail().contains("waits for shop-2"),
                group("shop-0").stateDetail());
    }

    /** The surviving pod stays ready, so an operator looks at the new pods first. */
    @Test
    void pods_that_replace_two_lost_volumes_report_that_the_group_is_blocked() {
        settings = Contract.CONSISTENT.settings;
        list("shop-0", "shop-1", "shop-2");
        start("shop-0", "shop-1", "shop-2");
        pass(20);
        for (String name : List.of("shop-0", "shop-1")) {
            site.machine(name).kill(true);
            site.machine(name).moveLogAway();
        }
        start("shop-0", "shop-1");
        pass(40);
        String detail = group("shop-0").stateDetail();
        assertTrue(detail.matches(".*too few of the voters .*force the group.*"), detail);

        ask("shop-2", group -> group.admin().changeStack(group.stack(), Force.IF_BLOCKED))
                .orThrow();
        pass(10);
        assertTogether("shop-0", "shop-1", "shop-2");
        assertEquals(3, group("shop-0").status().voters().size());
    }

    @Test
    void pods_that_at_first_find_only_themselves_in_dns_wait_and_then_form_one_group() {
        site.setNameServer(node -> Optional.of(List.of(site.machine(node).address())));
        start("a", "b", "c");
        pass(20);
        assertEquals(Group.State.JOINING, group("a").state());
        list("a", "b", "c");
        pass(12);
        assertTogether("a", "b", "c");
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
        Stream.of(names).forEach(name -> site.machine(name).start(settings));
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
