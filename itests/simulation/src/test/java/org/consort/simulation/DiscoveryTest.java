package org.consort.simulation;

import static org.consort.testkit.sim.VirtualClock.MILLI;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeSet;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.View;
import org.consort.testkit.sim.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests seeds that are looked up in DNS or in a file. No node is the designated first seed, and nodes discover each
 * other at different times.
 */
class DiscoveryTest extends Scenarios {

    private static final List<String> NODES = List.of("a", "b", "c", "d", "e");

    @Test
    @Tag("full")
    void five_nodes_that_start_together_and_discover_each_other_gradually_bootstrap_one_group() {
        for (long seed = 1; seed <= Seeds.scaled(600); seed++) {
            assertEquals(1, bootstrapped(seed, 3).size(), "groups bootstrapped with seed " + seed);
        }
    }

    /** Shows why the bootstrap quorum is needed, and proves that the previous test would detect a second group. */
    @Test
    void bootstrap_quorum_below_half_of_the_nodes_can_produce_two_groups() {
        int most = 0;
        for (long seed = 1; seed <= 300 && most < 2; seed++) {
            most = Math.max(most, bootstrapped(seed, 2).size());
        }
        assertEquals(2, most);
    }

    /** Starts five nodes and returns the distinct timelines of their first views. */
    private Set<Long> bootstrapped(long seed, int quorum) {
        Random random = new Random(seed);
        replaceCluster();
        cluster.settings = cluster.settings.seeds("dns:all:1").with("bootstrap.quorum", String.valueOf(quorum));
        // Disable the bootstrap delay, because it would hide the race between the starting nodes.
        cluster.settings = cluster.settings.with("bootstrap.delay.ms", "0");
        Map<String, Long> known = new HashMap<>();
        cluster.site.setNameServer(node -> {
            List<String> now = NODES.stream()
                    .filter(other -> other.equals(node)
                            || cluster.nowNanos()
                                    >= known.computeIfAbsent(node + other, any -> random.nextLong(400 * MILLI)))
                    .map(other -> "sim-" + other)
                    .toList();
            return Optional.of(now);
        });
        Set<Long> timelines = new TreeSet<>();
        for (String name : NODES) {
            cluster.after(random.nextLong(100 * MILLI), () -> firstView(cluster.start(name), timelines));
        }
        cluster.run(200);
        cluster.awaitTogether(NODES.toArray(String[]::new));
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
    void node_whose_address_changed_is_found_through_the_updated_dns_name() {
        cluster.seeds();
        cluster.settings = cluster.settings.seeds("dns:all:1").with("bootstrap.quorum", "2");
        cluster.site.setNameServer(node -> Optional.of(List.of("sim-a", "sim-b")));
        cluster.start("a");
        cluster.start("b");
        cluster.awaitTogether("a", "b");
        cluster.kill("b");
        cluster.site.setNameServer(node -> Optional.of(List.of("sim-a", "sim-x")));
        cluster.start("b", "x");
        cluster.awaitTogether("a", "x");
    }

    @Test
    void unresolvable_seed_name_is_reported_and_retried() {
        cluster.seeds();
        cluster.settings = cluster.settings.seeds("dns:all:1").with("bootstrap.quorum", "1");
        Group a = cluster.start("a");
        cluster.run(3_000);
        assertEquals(Group.State.JOINING, a.state());
        assertTrue(a.stateDetail().contains("dns:all:1: unknown host name"), a.stateDetail());

        cluster.site.setNameServer(node -> Optional.of(List.of("sim-a")));
        cluster.awaitTogether("a");
    }

    @Test
    void too_few_nodes_for_the_bootstrap_quorum_wait_and_report_how_many_have_found_each_other() {
        cluster.seeds();
        cluster.settings = cluster.settings.seeds("dns:all:1").with("bootstrap.quorum", "3");
        cluster.site.setNameServer(node -> Optional.of(List.of("sim-a", "sim-b")));
        Group a = cluster.start("a");
        cluster.start("b");
        cluster.run(3_000);
        assertEquals(Group.State.JOINING, a.state());
        assertTrue(a.stateDetail().contains("2 of 3 nodes have met"), a.stateDetail());
    }

    @Test
    void seed_file_is_reread_in_each_discovery_round(@TempDir Path folder) throws Exception {
        Path file = folder.resolve("seeds");
        cluster.seeds();
        cluster.settings = cluster.settings.seeds("file:" + file).with("bootstrap.quorum", "2");
        Group a = cluster.start("a");
        Group b = cluster.start("b");
        cluster.run(1_000);
        assertTrue(a.stateDetail().contains("there is no such file"), a.stateDetail());

        Files.writeString(file, "\ufeff# who may be there\nsim-a\n\nsim-b # the other\n");
        cluster.awaitTogether("a", "b");
        assertEquals(a.view().timeline(), b.view().timeline());
    }

    /** The nodes exchange the addresses that they know, and this must not keep the wrong address in circulation. */
    @ParameterizedTest
    @ValueSource(ints = {50, 1_000, 10_000, 40_000})
    @Tag("full")
    void wrong_address_in_the_seed_file_blocks_the_bootstrap_only_until_the_file_is_corrected(
            int millis, @TempDir Path folder) throws Exception {
        for (long seed = 1; seed <= Seeds.scaled(40); seed++) {
            Random random = new Random(seed);
            Path file = Files.writeString(folder.resolve("seeds"), "sim-a\nsim-b\nsim-c\nsim-gone\n");
            replaceCluster();
            cluster.seeds();
            cluster.settings = cluster.settings.seeds("file:" + file).with("bootstrap.quorum", "3");
            for (String name : List.of("a", "b", "c")) {
                cluster.cut(name, "gone");
                cluster.after(random.nextLong(5_000 * MILLI), () -> cluster.start(name));
            }
            cluster.run(5_000 + millis);
            assertTrue(cluster.group("a").stateDetail().contains("waits for sim-gone"), cluster.describe());

            Files.writeString(file, "sim-a\nsim-b\nsim-c\n");
            long corrected = cluster.nowNanos();
            cluster.awaitTogether("a", "b", "c");
            long tookMillis = (cluster.nowNanos() - corrected) / MILLI;
            assertTrue(tookMillis < 10_000, "seed " + seed + ": it took " + tookMillis + " ms");
        }
    }

    @Test
    void invalid_discovery_settings_are_rejected_with_a_hint() {
        refused("bootstrap.quorum", List.of("dns:all:1"), "");
        refused("dns:HOST:PORT", List.of("dns:all"), "2");
        refused("file:/PATH", List.of("file:seeds"), "2");
        refused("Remove the setting", List.of("sim-a"), "2");
    }

    private void refused(String because, List<String> seeds, String quorum) {
        cluster.seeds();
        cluster.settings = cluster.settings.seeds(seeds.toArray(new String[0]));
        if (!quorum.isEmpty()) {
            cluster.settings = cluster.settings.with("bootstrap.quorum", quorum);
        }
        String said = assertThrows(IllegalArgumentException.class, () -> cluster.start("a"))
                .getMessage();
        assertTrue(said.contains(because), said);
    }
}
