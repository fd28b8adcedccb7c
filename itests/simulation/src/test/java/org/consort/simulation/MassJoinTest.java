package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.consort.Group;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests many nodes that start at the same time. */
class MassJoinTest extends Scenarios {

    /**
     * A node queries the seeds one after the other. Here, querying all seeds takes longer than the timeout for a silent
     * seed.
     */
    @Test
    @Tag("full")
    void many_seed_nodes_on_a_high_latency_network_form_one_group() {
        String[] names = names(24);
        cluster.seeds(names);
        cluster.setLatency(50);

        Stream.of(names).forEach(cluster::start);
        cluster.run(20_000);

        for (Group group : cluster.groups.values()) {
            assertEquals(Group.State.ACTIVE, group.state(), group.stateDetail());
            assertEquals(names.length, group.view().size());
        }
    }

    @Test
    void unresponsive_seeds_do_not_keep_a_joiner_from_reaching_later_seeds() {
        cluster.seeds("n0");
        cluster.startAll("n0");
        cluster.settings = cluster.settings.seeds("sim-nobody");
        for (String mute : List.of("x", "y", "z")) {
            cluster.start(mute);
            cluster.refuse(mute, "late");
        }

        cluster.settings = cluster.settings.seeds("sim-x", "sim-y", "sim-z", "sim-n0");
        Group joiner = cluster.start("late");
        cluster.run(10_000);

        assertEquals(Group.State.ACTIVE, joiner.state(), joiner.stateDetail());
    }

    @Test
    @Tag("full")
    void a_joiner_that_waits_sends_few_frames_to_each_member() {
        int members = 16;
        cluster.seeds("n0");
        cluster.startAll(names(members));
        cluster.cut("late", "n9");
        Group joiner = cluster.start("late");
        cluster.await("the links", () -> joiner.stateDetail().contains("waiting for links"));

        long frames = cluster.framesIn(1_000, (from, to, frame) -> from.name().equals("late"));

        assertTrue(frames <= 20L * members, frames + " frames");
    }

    private static String[] names(int count) {
        return IntStream.range(0, count).mapToObj(i -> "n" + i).toArray(String[]::new);
    }
}
