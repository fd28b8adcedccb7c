package org.consort.simulation;

import static org.consort.testkit.sim.VirtualClock.MILLI;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.SplittableRandom;
import org.consort.testkit.sim.NetworkConditions;
import org.consort.testkit.sim.Seeds;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** All members leave at about the same time, and each node closes as soon as it has left. */
class LeaveTogetherTest {

    private static final List<String> NAMES = List.of("a", "b", "c", "d", "e");
    private static final List<Long> SPREADS_NANOS = List.of(1L, MILLI / 2, 2 * MILLI, 10 * MILLI, 50 * MILLI);

    /** Allows for an election, and is far below the timeouts for suspicion and for leaving. */
    private static final long LIMIT_MILLIS = 500;

    @Tag("full")
    @ParameterizedTest
    @CsvSource({"ring, false", "quorum, false", "quorum, true"})
    void no_member_waits_for_a_timeout(String protocol, boolean isDurable) {
        for (int seed = 0; seed < Seeds.scaled(100, 20); seed++) {
            try (ScriptedCluster cluster = new ScriptedCluster(protocol)) {
                cluster.keepsFiles = true;
                if (isDurable) {
                    cluster.settings = cluster.settings.with("quorum.storage", "durable");
                }

                long millis = leaveTogether(cluster, seed);

                assertTrue(millis < LIMIT_MILLIS, "seed " + seed + " took " + millis + " ms");
            }
        }
    }

    /** Starts 2 to 5 members, and returns how long it takes until all of them have left, in milliseconds. */
    private static long leaveTogether(ScriptedCluster cluster, int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        String[] names = NAMES.subList(0, 2 + seed % 4).toArray(String[]::new);
        cluster.seeds(names);
        cluster.startAll(names);
        cluster.run(500 + random.nextInt(1_500));
        cluster.site.setConditions(
                new NetworkConditions(MILLI / 20, MILLI / 20 + random.nextLong(MILLI), 0, 0, 1 << 20));

        long beganNanos = cluster.nowNanos();
        List<String> left = new ArrayList<>();
        for (String name : names) {
            cluster.after(random.nextLong(SPREADS_NANOS.get(seed % SPREADS_NANOS.size())), () -> {
                var unused = cluster.group(name).leave().thenRun(() -> {
                    left.add(name);
                    cluster.after(0, cluster.node(name)::close);
                });
            });
        }
        cluster.await("the departure of all members", () -> left.size() == names.length);
        return (cluster.nowNanos() - beganNanos) / MILLI;
    }
}
