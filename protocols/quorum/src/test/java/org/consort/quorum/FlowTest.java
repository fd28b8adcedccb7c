package org.consort.quorum;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests flow control: the window and log limits are respected, and no data is sent twice. */
class FlowTest {

    /** The size of an APPEND frame's header, which precedes the first entry. */
    private static final int HEADER_BYTES = 83;

    private long bytes;

    @Test
    void unresponsive_follower_blocks_writes_only_when_the_log_is_full_and_is_then_removed() {
        Cluster cluster = new Cluster(3, Map.of("log.bytes", "65536"));
        cluster.lose(sent -> sent.from().equals("c"));
        int taken = submitAll(cluster);
        assertEquals(32, taken, "with 64 KiB kept, no member accepts more");
        assertEquals(taken, cluster.at("b").delivered.size(), "a majority continues without it");
        assertEquals(List.of(), cluster.at("a").complaints);

        cluster.run(600);
        assertEquals("c", cluster.at("a").complaints.get(0));
        assertFalse(cluster.at("a").complaints.contains("b"));

        cluster.suspect("a", "c");
        cluster.run(200);
        assertEquals(2, cluster.at("b").view().size());
        assertEquals("0", cluster.at("a").says("kept.bytes"), "nothing is kept for one that is out");
    }

    @Test
    void slow_follower_causes_back_pressure_but_the_leader_does_not_ask_to_remove_it() {
        Cluster cluster = new Cluster(3, Map.of("log.bytes", "65536", "window.bytes", "4096"));
        long[] answers = new long[1];
        cluster.lose(sent -> sent.from().equals("c") && sent.kind() == MessageKind.APPENDED && answers[0]++ % 5 != 0);
        int taken = 0;
        for (int i = 0; i < 100; i++) {
            taken += submitAll(cluster);
            cluster.run(20);
        }
        assertTrue(taken > 40, "taken: " + taken);
        assertEquals(taken, cluster.at("b").delivered.size());
        assertEquals(List.of(), cluster.at("a").complaints);
    }

    /** Submits blocks of 2 KiB until the leader accepts no more. Returns the number of accepted blocks. */
    private static int submitAll(Cluster cluster) {
        int taken = 0;
        while (cluster.at("a").machine.canSubmit()) {
            cluster.at("a").submit(taken++, 2_048);
            cluster.settle();
        }
        return taken;
    }

    @Test
    void at_most_one_window_is_in_flight_to_an_unresponsive_follower() {
        Cluster cluster = new Cluster(3, Map.of("window.bytes", "8192"));
        cluster.lose(sent -> {
            bytes += sent.to().equals("c") && sent.kind() == MessageKind.APPEND ? sent.bytes().length : 0;
            return sent.from().equals("c");
        });
        for (int i = 0; i < 40; i++) {
            cluster.at("a").submit(i, 1_000);
            cluster.settle();
        }
        assertEquals(40, cluster.at("b").delivered.size());
        assertTrue(bytes < 8192 + 2_000 + 40 * HEADER_BYTES, "sent to c: " + bytes);
    }

    @Test
    void almost_full_window_admits_one_more_entry_and_causes_no_endless_empty_frames() {
        for (int first = 8_170; first <= 8_195; first++) {
            Cluster cluster = new Cluster(3, Map.of("window.bytes", "8192"));
            int[] frames = new int[1];
            cluster.at("a").submit(0, 10);
            cluster.settle();
            cluster.lose(sent -> {
                frames[0] += sent.kind() == MessageKind.APPEND ? 1 : 0;
                assertTrue(frames[0] < 100, "the leader never stops sending");
                return sent.from().equals("c");
            });
            cluster.at("a").submit(1, first);
            cluster.at("a").submit(2, 100);
            cluster.settle();
            assertEquals(3, cluster.at("b").delivered.size());
        }
    }

    @Test
    void leader_does_not_send_a_payload_back_to_the_member_that_submitted_it() {
        Cluster cluster = new Cluster(3, Map.of());
        cluster.lose(sent -> {
            bytes += sent.to().equals("b") ? sent.bytes().length : 0;
            return false;
        });
        cluster.at("b").submit(1, 100_000);
        cluster.settle();
        assertEquals(1, cluster.at("c").delivered.size());
        assertEquals(1, cluster.at("b").delivered.size());
        assertTrue(bytes < 1_000, "sent to b: " + bytes);
    }

    @Test
    void small_blocks_are_batched_into_frames_of_8_kib() {
        Cluster cluster = new Cluster(3, Map.of());
        long[] frames = new long[1];
        cluster.lose(sent -> {
            frames[0] += sent.to().equals("c") && sent.kind() == MessageKind.APPEND ? 1 : 0;
            return false;
        });
        cluster.at("a").burst(200, 1_000);
        cluster.settle();
        assertEquals(200, cluster.at("c").delivered.size());
        assertTrue(frames[0] <= 200 / 7 + 2, "frames to c: " + frames[0]);
    }
}
