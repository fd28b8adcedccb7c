package org.consort.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.Set;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.MemberId;
import org.consort.host.base.runtime.JvmDisk;
import org.consort.host.base.runtime.JvmEnvironment;
import org.consort.host.member.LocalMember;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A group stays the same group, with everything that it has ordered, whoever bootstrapped it and whoever comes back.
 */
class GroupIdentityTest {

    /**
     * The members that die first are seeds, and the last one is none: nobody finds it, so it has to find those that
     * restart.
     */
    @ParameterizedTest
    @CsvSource({"1, 2", "1, 3", "2, 3"})
    void a_first_seed_that_restarts_joins_the_members_that_went_on(int seeds, int nodes) {
        List<String> names = List.of("a", "b", "c").subList(0, nodes);
        TestCluster cluster = new TestCluster(names.subList(0, seeds).toArray(new String[0]));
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
        TestCluster cluster = new TestCluster();
        cluster.network.keepsFiles = true;
        cluster.startAll("a");
        cluster.settings = cluster.settings.seeds("at-a");
        cluster.start("b");
        cluster.awaitTogether("a", "b");
        cluster.submit("b", "money");
        leave(cluster, "a");

        cluster.settings = cluster.settings.seeds(new String[0]);
        cluster.start("a");
        cluster.awaitTogether("a", "b");

        assertEquals(List.of("money"), cluster.history("a").entries);
    }

    @Test
    void a_first_seed_that_left_in_good_order_joins_the_members_that_went_on() {
        TestCluster cluster = new TestCluster("a");
        cluster.network.keepsFiles = true;
        cluster.startAll("a", "b");
        cluster.submit("b", "money");
        leave(cluster, "a");

        Group a = cluster.start("a");
        cluster.network.await("a is a member", () -> a.state() == Group.State.ACTIVE);
        assertEquals(cluster.group("b").view().timeline(), a.view().timeline());
    }

    @Test
    void a_first_seed_that_left_does_not_wait_for_a_free_port_of_its_own_machine() {
        TestCluster cluster = new TestCluster("a");
        cluster.network.keepsFiles = true;
        cluster.startAll("a", "b");
        leave(cluster, "a");
        cluster.kill("b");
        cluster.network.vacant.add("at-b");

        cluster.startAll("a");
    }

    @Test
    void only_a_free_loopback_port_is_vacant(@TempDir Path data) throws IOException {
        try (JvmEnvironment environment = new JvmEnvironment("a", data, false)) {
            int port;
            try (ServerSocket member = new ServerSocket(0, 1, InetAddress.getByName("127.0.0.1"))) {
                port = member.getLocalPort();
                assertEquals(false, environment.isVacant("127.0.0.1:" + port));
            }
            assertTrue(environment.isVacant("127.0.0.1:" + port));
            assertEquals(false, environment.isVacant("192.0.2.1:" + port));
        }
    }

    @Test
    void a_first_seed_that_left_last_bootstraps_the_group_again_alone() {
        TestCluster cluster = new TestCluster("a");
        cluster.network.keepsFiles = true;
        cluster.startAll("a", "b");
        leave(cluster, "b");
        cluster.network.run(100);
        leave(cluster, "a");

        cluster.startAll("a");
    }

    /**
     * It writes as soon as it can, so a second group would stay. Twelve minutes later, the members no longer look for
     * it as a former member.
     */
    @ParameterizedTest
    @CsvSource({"true, 0", "false, 0", "true, 5170", "false, 5170", "false, 725000"})
    void the_only_seed_bootstraps_no_second_group_when_it_restarts_without_files(boolean leaves, long downMillis) {
        TestCluster cluster = new TestCluster("a");
        cluster.startAll("a", "b", "c");
        cluster.submit("a", "before");
        cluster.network.run(100);
        if (leaves) {
            leave(cluster, "a");
        } else {
            cluster.kill("a");
        }
        cluster.network.run(downMillis);

        cluster.start("a").joined().thenRun(() -> cluster.history("a").add("after"));

        cluster.awaitTogether("a", "b", "c");
        cluster.network.await("both entries", () -> cluster.history("b").entries.equals(List.of("before", "after")));
    }

