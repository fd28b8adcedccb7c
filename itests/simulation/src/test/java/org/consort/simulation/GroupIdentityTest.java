package org.consort.simulation;

import static org.consort.testkit.sim.VirtualClock.MILLI;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.MemberId;
import org.consort.host.ConsortNode;
import org.consort.host.HostInternals;
import org.consort.host.base.runtime.Disk;
import org.consort.host.member.LocalMember;
import org.consort.testkit.sim.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that a group keeps its identity and all its ordered entries, no matter which node bootstrapped it and which
 * nodes restart.
 */
class GroupIdentityTest extends Scenarios {

    /**
     * The members that crash first are seeds, but the last survivor is not. No node can discover the survivor, so the
     * survivor must find the nodes that restart.
     */
    @ParameterizedTest
    @CsvSource({"1, 2", "1, 3", "2, 3"})
    void restarted_first_seed_joins_the_surviving_members(int seeds, int nodes) {
        List<String> names = List.of("a", "b", "c").subList(0, nodes);
        cluster.seeds(names.subList(0, seeds).toArray(new String[0]));
        cluster.startAll(names.toArray(new String[0]));
        String last = names.get(nodes - 1);
        cluster.submit(last, "money");
        for (int i = 0; i < nodes - 1; i++) {
            cluster.kill(names.get(i));
            cluster.awaitTogether(names.subList(i + 1, nodes).toArray(new String[0]));
        }

        cluster.start("a");
        cluster.awaitTogether("a", last);
        assertEquals(List.of("money"), cluster.history("a").entries);
        assertEquals(List.of("money"), cluster.history(last).entries);
    }

    @Test
    void a_bootstrap_node_without_seeds_joins_the_remaining_member_after_a_restart() {
        cluster.seeds();
        cluster.keepsFiles = true;
        cluster.startAll("a");
        cluster.settings = cluster.settings.seeds("sim-a");
        cluster.start("b");
        cluster.awaitTogether("a", "b");
        cluster.submit("b", "money");
        leave("a");

        cluster.settings = cluster.settings.seeds(new String[0]);
        cluster.start("a");
        cluster.awaitTogether("a", "b");

        assertEquals(List.of("money"), cluster.history("a").entries);
    }

    @Test
    void first_seed_that_left_gracefully_rejoins_the_remaining_members() {
        cluster.seeds("a");
        cluster.keepsFiles = true;
        cluster.startAll("a", "b");
        cluster.submit("b", "money");
        leave("a");

        Group a = cluster.start("a");
        cluster.await("a is a member", () -> a.state() == Group.State.ACTIVE);
        assertEquals(cluster.group("b").view().timeline(), a.view().timeline());
    }

    @Test
    void a_first_seed_that_left_last_bootstraps_the_group_again_alone() {
        cluster.seeds("a");
        cluster.keepsFiles = true;
        cluster.startAll("a", "b");
        leave("b");
        cluster.run(100);
        leave("a");

        cluster.startAll("a");
    }

    /**
     * The restarted seed writes as soon as it can, so a second group would persist and be detected. After twelve
     * minutes, the members no longer look for the seed as a former member.
     */
    @ParameterizedTest
    @CsvSource({"true, 0", "false, 0", "true, 5170", "false, 5170", "false, 725000"})
    void sole_seed_bootstraps_no_second_group_when_it_restarts_without_its_data_files(boolean leaves, long downMillis) {
        cluster.seeds("a");
        cluster.startAll("a", "b", "c");
        cluster.submit("a", "before");
        cluster.run(100);
        if (leaves) {
            leave("a");
        } else {
            cluster.kill("a");
        }
        cluster.run(downMillis);

        cluster.start("a").joined().thenRun(() -> cluster.history("a").add("after"));

        cluster.awaitTogether("a", "b", "c");
        cluster.await("both entries", () -> cluster.history("b").entries.equals(List.of("before", "after")));
    }

    @ParameterizedTest
    @ValueSource(ints = {20_000, 20_100, 20_200, 20_300})
    void members_reconnect_to_a_restarted_seed_although_their_old_links_still_appear_open(int idleMillis) {
        cluster.seeds("a");
        cluster.settings = cluster.settings.with("suspicion.timeout.ms", "10000");
        cluster.startAll("a", "b", "c");
        cluster.run(idleMillis);
        cluster.machine("a").vanish();

        var first = cluster.start("a").joined();
        cluster.await("a view", first::isDone);

        assertEquals(3, first.join().size());
    }

