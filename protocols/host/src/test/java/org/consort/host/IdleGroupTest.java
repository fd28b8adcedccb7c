package org.consort.host;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With the default timeouts. */
class IdleGroupTest {

    private final TestCluster cluster = new TestCluster("n0");

    private void start(int size) {
        cluster.startAll(IntStream.range(0, size).mapToObj(i -> "n" + i).toArray(String[]::new));
        cluster.network.run(3_000);
    }

    private long frames() {
        return cluster.network.transports.values().stream()
                .mapToLong(transport -> transport.frames)
                .sum();
    }

    private long framesIn(long millis) {
        long before = frames();
        cluster.network.run(millis);
        return frames() - before;
    }

    @ParameterizedTest
    @ValueSource(ints = {3, 24})
    void a_link_carries_few_frames_at_any_size_also_when_a_member_hangs(int size) {
        start(size);
        long links = size * (size - 1L);

        long idle = framesIn(6_000);
        assertTrue(idle <= 6 * 3.5 * links, idle + " frames");

        cluster.transport("n1").pause();
        long excluding = framesIn(3_000);
        assertEquals(size - 1, cluster.group("n0").view().size());
        assertTrue(excluding <= 3 * 9 * links, excluding + " frames");
    }

    @Test
    void entries_that_are_kept_for_a_silent_member_cause_no_additional_frames() {
        cluster.settings = cluster.settings.with("suspicion.timeout.ms", "60000");
        start(5);
        cluster.transport("n4").pause();
        cluster.network.run(2_000);
        long usual = framesIn(5_000);

        for (int i = 0; i < 100; i++) {
            cluster.network.await("an entry", cluster.group("n0").submit(ByteBuffer.allocate(60_000))::isDone);
        }
        cluster.network.run(2_000);

        assertEquals(usual, framesIn(5_000), usual / 10.0);
    }

    /** A lease lasts for 1.5 s. */
    @ParameterizedTest
    @ValueSource(ints = {0, 90, 180, 270, 360})
    void a_silent_member_is_excluded_neither_much_sooner_nor_much_later(int phaseMillis) {
        start(3);
        cluster.network.run(60_000 + phaseMillis);
        assertEquals(0, cluster.group("n0").statistics().number("pauses.own"));

        cluster.transport("n2").pause();
        cluster.network.run(1_590);
        assertEquals(3, cluster.group("n0").view().size());
        cluster.network.run(1_000);
        assertEquals(2, cluster.group("n0").view().size());
    }

    @Test
    void an_entry_restores_the_usual_tick_at_every_member() {
        start(3);

        cluster.submit("n1", "wake up");

        assertUsualTick("n0", "n1", "n2");
    }

    @Test
    void a_missing_heartbeat_restores_the_usual_tick() {
        start(3);
        cluster.transport("n2").pause();
        cluster.network.run(900);

        assertUsualTick("n0", "n1");
    }

    /** A new process at the first seed listens for members only briefly before it bootstraps a group. */
    @Test
    void members_keep_the_usual_tick_while_the_first_seed_is_missing() {
        start(3);
        cluster.network.await("the departure", cluster.group("n0").leave()::isDone);
        cluster.nodes.get("n0").close();
        cluster.network.run(60_000);

        assertUsualTick("n1", "n2");
    }

    private void assertUsualTick(String... names) {
        for (int i = 0; i < 5; i++) {
            cluster.network.run(110);
            for (String name : names) {
                assertTrue(cluster.group(name).status().threadSilence().toMillis() <= 100, name);
            }
        }
    }
}