    @ParameterizedTest
    @ValueSource(ints = {20_000, 20_100, 20_200, 20_300})
    void members_dial_a_seed_whose_links_have_outlived_it(int idleMillis) {
        TestCluster cluster = new TestCluster("a");
        cluster.settings = cluster.settings.with("suspicion.timeout.ms", "10000");
        cluster.startAll("a", "b", "c");
        cluster.network.run(idleMillis);
        cluster.transport("a").pause();
        cluster.network.transports.remove("at-a");

        var first = cluster.start("a").joined();
        cluster.network.await("a view", first::isDone);

        assertEquals(3, first.join().size());
    }

    @Test
    void a_seed_without_files_waits_for_members_that_have_contacted_it() {
        TestCluster cluster = new TestCluster("a");
        cluster.startAll("a", "b");
        leave(cluster, "a");
        cluster.network.refuse("at-a", "at-b");
        Group a = cluster.start("a");
        cluster.network.run(3_000);
        cluster.network.refuseBoth("at-a", "at-b");
        cluster.network.run(10_000);

        assertTrue(a.stateDetail().contains("this node waits for b"), a.stateDetail());
    }

    /** A dial of c takes longer than the first seed listens. */
    @ParameterizedTest
    @ValueSource(longs = {5_000, 5_700, 6_400})
    void a_node_that_is_not_a_member_finds_the_seed_before_it_bootstraps(long downMillis) {
        TestCluster cluster = new TestCluster("a");
        cluster.network.dialTimeoutNanos = 2_000 * TestNetwork.MILLI;
        cluster.startAll("a");
        cluster.network.keepsFiles = true;
        cluster.start("b");
        cluster.start("c");
        cluster.awaitTogether("a", "b", "c");
        leave(cluster, "a");
        leave(cluster, "b");
        List.of("at-a", "at-b").forEach(other -> cluster.network.cutBoth("at-c", other));
        cluster.start("b");
        cluster.network.run(downMillis);

        Group a = cluster.start("a");
        cluster.network.run(10_000);

        assertTrue(a.stateDetail().contains("this node waits for c"), a.stateDetail());
    }

    @Test
    void two_groups_that_were_bootstrapped_separately_and_have_entries_both_remain_and_say_so() {
        TestCluster cluster = new TestCluster("a", "b");
        cluster.network.cutBoth("at-a", "at-b");
        cluster.settings = cluster.settings.with("bootstrap", "always");
        Group a = cluster.start("a");
        Group b = cluster.start("b");
        cluster.awaitTogether("a");
        cluster.awaitTogether("b");
        cluster.submit("a", "one");
        cluster.submit("b", "other");

        cluster.network.heal();
        cluster.network.run(60_000);
        assertNotEquals(a.view().timeline(), b.view().timeline());
        assertEquals(List.of("one"), cluster.history("a").entries);
        assertEquals(List.of("other"), cluster.history("b").entries);
    }

    /** A firewall that resets connections and refuses new ones must not create two sides. */
    @Test
    void a_member_whose_connections_are_all_refused_waits_and_rejoins() {
        TestCluster cluster = new TestCluster("a", "b", "c", "d");
        cluster.startAll("a", "b", "c");
        cluster.submit("a", "before");
        cluster.network.run(100);
        List.of("b", "c", "d").forEach(other -> cluster.network.refuseBoth("at-a", "at-" + other));
        cluster.awaitTogether("b", "c");
        cluster.start("d");
        cluster.awaitTogether("b", "c", "d");
        cluster.submit("b", "there");
        cluster.network.await("a waits", () -> cluster.group("a").state() == Group.State.BLOCKED);

        cluster.network.heal();
        cluster.awaitTogether("a", "b", "c", "d");
        cluster.network.run(1_000);
        assertEquals(List.of("before", "there"), cluster.history("a").entries);
    }

