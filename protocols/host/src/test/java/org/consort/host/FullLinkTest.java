package org.consort.host;

import static org.junit.jupiter.api.Assertions.assertEquals;

import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Links that have room for very few frames at a time. */
class FullLinkTest {

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void a_group_is_bootstrapped_and_carries_a_state_over_links_with_little_room(int room) {
        TestCluster cluster = new TestCluster("a", "b", "c");
        cluster.network.room = room;
        cluster.startAll("a", "b");
        String padding = "x".repeat(900);
        for (int i = 0; i < 3_000; i++) {
            cluster.history("a").add(i + padding);
        }
        cluster.start("c");
        cluster.awaitTogether("a", "b", "c");
        cluster.history("c").add("last");
        cluster.network.await(
                "all entries everywhere",
                () -> cluster.groups.keySet().stream()
                        .allMatch(n -> cluster.history(n).entries.size() == 3_001));

        assertEquals(cluster.history("a").entries, cluster.history("b").entries);
        assertEquals(cluster.history("a").entries, cluster.history("c").entries);
    }

    @Test
    void a_dead_member_is_removed_and_comes_back_over_links_with_little_room() {
        TestCluster cluster = new TestCluster("a", "b", "c");
        cluster.settings = cluster.settings.with("damping.ms", "50");
        cluster.network.room = 1;
        cluster.startAll("a", "b", "c");
        cluster.kill("a");
        cluster.awaitTogether("b", "c");
        cluster.start("a");
        cluster.awaitTogether("a", "b", "c");
    }
}
