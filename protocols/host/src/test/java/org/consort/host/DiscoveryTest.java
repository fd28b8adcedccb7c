package org.consort.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.View;
import org.consort.host.base.runtime.JvmEnvironment;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Seeds that are looked up: no node is the first, and nodes learn of each other at different times. */
class DiscoveryTest {

    private static final List<String> NODES = List.of("a", "b", "c", "d", "e");

    @Test
    @Tag("full")
    void five_nodes_that_start_at_once_and_are_known_bit_by_bit_bootstrap_one_group() {
        for (long seed = 1; seed <= 300; seed++) {
            assertEquals(1, bootstrapped(seed, 3).size(), "groups bootstrapped with seed " + seed);
        }
    }

    /** What the quorum is for, and proof that the test above would see a second group. */
    @Test
    void with_a_quorum_below_half_of_them_there_can_be_two() {
        int most = 0;
        for (long seed = 1; seed <= 300 && most < 2; seed++) {
            most = Math.max(most, bootstrapped(seed, 2).size());
        }
        assertEquals(2, most);
    }

    /** The timelines that the first views of five nodes are of. */
    private static Set<Long> bootstrapped(long seed, int quorum) {
        Random random = new Random(seed);
        TestCluster cluster = new TestCluster();
        cluster.settings = cluster.settings.seeds("dns:all:1").with("bootstrap.quorum", String.valueOf(quorum));
        // The delay would hide the race.
        cluster.settings = cluster.settings.with("bootstrap.delay.ms", "0");
        Map<String, Long> known = new HashMap<>();
        cluster.network.names = (node, host) -> {
            List<String> now = NODES.stream()
                    .filter(other -> other.equals(node)
                            || cluster.network.nowNanos()
                                    >= known.computeIfAbsent(
                                            node + other, any -> random.nextLong(400 * TestNetwork.MILLI)))
                    .map(other -> "at-" + other)
                    .toList();
            return now;
        };
        Set<Long> timelines = new TreeSet<>();
        for (String name : NODES) {
            cluster.network.after(
                    random.nextLong(100 * TestNetwork.MILLI),
                    () -> firstView(cluster.start(name, name + ":1"), timelines));
        }
        cluster.network.run(200);
        cluster.awaitTogether(NODES.stream().map(name -> name + ":1").toArray(String[]::new));
        return timelines;
    }

    private static void firstView(Group group, Set<Long> timelines) {
        group.listen(new GroupListener() {
            private boolean seen;

            @Override
            public void onView(View view) {
                if (!seen) {
                    timelines.add(view.timeline());
                }
                seen = true;
            }
        });
    }

    @Test
    void a_node_whose_address_changed_is_found_where_the_name_leads_now() {
        TestCluster cluster = new TestCluster();
        cluster.settings = cluster.settings.seeds("dns:all:1").with("bootstrap.quorum", "2");
        cluster.network.names = (node, host) -> List.of("at-a", "at-b");
        cluster.start("a", "a:1");
        cluster.start("b", "b:1");
        cluster.awaitTogether("a:1", "b:1");
        cluster.kill("b:1");
        cluster.network.names = (node, host) -> List.of("at-a", "at-x");
        cluster.start("b", "x:1");
        cluster.awaitTogether("a:1", "x:1");
    }

    @Test
    void a_name_that_leads_nowhere_yet_is_told_and_asked_again() {
        TestCluster cluster = new TestCluster();
        cluster.settings = cluster.settings.seeds("dns:all:1").with("bootstrap.quorum", "1");
        Group a = cluster.start("a", "a:1");
        cluster.network.run(3_000);
        assertEquals(Group.State.JOINING, a.state());
        assertTrue(a.stateDetail().contains("dns:all:1: unknown host name"), a.stateDetail());

        cluster.network.names = (node, host) -> List.of("at-a");
        cluster.awaitTogether("a:1");
    }