    /** A refused connection is no answer. The others may have the group's state. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_node_that_restarts_behind_a_firewall_bootstraps_no_second_group(boolean hasLeft) {
        TestCluster cluster = new TestCluster("a", "b", "c");
        cluster.network.keepsFiles = true;
        cluster.startAll("a", "b", "c");
        cluster.submit("a", "before");
        cluster.network.run(100);
        if (hasLeft) {
            cluster.network.await("a has left", cluster.group("a").leave()::isDone);
        }
        List.of("b", "c").forEach(other -> cluster.network.refuseBoth("at-a", "at-" + other));
        cluster.kill("a");
        Group a = cluster.start("a");
        cluster.network.run(60_000);
        assertEquals(Group.State.JOINING, a.state());
        assertTrue(a.stateDetail().contains("this node waits for b, c"), a.stateDetail());

        cluster.network.heal();
        cluster.awaitTogether("a", "b", "c");
        assertEquals(List.of("before"), cluster.history("a").entries);
    }

    /**
     * An old process may still be ending, or a backup may run. Without its last view, the node would bootstrap another
     * group.
     */
    @Test
    void a_node_whose_directory_is_in_use_waits() throws IOException {
        TestCluster cluster = new TestCluster("a");
        cluster.network.keepsFiles = true;
        cluster.startAll("a", "b");
        cluster.submit("a", "before");
        cluster.kill("a");
        cluster.network.run(1_000);
        cluster.network.cutBoth("at-a", "at-b");
        JvmDisk other = cluster.network.occupyDisk("a");
        Group a = cluster.start("a");
        cluster.network.run(10_000);
        assertEquals(Group.State.JOINING, a.state());
        assertTrue(a.stateDetail().contains("is in use by another process"), a.stateDetail());

        other.close();
        cluster.network.run(10_000);
        assertEquals(Group.State.JOINING, a.state());
        cluster.network.heal();
        cluster.awaitTogether("a", "b");
    }

    /** It can't know who may have the group's state. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_node_whose_last_view_is_damaged_or_gone_bootstraps_no_second_group(boolean isGone) throws IOException {
        TestCluster cluster = new TestCluster("a");
        cluster.network.keepsFiles = true;
        cluster.startAll("a", "b");
        cluster.submit("a", "before");
        cluster.kill("a");
        cluster.network.run(1_000);
        cluster.network.cutBoth("at-a", "at-b");
        Path directory = cluster.network.environment("a").dataDirectory().path().resolve("log-orders");
        try (DirectoryStream<Path> files = Files.newDirectoryStream(directory, "view-*")) {
            for (Path file : files) {
                byte[] content = Files.readAllBytes(file);
                // The lengths of the records stay.
                for (int i = 8;
                        i < content.length;
                        i += 8
                                + ByteBuffer.wrap(content)
                                        .order(ByteOrder.LITTLE_ENDIAN)
                                        .getInt(i - 8)) {
                    content[i] ^= 1;
                }
                Files.write(file, content);
                if (isGone) {
                    Files.delete(file);
                }
            }
        }
        Group a = cluster.start("a");
        cluster.network.run(10_000);
        assertEquals(Group.State.JOINING, a.state());
        assertTrue(a.stateDetail().contains("can't read its last view"), a.stateDetail());

        cluster.network.heal();
        cluster.awaitTogether("a", "b");
    }

    /** Its machine fails at any moment before it is admitted, and does not return. Later, the only member restarts. */
    @Test
    void a_joiner_that_was_not_admitted_is_not_waited_for() {
        boolean isAdmitted = false;
        for (int steps = 1; !isAdmitted; steps++) {
            TestCluster cluster = new TestCluster("a");
            cluster.network.keepsFiles = true;
            cluster.startAll("a");
            cluster.start("b");
            int[] left = {steps};
            cluster.network.await("some steps", () -> left[0]-- == 0);
            cluster.network.reporters.forget("b");
            cluster.kill("b");
            isAdmitted = cluster.group("a").view().size() > 1;
            cluster.network.run(60_000);
            if (cluster.group("a").state() == Group.State.ACTIVE) {
                cluster.network.reporters.forget("a");
                cluster.kill("a");
                cluster.start("a");
                cluster.awaitTogether("a");
            }
        }
    }

    /** It has received the group's state. But a refused connection is no answer: the others continue. */
    @Test
    void a_joiner_behind_a_firewall_does_not_continue_alone() {
        TestCluster cluster = new TestCluster("a", "b", "c");
        cluster.network.keepsFiles = true;
        cluster.startAll("a", "b");
        cluster.submit("a", "before");
        cluster.network.refuseBoth("at-b", "at-c");
        Group c = cluster.start("c");
        cluster.network.await("c has the state", () -> c.stateDetail().contains("waiting for links with b"));

        cluster.network.refuseBoth("at-a", "at-c");
        cluster.network.run(60_000);
        assertEquals(Group.State.JOINING, c.state());
        assertTrue(
                c.stateDetail().contains("has retained the group's state")
                        && c.stateDetail().contains("--force"),
                c.stateDetail());

        cluster.network.heal();
        cluster.awaitTogether("a", "b", "c");
    }

