package org.consort.benchmarks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ExecutionException;
import org.consort.benchmarks.ReplicatedMap.Row;
import org.consort.processes.Await;
import org.junit.jupiter.api.Test;

/**
 * Tests the map that is built on messages, and the client's detection of lost writes. A direct method call stands in
 * for the replicated log.
 */
class MapClientTest {

    private static final Duration LIMIT = Duration.ofSeconds(30);

    private final LogMap.Replica replica = new LogMap.Replica(0);
    private final LogMap map = new LogMap(new Direct(replica), replica);

    @Test
    void replace_succeeds_only_if_the_row_has_the_expected_version() throws Exception {
        assertEquals(1, map.replace(7, 0, new byte[1]).await());
        assertEquals(2, map.put(7, new byte[2]).await());
        assertThrows(
                ExecutionException.class, () -> map.replace(7, 1, new byte[3]).await());
        assertEquals(2, map.rows().get(7).value().length);
    }

    @Test
    void client_detects_the_loss_of_an_acknowledged_write() {
        MapClient client = new MapClient(map, RunPlan.of(List.of("jgroups-tcp", "cas", "64")), 0, 3);
        client.latencies().measure(true);
        client.start(System.nanoTime());
        Await.until(LIMIT, "each key to be written twice", () -> client.done() > 200);
        client.stop();
        Await.until(LIMIT, "the last request", client::isOver);
        SortedMap<Integer, Row> rows = new TreeMap<>(map.rows());

        assertEquals(0, client.refused());
        assertEquals(100, client.written());
        assertEquals(100, client.found(rows));
        int key = rows.firstKey();
        MessageHeader.stamp(rows.get(key).value(), 0, 0);
        assertEquals(99, client.found(rows), "an older write in the place of the last");
        rows.remove(key);
        assertEquals(99, client.found(rows));
        assertTrue(client.latencies().measured().getTotalCount() > 0);
    }

    /** An adapter that delivers each message synchronously, from within {@code submit}. */
    private record Direct(ProductAdapter.Sink sink) implements ProductAdapter {

        @Override
        public void submit(byte[] message) {
            sink.deliver(message, 0, message.length);
        }

        @Override
        public boolean isLeader() {
            return true;
        }

        @Override
        public void close() {}
    }
}