    @Test
    void too_few_that_have_met_wait_and_say_for_how_many() {
        TestCluster cluster = new TestCluster();
        cluster.settings = cluster.settings.seeds("dns:all:1").with("bootstrap.quorum", "3");
        cluster.network.names = (node, host) -> List.of("at-a", "at-b");
        Group a = cluster.start("a", "a:1");
        cluster.start("b", "b:1");
        cluster.network.run(3_000);
        assertEquals(Group.State.JOINING, a.state());
        assertTrue(a.stateDetail().contains("2 of 3 nodes have met"), a.stateDetail());
    }

    @Test
    void a_file_is_read_again_for_each_round(@TempDir Path folder) throws Exception {
        Path file = folder.resolve("seeds");
        TestCluster cluster = new TestCluster();
        cluster.settings = cluster.settings.seeds("file:" + file).with("bootstrap.quorum", "2");
        Group a = cluster.start("a");
        Group b = cluster.start("b");
        cluster.network.run(1_000);
        assertTrue(a.stateDetail().contains("there is no such file"), a.stateDetail());

        Files.writeString(file, "\ufeff# who may be there\nat-a\n\nat-b # the other\n");
        cluster.awaitTogether("a", "b");
        assertEquals(a.view().timeline(), b.view().timeline());
    }

    /** The nodes tell each other which addresses they know, and must not keep the wrong one alive in this way. */
    @ParameterizedTest
    @ValueSource(ints = {50, 1_000, 10_000, 40_000})
    @Tag("full")
    void a_wrong_address_blocks_the_bootstrapping_only_until_the_file_is_corrected(int millis, @TempDir Path folder)
            throws Exception {
        for (long seed = 1; seed <= 20; seed++) {
            Random random = new Random(seed);
            Path file = Files.writeString(folder.resolve("seeds"), "at-a\nat-b\nat-c\nat-gone\n");
            TestCluster cluster = new TestCluster();
            cluster.settings = cluster.settings.seeds("file:" + file).with("bootstrap.quorum", "3");
            for (String name : List.of("a", "b", "c")) {
                cluster.network.cut("at-" + name, "at-gone");
                cluster.network.after(random.nextLong(5_000 * TestNetwork.MILLI), () -> cluster.start(name));
            }
            cluster.network.run(5_000 + millis);
            assertTrue(cluster.group("a").stateDetail().contains("at-gone: no answer"), cluster.describe());

            Files.writeString(file, "at-a\nat-b\nat-c\n");
            long corrected = cluster.network.nowNanos();
            cluster.awaitTogether("a", "b", "c");
            long tookMillis = (cluster.network.nowNanos() - corrected) / TestNetwork.MILLI;
            assertTrue(tookMillis < 10_000, "seed " + seed + ": it took " + tookMillis + " ms");
        }
    }

    @Test
    void settings_that_make_no_sense_are_refused_with_what_to_write() {
        refused("bootstrap.quorum", List.of("dns:all:1"), "");
        refused("dns:HOST:PORT", List.of("dns:all"), "2");
        refused("file:/PATH", List.of("file:seeds"), "2");
        refused("Remove the setting", List.of("at-a"), "2");
    }

    @Test
    void the_removed_setting_is_refused_with_the_two_contracts() {
        TestCluster cluster = new TestCluster();
        cluster.settings = cluster.settings.with("unlisted.timeout.ms", "15000");
        String said = assertThrows(IllegalArgumentException.class, () -> cluster.start("a"))
                .getMessage();
        assertTrue(said.matches(".*was removed.*consistent.*available.*"), said);
    }

    private static void refused(String because, List<String> seeds, String quorum) {
        TestCluster cluster = new TestCluster();
        cluster.settings = cluster.settings.seeds(seeds.toArray(new String[0]));
        if (!quorum.isEmpty()) {
            cluster.settings = cluster.settings.with("bootstrap.quorum", quorum);
        }
        String said = assertThrows(IllegalArgumentException.class, () -> cluster.start("a"))
                .getMessage();
        assertTrue(said.contains(because), said);
    }

    @Test
    void a_real_name_leads_to_numbers() throws Exception {
        try (JvmEnvironment jvm = new JvmEnvironment("a", Path.of("target"), false)) {
            assertTrue(jvm.addressesOf("localhost", "7800").contains("127.0.0.1:7800"));
            assertThrows(IOException.class, () -> jvm.addressesOf("no-such-host.invalid", "7800"));
        }
    }
}