    /** What it had retained has died with its process, so nobody waits for it when the group has to begin again. */
    @Test
    void a_node_that_crashes_while_it_joins_again_is_not_waited_for() {
        TestCluster cluster = new TestCluster("a", "b", "c");
        cluster.network.keepsFiles = true;
        cluster.startAll("a", "b", "c");
        cluster.submit("a", "one");
        cluster.network.cutBoth("at-c", "at-a");
        cluster.network.cutBoth("at-c", "at-b");
        cluster.awaitTogether("a", "b");
        cluster.network.heal();
        Group c = cluster.group("c");
        cluster.network.await(
                "c joins again", () -> c.state() == Group.State.JOINING && ((HostedGroup) c).hasLastCopy());
        // The others have heard what has become of its last incarnation.
        cluster.network.run(5);
        cluster.kill("c");
        cluster.network.run(5_000);

        cluster.kill("a");
        cluster.kill("b");
        cluster.start("a");
        cluster.start("b");
        cluster.awaitTogether("a", "b");
    }

    /** A typing error in its seeds had a node bootstrap a group of its own. */
    @Test
    void corrected_seeds_lead_a_member_to_the_other_group() {
        for (boolean isEmpty : new boolean[] {true, false}) {
            TestCluster cluster = new TestCluster("a");
            cluster.startAll("a");
            cluster.submit("a", "one");
            cluster.settings = cluster.settings.seeds("at-c");
            Group c = cluster.start("c");
            cluster.awaitTogether("c");
            if (!isEmpty) {
                cluster.submit("c", "other");
            }

            ConsortNode.seeds(c, List.of("at-a"));
            if (isEmpty) {
                cluster.awaitTogether("a", "c");
            } else {
                cluster.network.await("a warning", () -> c.stateDetail().contains("another group with this name"));
            }
        }
    }

    /**
     * Somebody starts a copy of a node's home while the node runs. Its files say how the node ended, which has not
     * ended.
     */
    @Test
    void a_copy_of_a_running_node_is_refused() throws IOException {
        TestCluster cluster = new TestCluster("a", "b", "c");
        cluster.network.keepsFiles = true;
        cluster.startAll("a", "b", "c");
        cluster.submit("a", "before");
        MemberId b = cluster.group("b").self();
        cluster.network.copyDisk("b", "e");

        // The others may not know yet where it is when its report arrives.
        Group copy = cluster.start("b", "e");
        cluster.network.cut("at-a", "at-e");
        cluster.network.run(20_000);
        cluster.network.heal();
        cluster.network.run(40_000);

        assertTrue(copy.stateDetail().contains("give each"), copy.stateDetail());
        assertEquals(b, cluster.group("b").self());
        cluster.awaitTogether("a", "b", "c");
    }

    /** All processes were killed, so the group is lost. It begins again when all are back and nobody has it. */
    @Test
    void former_members_bootstrap_the_group_again_when_all_have_said_that_it_is_gone() {
        TestCluster cluster = new TestCluster("a", "b", "c");
        cluster.network.keepsFiles = true;
        cluster.startAll("a", "b", "c");
        List.of("a", "b", "c").forEach(cluster::kill);
        cluster.start("a");
        cluster.start("b");
        cluster.network.run(60_000);
        assertEquals(Group.State.JOINING, cluster.group("a").state());

        cluster.start("c");
        cluster.awaitTogether("a", "b", "c");
    }

    @Test
    void a_group_without_entries_yields_even_if_it_is_larger_and_older() {
        TestCluster cluster = new TestCluster("a", "b", "c");
        cluster.network.cutBoth("at-a", "at-c");
        cluster.network.cutBoth("at-b", "at-c");
        cluster.settings = cluster.settings.with("bootstrap", "always");
        cluster.startAll("a", "b");
        cluster.start("c");
        cluster.awaitTogether("c");
        cluster.submit("c", "money");

        cluster.network.heal();
        cluster.awaitTogether("a", "b", "c");
        assertEquals(List.of("money"), cluster.history("a").entries);
    }

    @Test
    void two_groups_with_entries_of_their_own_both_stay_and_say_so() {
        TestCluster cluster = new TestCluster("a", "b");
        cluster.network.cutBoth("at-a", "at-b");
        cluster.settings = cluster.settings.with("bootstrap", "always");
        cluster.startAll("a");
        cluster.start("b");
        cluster.awaitTogether("b");
        cluster.submit("a", "one");
        cluster.submit("b", "other");

        cluster.network.heal();
        for (String name : List.of("a", "b")) {
            cluster.network.await(
                    "a warning at " + name,
                    () -> cluster.group(name).stateDetail().contains("another group with this name"));
            assertEquals(Group.State.ACTIVE, cluster.group(name).state());
        }
        cluster.kill("b");
        cluster.network.await(
                "no warning", () -> cluster.group("a").stateDetail().isEmpty());
    }