    @Test
    void seed_restarted_without_its_data_files_does_not_bootstrap_once_a_member_has_contacted_it() {
        cluster.seeds("a");
        cluster.startAll("a", "b");
        leave("a");
        cluster.refuse("a", "b");
        Group a = cluster.start("a");
        cluster.run(3_000);
        cluster.refuseBoth("a", "b");
        cluster.run(10_000);

        assertTrue(a.stateDetail().contains("this node waits for b"), a.stateDetail());
    }

    /** A connection attempt by c takes longer than the first seed waits for other nodes before it bootstraps. */
    @ParameterizedTest
    @ValueSource(longs = {5_000, 5_700, 6_400})
    void joining_node_reaches_the_restarted_seed_before_the_seed_bootstraps_a_new_group(long downMillis) {
        cluster.seeds("a");
        cluster.site.setDialTimeout(2_000);
        cluster.startAll("a");
        cluster.keepsFiles = true;
        cluster.start("b");
        cluster.start("c");
        cluster.awaitTogether("a", "b", "c");
        leave("a");
        leave("b");
        List.of("a", "b").forEach(other -> cluster.cutBoth("c", other));
        cluster.start("b");
        cluster.run(downMillis);

        Group a = cluster.start("a");
        cluster.run(10_000);

        assertTrue(a.stateDetail().contains("this node waits for c"), a.stateDetail());
    }

    @Test
    void separately_bootstrapped_groups_with_entries_both_keep_their_own_state() {
        cluster.seeds("a", "b");
        cluster.cutBoth("a", "b");
        cluster.settings = cluster.settings.with("bootstrap", "always");
        Group a = cluster.start("a");
        Group b = cluster.start("b");
        cluster.awaitTogether("a");
        cluster.awaitTogether("b");
        cluster.submit("a", "one");
        cluster.submit("b", "other");

        cluster.heal();
        cluster.run(60_000);
        assertNotEquals(a.view().timeline(), b.view().timeline());
        assertEquals(List.of("one"), cluster.history("a").entries);
        assertEquals(List.of("other"), cluster.history("b").entries);
    }

    /** A firewall that resets connections and refuses new connections must not cause a split brain. */
    @Test
    void a_member_whose_connections_are_all_refused_waits_and_rejoins() {
        cluster.seeds("a", "b", "c", "d");
        cluster.startAll("a", "b", "c");
        cluster.submit("a", "before");
        cluster.run(100);
        List.of("b", "c", "d").forEach(other -> cluster.refuseBoth("a", other));
        cluster.awaitTogether("b", "c");
        cluster.start("d");
        cluster.awaitTogether("b", "c", "d");
        cluster.submit("b", "there");
        cluster.await("a waits", () -> cluster.group("a").state() == Group.State.BLOCKED);

        cluster.heal();
        cluster.awaitTogether("a", "b", "c", "d");
        cluster.run(1_000);
        assertEquals(List.of("before", "there"), cluster.history("a").entries);
    }

    /** A refused connection does not prove that the other nodes are gone. They may still have the group's state. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_node_that_restarts_behind_a_firewall_bootstraps_no_second_group(boolean hasLeft) {
        cluster.keepsFiles = true;
        cluster.startAll("a", "b", "c");
        cluster.submit("a", "before");
        cluster.run(100);
        if (hasLeft) {
            cluster.await("a has left", cluster.group("a").leave()::isDone);
        }
        List.of("b", "c").forEach(other -> cluster.refuseBoth("a", other));
        cluster.kill("a");
        Group a = cluster.start("a");
        cluster.run(60_000);
        assertEquals(Group.State.JOINING, a.state());
        assertTrue(a.stateDetail().contains("this node waits for b, c"), a.stateDetail());

        cluster.heal();
        cluster.awaitTogether("a", "b", "c");
        assertEquals(List.of("before"), cluster.history("a").entries);
    }

    /**
     * An old process may still be shutting down, or a backup may be running. Without reading its last view, the node
     * would bootstrap a second group.
     */
    @Test
    void node_waits_while_its_data_directory_is_locked() {
        cluster.seeds("a");
        cluster.keepsFiles = true;
        cluster.startAll("a", "b");
        cluster.submit("a", "before");
        cluster.kill("a");
        cluster.run(1_000);
        cluster.cutBoth("a", "b");
        cluster.machine("a").lockDisk(true);
        Group a = cluster.start("a");
        cluster.run(10_000);
        assertEquals(Group.State.JOINING, a.state());
        assertTrue(a.stateDetail().contains("is in use by another process"), a.stateDetail());

        cluster.machine("a").lockDisk(false);
        cluster.run(10_000);
        assertEquals(Group.State.JOINING, a.state());
        cluster.heal();
        cluster.awaitTogether("a", "b");
    }

