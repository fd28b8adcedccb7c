package org.consort.database.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import org.consort.database.Key;
import org.consort.database.Transaction;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests how an outage of the whole group affects expiry. Each test starts with a row and a lease that both have a time
 * to live of 100 s. The cluster compares the members' states after each log entry.
 */
class OutageTest {

    private static final Duration LIFE = Duration.ofSeconds(100);

    private final Cluster cluster = new Cluster(3);

    @BeforeEach
    void write() {
        cluster.settled(cluster.at(0).create("t"));
        cluster.settled(cluster.at(0).grantLease("t", LIFE));
        put("old", LIFE);
    }

    private void put(String key, Duration life) {
        cluster.settled(cluster.at(0)
                .submit(Transaction.builder()
                        .put("t", Key.of(key), new byte[Long.BYTES], life)
                        .build()));
    }

    private boolean has(String key) {
        return cluster.at(0).get("t", Key.of(key)).isPresent();
    }

    private void advanceClocks(int... seconds) {
        for (int i = 0; i < seconds.length; i++) {
            cluster.nodes.get(i).advanceClocks(Duration.ofSeconds(seconds[i]));
        }
    }

    private void assertExpiresInASecond(String key) {
        cluster.tick(10);
        assertTrue(has(key), "it has expired early");
        cluster.tick(6);
        assertFalse(has(key));
    }

    @Test
    void after_recovery_rows_age_by_the_shortest_reported_outage_and_leases_do_not_age() {
        cluster.restart();
        advanceClocks(5000, 99, 120);
        put("new", Duration.ofSeconds(5));
        cluster.join();

        assertExpiresInASecond("old");
        assertTrue(has("new"));
        assertEquals(1, cluster.settled(cluster.at(0).leases("t")).size());
    }

    @Test
    void group_does_not_wait_for_the_outage_report_of_a_crashed_member() {
        cluster.restart();
        advanceClocks(200, 200, 0);
        cluster.crash(2);
        cluster.tick(1);

        assertFalse(has("old"));
    }

    @Test
    void successive_outages_add_up_towards_the_expiry_of_a_row_even_if_the_row_is_modified() {
        advanceClocks(50, 50, 50);
        put("new", LIFE);
        cluster.tick(1);
        advanceClocks(49, 49, 49);
        cluster.tick(1);
        cluster.settled(cluster.at(0)
                .submit(Transaction.builder().add("t", Key.of("old"), 1).build()));

        assertExpiresInASecond("old");
        assertTrue(has("new"));
    }

    @Test
    void outage_counts_towards_the_expiry_of_a_row_that_is_modified_before_the_outage_is_reported() {
        put("updated", LIFE);
        advanceClocks(99, 99, 99);
        cluster.settled(cluster.at(0)
                .submit(Transaction.builder()
                        .add("t", Key.of("old"), 1)
                        .update("t", Key.of("updated"), Optional.of(new byte[1]), OptionalLong.empty())
                        .build()));
        cluster.join();

        assertExpiresInASecond("old");
        assertFalse(has("updated"));
    }

    @Test
    void pause_of_a_single_member_does_not_count_as_an_outage() {
        advanceClocks(0, 200, 0);
        cluster.tick(1);
        cluster.crash(0);
        cluster.tick(3);

        assertTrue(has("old"));
    }

    @Test
    void crash_of_the_member_with_a_slow_clock_does_not_cause_a_false_outage() {
        advanceClocks(0, 7200, 7200);
        cluster.tick(10);
        cluster.restart();
        advanceClocks(0, 7201, 7201);
        cluster.crash(0);
        cluster.tick(1);

        assertTrue(has("old"));
    }

    @Test
    void slow_clock_in_the_last_outage_report_does_not_lengthen_the_next_outage() {
        cluster.restart();
        advanceClocks(7200, 7200, 0);
        cluster.settle();
        cluster.restart();
        advanceClocks(7201, 7201, 0);
        cluster.crash(2);
        cluster.tick(1);

        assertTrue(has("old"));
    }
}