    /** Each node has a list of its own, in any order, itself first or missing. All lists have one seed in common. */
    @Test
    @Tag("full")
    void nodes_with_different_lists_of_seeds_become_one_group_or_say_what_to_correct() {
        int together = 0;
        for (long seed = 1; seed <= 200; seed++) {
            TestCluster cluster = withDifferentSeeds(new Random(seed));
            cluster.network.run(60_000);
            if (cluster.groups.values().stream().anyMatch(group -> group.state() == Group.State.ACTIVE)) {
                cluster.awaitTogether("a", "b", "c", "d");
                together++;
            } else {
                for (Group group : cluster.groups.values()) {
                    assertTrue(group.stateDetail().contains("give all nodes the same seeds"), cluster.describe());
                }
            }
        }
        assertTrue(together > 100, together + " of 200 became a group");
    }

    /** If all that have left it out end, the joiner has to know that this member may still have the group's state. */
    @Test
    void a_joiner_learns_whom_the_group_has_left_out() {
        TestCluster cluster = new TestCluster("a", "b", "c");
        cluster.startAll("a", "b", "c");
        List.of("a", "b", "d").forEach(other -> cluster.network.cutBoth("at-c", "at-" + other));
        cluster.awaitTogether("a", "b");
        cluster.start("d");
        cluster.awaitTogether("a", "b", "d");

        LocalMember d = ((HostedGroup) cluster.group("d")).local().orElseThrow();
        assertEquals(Set.of("a", "b", "c"), d.state().otherNames());
    }

    /** The node whose name comes first would bootstrap the group, but can't. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_node_that_cannot_bootstrap_the_group_leaves_it_to_another_one(boolean never) {
        TestCluster cluster = new TestCluster();
        GroupSettings plain = cluster.settings;
        cluster.network.cutBoth("at-a", "at-x");
        cluster.settings = never ? plain.with("bootstrap", "never") : plain.seeds("at-a", "at-x", "at-b");
        cluster.start("a");
        cluster.settings = plain.seeds("at-b", "at-a");
        cluster.start("b");
        cluster.network.await("a group", () -> cluster.group("b").state() == Group.State.ACTIVE);
    }

    /** Each node could bootstrap the group. They write as soon as they are members, so two groups would both stay. */
    @Test
    void nodes_that_all_list_themselves_first_bootstrap_one_group() {
        for (long seed = 1; seed <= 300; seed++) {
            Random random = new Random(seed);
            TestCluster cluster = new TestCluster();
            // The delay would hide the race.
            cluster.settings = cluster.settings.with("bootstrap.delay.ms", "0");
            List<String> names = List.of("a", "b", "c");
            for (String name : names) {
                List<String> seeds = new ArrayList<>(names);
                seeds.remove(name);
                Collections.shuffle(seeds, random);
                seeds.add(0, name);
                cluster.network.after(random.nextLong(30 * TestNetwork.MILLI), () -> {
                    cluster.settings = cluster.settings.seeds(
                            seeds.stream().map(each -> "at-" + each).toArray(String[]::new));
                    cluster.start(name)
                            .joined()
                            .thenRun(() -> cluster.history(name).add(name));
                });
            }
            cluster.network.run(1_000);
            cluster.awaitTogether("a", "b", "c");
            cluster.network.await(
                    "all entries, seed " + seed,
                    () -> cluster.history("a").entries.size() == 3);
        }
    }

    private static TestCluster withDifferentSeeds(Random random) {
        TestCluster cluster = new TestCluster();
        for (String name : List.of("a", "b", "c", "d")) {
            List<String> seeds = new ArrayList<>(List.of("at-a"));
            Stream.of("at-b", "at-c", "at-d")
                    .filter(other -> random.nextBoolean())
                    .forEach(seeds::add);
            Collections.shuffle(seeds, random);
            cluster.network.after(random.nextLong(3_000 * TestNetwork.MILLI), () -> {
                cluster.settings = cluster.settings.seeds(seeds.toArray(new String[0]));
                cluster.start(name);
            });
        }
        return cluster;
    }

    private static void leave(TestCluster cluster, String name) {
        var left = cluster.group(name).leave();
        cluster.network.await(name + " has left", left::isDone);
        cluster.kill(name);
    }
}