    /** Without its last view, the node cannot know which nodes may have the group's state. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void node_whose_last_view_file_is_damaged_or_deleted_bootstraps_no_second_group(boolean isGone) throws IOException {
        cluster.seeds("a");
        cluster.keepsFiles = true;
        cluster.startAll("a", "b");
        cluster.submit("a", "before");
        cluster.kill("a");
        cluster.run(1_000);
        cluster.cutBoth("a", "b");
        Disk disk = cluster.machine("a").disk();
        for (String file : disk.names()) {
            if (file.startsWith("view-")) {
                ByteBuffer content =
                        ByteBuffer.wrap(disk.open(file).readAllBytes()).order(ByteOrder.LITTLE_ENDIAN);
                // Corrupt the content of each record, but leave the record lengths intact.
                for (int i = 8; i < content.limit(); i += 8 + content.getInt(i - 8)) {
                    content.array()[i] ^= 1;
                }
                disk.delete(file);
                if (!isGone) {
                    disk.create(file).write(content);
                }
            }
        }
        Group a = cluster.start("a");
        cluster.run(10_000);
        assertEquals(Group.State.JOINING, a.state());
        assertTrue(a.stateDetail().contains("can't read its last view"), a.stateDetail());

        cluster.heal();
        cluster.awaitTogether("a", "b");
    }

    /**
     * The joiner's machine fails at each possible point before its admission, and does not return. Later, the only
     * member restarts.
     */
    @Test
    void restarted_member_does_not_wait_for_a_joiner_that_was_never_admitted() {
        boolean isAdmitted = false;
        // The full test tier uses a stride of 1, and so tries every step.
        int stride = Math.max(1, 30 / Seeds.scaled(120));
        for (int steps = 1; !isAdmitted; steps += stride) {
            replaceCluster();
            cluster.seeds("a");
            cluster.keepsFiles = true;
            cluster.startAll("a");
            cluster.start("b");
            int[] left = {steps};
            cluster.await("some steps", () -> left[0]-- == 0);
            cluster.jvm("b").dropCrashReports();
            cluster.kill("b");
            isAdmitted = cluster.group("a").view().size() > 1;
            cluster.run(60_000);
            if (cluster.group("a").state() == Group.State.ACTIVE) {
                cluster.jvm("a").dropCrashReports();
                cluster.kill("a");
                cluster.start("a");
                cluster.awaitTogether("a");
            }
        }
    }

    /**
     * The joiner has received the group's state. A refused connection does not prove that the members are gone,
     * however, and they are in fact still running.
     */
    @Test
    void joiner_with_the_state_does_not_continue_alone_when_a_firewall_refuses_its_connections() {
        cluster.keepsFiles = true;
        cluster.startAll("a", "b");
        cluster.submit("a", "before");
        cluster.refuseBoth("b", "c");
        Group c = cluster.start("c");
        cluster.await("c has the state", () -> c.stateDetail().contains("waiting for links with b"));

        cluster.refuseBoth("a", "c");
        cluster.run(60_000);
        assertEquals(Group.State.JOINING, c.state());
        assertTrue(
                c.stateDetail().contains("has retained the group's state")
                        && c.stateDetail().contains("--force"),
                c.stateDetail());

        cluster.heal();
        cluster.awaitTogether("a", "b", "c");
    }

