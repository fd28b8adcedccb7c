package org.consort.simulation;

import static org.consort.testkit.sim.VirtualClock.MILLI;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the heartbeat traffic and the failure detection of an idle group, with the default timeouts. */
class IdleGroupTest extends Scenarios {

    @BeforeEach
    void setSeeds() {
        cluster.seeds("n0");
    }

    private void start(int size) {
        cluster.startAll(IntStream.range(0, size).mapToObj(i -> "n" + i).toArray(String[]::new));
        cluster.run(3_000);
    }

    private long framesIn(long millis) {
        return cluster.framesIn(millis, (from, to, frame) -> true);
    }

    @Test
    void frame_rate_per_link_stays_low_when_idle_and_while_a_hanging_member_is_being_excluded() {
        assertFewFramesOnEachLink(3);
    }

    @Test
    @Tag("full")
    void frame_rate_per_link_does_not_grow_in_a_large_group() {
        assertFewFramesOnEachLink(24);
    }

    private void assertFewFramesOnEachLink(int size) {
        start(size);
        long links = size * (size - 1L);

        long idle = framesIn(6_000);
        assertTrue(idle <= 6 * 3.5 * links, idle + " frames");

        cluster.pause("n1");
        long excluding = framesIn(3_000);
        assertEquals(size - 1, cluster.group("n0").view().size());
        assertTrue(excluding <= 3 * 9 * links, excluding + " frames");
    }

    @Test
    void entries_that_are_kept_for_a_silent_member_cause_no_additional_frames() {
        cluster.settings = cluster.settings.with("suspicion.timeout.ms", "60000");
        start(5);
        cluster.pause("n4");
        // The baseline includes the protocol's probes, which begin with the first entry that n4 does not acknowledge.
        cluster.submit("n0", "n4 misses this entry");
        cluster.run(2_000);
        long usual = framesIn(5_000);

        for (int i = 0; i < 100; i++) {
            cluster.await("an entry", cluster.group("n0").submit(ByteBuffer.allocate(60_000))::isDone);
        }
        cluster.run(2_000);

        assertEquals(usual, framesIn(5_000), usual / 10.0);
        assertEquals(5, cluster.group("n0").view().size(), "the entries are kept only while n4 is a member");
    }

    @ParameterizedTest
    @ValueSource(strings = {"n0", "n2", "n4"})
    void a_silent_member_stays_until_the_suspicion_timeout_even_if_no_entry_was_ordered_since_the_last_join(
            String silent) {
        cluster.settings = cluster.settings.with("suspicion.timeout.ms", "60000");
        start(5);

        cluster.pause(silent);
        cluster.submit("n1", "the first entry");
        cluster.run(5_000);

        assertEquals(5, cluster.group("n1").view().size());
    }

    /** The member must not be excluded before its lease has expired, which takes 1.5 s. */
    @ParameterizedTest
    @ValueSource(ints = {0, 90, 180, 270, 360})
    void silent_member_is_excluded_close_to_the_suspicion_timeout(int phaseMillis) {
        start(3);
        cluster.run(60_000 + phaseMillis);
        assertEquals(0, cluster.group("n0").statistics().number("pauses.own"));

        cluster.pause("n2");
        cluster.run(1_590);
        assertEquals(3, cluster.group("n0").view().size());
        cluster.run(1_000);
        assertEquals(2, cluster.group("n0").view().size());
    }

    /** A lock holder asks for read points at this rate. */
    private void keepReading(String name) {
        cluster.group(name).readPoint();
        cluster.after(100 * MILLI, () -> keepReading(name));
    }

    @Test
    void reads_that_need_no_frame_leave_a_member_idle() {
        assumeRing("the quorum protocol needs frames for a read");
        start(2);
        long idle = framesIn(12_000);

        keepReading("n0");

        assertEquals(idle, framesIn(12_000), 2);
    }

    @ParameterizedTest
    @CsvSource({"n0, n1", "n1, n0"})
    void idle_member_that_reads_suspects_a_silent_member_as_soon_as_an_active_one(String reader, String silent) {
        assumeRing("the quorum protocol needs frames for a read");
        start(2);
        keepReading(reader);
        long framesOfSilent = 0;
        while (framesOfSilent == 0) {
            framesOfSilent =
                    cluster.framesIn(10, (from, to, frame) -> from.name().equals(silent));
        }

        cluster.pause(silent);
        cluster.run(1_980);
        assertEquals(0, cluster.group(reader).statistics().number("suspicions"));
        cluster.run(230);
        assertEquals(1, cluster.group(reader).statistics().number("suspicions"));
    }

    @Test
    void new_entry_restores_the_normal_tick_rate_at_every_member() {
        start(3);

        cluster.submit("n1", "wake up");

        assertUsualTick("n0", "n1", "n2");
    }

    @Test
    void missing_heartbeat_restores_the_normal_tick_rate() {
        start(3);
        cluster.pause("n2");
        cluster.run(900);

        assertUsualTick("n0", "n1");
    }

    /**
     * A new process at the first seed's address waits only briefly for existing members before it bootstraps a group.
     */
    @Test
    void members_keep_the_normal_tick_rate_while_the_first_seed_is_missing() {
        start(3);
        cluster.await("the departure", cluster.group("n0").leave()::isDone);
        cluster.node("n0").close();
        cluster.run(60_000);

        assertUsualTick("n1", "n2");
    }

    private void assertUsualTick(String... names) {
        for (int i = 0; i < 5; i++) {
            cluster.run(110);
            for (String name : names) {
                assertTrue(cluster.group(name).status().threadSilence().toMillis() <= 100, name);
            }
        }
    }
}