    /**
     * The state that the node had retained was lost with its process, so no node waits for it when the group must be
     * bootstrapped again.
     */
    @Test
    void bootstrap_does_not_wait_for_a_node_that_crashed_while_rejoining() {
        cluster.keepsFiles = true;
        cluster.startAll("a", "b", "c");
        cluster.submit("a", "one");
        cluster.cutBoth("c", "a");
        cluster.cutBoth("c", "b");
        cluster.awaitTogether("a", "b");
        cluster.heal();
        Group c = cluster.group("c");
        cluster.await("c joins again", () -> c.state() == Group.State.JOINING && ConsortNode.hasLastCopy(c));
        // Give the other members time to learn how c's last incarnation ended.
        cluster.run(5);
        cluster.kill("c");
        cluster.run(5_000);

        cluster.kill("a");
        cluster.kill("b");
        cluster.start("a");
        cluster.start("b");
        cluster.awaitTogether("a", "b");
    }

    /** A typo in a node's seeds made it bootstrap a separate group. */
    @Test
    void after_its_seeds_are_corrected_a_node_joins_the_other_group_or_warns_if_it_has_entries() {
        for (boolean isEmpty : new boolean[] {true, false}) {
            replaceCluster();
            cluster.seeds("a");
            cluster.startAll("a");
            cluster.submit("a", "one");
            cluster.settings = cluster.settings.seeds("sim-c");
            Group c = cluster.start("c");
            cluster.awaitTogether("c");
            if (!isEmpty) {
                cluster.submit("c", "other");
            }

            ConsortNode.seeds(c, List.of("sim-a"));
            if (isEmpty) {
                cluster.awaitTogether("a", "c");
            } else {
                cluster.await("a warning", () -> c.stateDetail().contains("another group with this name"));
            }
        }
    }

    /**
     * A copy of a node's home is started while the node is running. The copied files claim that the node has stopped,
     * which is false.
     */
    @Test
    void node_started_from_a_copy_of_a_running_nodes_disk_is_refused_and_the_original_stays() {
        cluster.keepsFiles = true;
        cluster.startAll("a", "b", "c");
        cluster.submit("a", "before");
        MemberId b = cluster.group("b").self();
        cluster.machine("e").copyDisk(cluster.machine("b"));

        // The other members may not know the copy's address yet when its crash report arrives.
        Group copy = cluster.start("b", "e");
        cluster.cut("a", "e");
        cluster.run(20_000);
        cluster.heal();
        cluster.run(40_000);

        assertTrue(copy.stateDetail().contains("give each"), copy.stateDetail());
        assertEquals(b, cluster.group("b").self());
        cluster.awaitTogether("a", "b", "c");
    }

    /**
     * All processes were killed, so the group's state is lost. The group is bootstrapped again once all former members
     * are back and none of them has the state.
     */
    @Test
    void former_members_bootstrap_again_only_after_all_have_confirmed_that_the_state_is_lost() {
        cluster.keepsFiles = true;
        cluster.startAll("a", "b", "c");
        List.of("a", "b", "c").forEach(cluster::kill);
        cluster.start("a");
        cluster.start("b");
        cluster.run(60_000);
        assertEquals(Group.State.JOINING, cluster.group("a").state());

        cluster.start("c");
        cluster.awaitTogether("a", "b", "c");
    }

    @Test
    void group_without_entries_joins_a_rival_group_with_entries_even_if_it_is_larger_and_older() {
        cluster.cutBoth("a", "c");
        cluster.cutBoth("b", "c");
        cluster.settings = cluster.settings.with("bootstrap", "always");
        cluster.startAll("a", "b");
        cluster.start("c");
        cluster.awaitTogether("c");
        cluster.submit("c", "money");

        cluster.heal();
        cluster.awaitTogether("a", "b", "c");
        assertEquals(List.of("money"), cluster.history("a").entries);
    }

    @Test
    void two_groups_that_both_have_entries_stay_separate_and_warn_about_each_other() {
        cluster.seeds("a", "b");
        cluster.cutBoth("a", "b");
        cluster.settings = cluster.settings.with("bootstrap", "always");
        cluster.startAll("a");
        cluster.start("b");
        cluster.awaitTogether("b");
        cluster.submit("a", "one");
        cluster.submit("b", "other");

        cluster.heal();
        for (String name : List.of("a", "b")) {
            cluster.await(
                    "a warning at " + name,
                    () -> cluster.group(name).stateDetail().contains("another group with this name"));
            assertEquals(Group.State.ACTIVE, cluster.group(name).state());
        }
        cluster.kill("b");
        cluster.await("no warning", () -> cluster.group("a").stateDetail().isEmpty());
    }

    /**
     * Each node has its own seed list, in random order, which may start with the node itself or omit it. All lists have
     * one seed in common.
     */
    @Test
    @Tag("full")
    void nodes_with_different_seed_lists_form_one_group_or_report_how_to_fix_the_seeds() {
        int seeds = Seeds.scaled(200, 20);
        int together = 0;
        for (long seed = 1; seed <= seeds; seed++) {
            startWithDifferentSeeds(new Random(seed));
            cluster.run(60_000);
            if (cluster.groups.values().stream().anyMatch(group -> group.state() == Group.State.ACTIVE)) {
                cluster.awaitTogether("a", "b", "c", "d");
                together++;
            } else {
                for (Group group : cluster.groups.values()) {
                    assertTrue(group.stateDetail().contains("give all nodes the same seeds"), cluster.describe());
                }
            }
        }
        assertTrue(together > seeds / 2, together + " of " + seeds + " became a group");
    }

    /** If all members that excluded c crash, the joiner must know that c may still have the group's state. */
    @Test
    void joiner_learns_which_members_the_group_has_excluded() {
        cluster.startAll("a", "b", "c");
        List.of("a", "b", "d").forEach(other -> cluster.cutBoth("c", other));
        cluster.awaitTogether("a", "b");
        cluster.start("d");
        cluster.awaitTogether("a", "b", "d");

        LocalMember d = HostInternals.member(cluster.group("d"));
        assertEquals(Set.of("a", "b", "c"), d.state().otherNames());
    }

    /** The node whose name sorts first would normally bootstrap the group, but it cannot. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void another_node_bootstraps_the_group_if_the_preferred_node_cannot(boolean never) {
        cluster.seeds();
        GroupSettings plain = cluster.settings;
        cluster.cutBoth("a", "x");
        cluster.settings = never ? plain.with("bootstrap", "never") : plain.seeds("sim-a", "sim-x", "sim-b");
        cluster.start("a");
        cluster.settings = plain.seeds("sim-b", "sim-a");
        cluster.start("b");
        cluster.await("a group", () -> cluster.group("b").state() == Group.State.ACTIVE);
    }

    /**
     * Each node could bootstrap the group. The nodes write as soon as they are members, so two groups would both
     * persist and be detected.
     */
    @Test
    void nodes_that_all_list_themselves_first_bootstrap_one_group() {
        for (long seed = 1; seed <= Seeds.scaled(1_200); seed++) {
            Random random = new Random(seed);
            replaceCluster();
            cluster.seeds();
            // Disable the bootstrap delay, because it would hide the race between the starting nodes.
            cluster.settings = cluster.settings.with("bootstrap.delay.ms", "0");
            List<String> names = List.of("a", "b", "c");
            for (String name : names) {
                List<String> seeds = new ArrayList<>(names);
                seeds.remove(name);
                Collections.shuffle(seeds, random);
                seeds.add(0, name);
                cluster.after(random.nextLong(30 * MILLI), () -> {
                    cluster.settings = cluster.settings.seeds(
                            seeds.stream().map(each -> "sim-" + each).toArray(String[]::new));
                    cluster.start(name)
                            .joined()
                            .thenRun(() -> cluster.history(name).add(name));
                });
            }
            cluster.run(1_000);
            cluster.awaitTogether("a", "b", "c");
            cluster.await(
                    "all entries, seed " + seed,
                    () -> cluster.history("a").entries.size() == 3);
        }
    }

    private void startWithDifferentSeeds(Random random) {
        replaceCluster();
        for (String name : List.of("a", "b", "c", "d")) {
            List<String> seeds = new ArrayList<>(List.of("sim-a"));
            Stream.of("sim-b", "sim-c", "sim-d")
                    .filter(other -> random.nextBoolean())
                    .forEach(seeds::add);
            Collections.shuffle(seeds, random);
            cluster.after(random.nextLong(3_000 * MILLI), () -> {
                cluster.settings = cluster.settings.seeds(seeds.toArray(new String[0]));
                cluster.start(name);
            });
        }
    }

    private void leave(String name) {
        var left = cluster.group(name).leave();
        cluster.await(name + " has left", left::isDone);
        cluster.kill(name);
    }
}
