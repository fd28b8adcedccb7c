package org.consort.etcd;

import static org.consort.etcd.TestClient.bytes;
import static org.consort.etcd.TestClient.rangeOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.gson.JsonParser;
import com.google.protobuf.Message;
import com.google.protobuf.util.JsonFormat;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.consort.database.Key;
import org.consort.database.Transaction;
import org.consort.etcd.proto.DeleteRangeRequest;
import org.consort.etcd.proto.Event;
import org.consort.etcd.proto.KeyValue;
import org.consort.etcd.proto.RangeRequest;
import org.consort.etcd.proto.RangeResponse;
import org.consort.etcd.proto.RequestOp;
import org.consort.etcd.proto.TxnRequest;
import org.consort.etcd.proto.TxnResponse;
import org.consort.etcd.proto.WatchCreateRequest;
import org.consort.etcd.proto.WatchRequest;
import org.consort.etcd.proto.WatchResponse;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that a single request can read or delete all data that the store has accepted, even if the data exceeds the
 * server's buffers and the size limit of an ordinary transaction.
 */
@Tag("full")
class LargeResponseTest extends ThreeServers {

    private static final int KEYS = 1200;
    private static final TxnRequest.Builder DELETE_ALL = TxnRequest.newBuilder()
            .addSuccess(RequestOp.newBuilder().setRequestPut(TestClient.putOf("once", "v")))
            .addSuccess(RequestOp.newBuilder()
                    .setRequestDeleteRange(DeleteRangeRequest.newBuilder()
                            .setKey(bytes("k"))
                            .setRangeEnd(bytes("l"))
                            .setPrevKv(true)));

    @Test
    void concurrent_large_reads_succeed_and_a_watch_receives_a_large_deletion() throws IOException {
        try (TestClient client = new TestClient(filledServer("4"))) {
            List<KeyValue> all = client.range(rangeOf("k", "l")).getKvsList();
            assertEquals(KEYS, all.size());
            assertEquals(client.range(rangeOf("k999", "")).getKvs(0), all.get(KEYS - 1));
            Stream.generate(() -> CompletableFuture.supplyAsync(
                            () -> client.range(rangeOf("k", "l").setSortOrder(RangeRequest.SortOrder.DESCEND)),
                            task -> new Thread(task).start()))
                    .limit(4)
                    .toList()
                    .forEach(range -> assertEquals(all.get(0), range.join().getKvs(KEYS - 1)));

            TxnResponse deleted = client.txn(DELETE_ALL);
            assertTrue(
                    all.equals(deleted.getResponses(1).getResponseDeleteRange().getPrevKvsList()));
            assertEquals(1, client.range(rangeOf("once", "")).getKvs(0).getVersion());
            assertEquals(0, b.range(rangeOf("k", "l")).getCount());

            long later = client.put("k", "later");
            var watch = client.watchStream().send(watchFrom(deleted.getHeader().getRevision()));
            assertTrue(watch.next().getCreated());
            assertTrue(all.equals(
                    watch.next().getEventsList().stream().map(Event::getPrevKv).toList()));
            assertEquals(later, watch.next().getEvents(0).getKv().getModRevision());
        }
    }

    @Test
    void concurrent_transactions_succeed_even_if_their_responses_exceed_the_buffer_limit() throws IOException {
        TxnRequest.Builder read = TxnRequest.newBuilder()
                .addSuccess(
                        RequestOp.newBuilder().setRequestRange(rangeOf("k", "l").setLimit(400)));
        try (TestClient client = new TestClient(filledServer("4"))) {
            var calls = Stream.generate(() -> client.open("etcdserverpb.KV/Txn", TxnResponse.getDefaultInstance())
                            .send(read)
                            .halfClose())
                    .limit(4)
                    .toList();
            client.put("later", "");

            calls.forEach(call -> assertEquals(
                    400, call.next().getResponses(0).getResponseRange().getKvsCount()));
        }
    }

    @Test
    void json_clients_receive_the_same_large_responses_as_grpc_clients() throws Exception {
        EtcdServer server = filledServer("4");
        List<KeyValue> all = a.range(rangeOf("k", "l")).getKvsList();
        RangeResponse.Builder range = RangeResponse.newBuilder();
        TxnResponse.Builder deleted = TxnResponse.newBuilder();
        WatchResponse.Builder watched = WatchResponse.newBuilder();

        JsonFormat.parser().merge(post(server, "kv/range", rangeOf("k", "l")).next(), range);
        JsonFormat.parser().merge(post(server, "kv/txn", DELETE_ALL).next(), deleted);
        Iterator<String> lines =
                post(server, "watch", watchFrom(deleted.getHeader().getRevision()));
        lines.next();
        JsonFormat.parser()
                .merge(
                        JsonParser.parseString(lines.next())
                                .getAsJsonObject()
                                .get("result")
                                .toString(),
                        watched);

        assertTrue(all.equals(range.getKvsList()));
        assertTrue(all.equals(deleted.getResponses(1).getResponseDeleteRange().getPrevKvsList()));
        assertEquals(KEYS, watched.getEventsCount());
    }

    @Test
    void watch_that_stalls_after_a_large_response_does_not_delay_range_reads() throws IOException {
        EtcdServer server = filledServer("18");
        try (TestClient stalling = new TestClient(server);
                TestClient other = new TestClient(server)) {
            var stream = watchKeys(stalling, "x", "y", "z");
            a.put("x", "v".repeat(500_000));
            Transaction large = Transaction.builder()
                    .put("etcd", Key.of("y1"), new byte[1_100_000])
                    .put("etcd", Key.of("y2"), new byte[1_100_000])
                    .build();
            database().submit(large).join();
            a.put("z", "v".repeat(500_000));
            awaitDelivery(other);
            assertEquals(1, stream.next().getEventsCount());
            assertTrue(stream.next().getFragment());
            assertEquals(1, stream.next().getEventsCount());

            assertEquals(KEYS, other.range(rangeOf("k", "l")).getKvsCount());
        }
    }

    @Test
    void stalled_watch_does_not_keep_the_events_of_a_large_deletion_in_memory() throws IOException {
        try (TestClient client = new TestClient(filledServer("4"))) {
            var stream = watchKeys(client, "x", "k");
            a.put("x", "v".repeat(500_000));
            a.txn(DELETE_ALL);
            long later = a.put("later", "");
            awaitDelivery(client);
            a.compact(later);

            assertEquals(1, stream.next().getEventsCount());
            assertEquals(later, stream.next().getCompactRevision());
        }
    }

    /** Opens one stream with a watch for each prefix. */
    private static TestClient.Exchange<WatchResponse> watchKeys(TestClient client, String... prefixes) {
        var stream = client.watchStream();
        for (String prefix : prefixes) {
            stream.send(WatchRequest.newBuilder()
                    .setCreateRequest(WatchCreateRequest.newBuilder()
                            .setKey(bytes(prefix))
                            .setRangeEnd(bytes(prefix + "~"))
                            .setFragment(true)));
            assertTrue(stream.next().getCreated());
        }
        return stream;
    }

    /** Waits until the event loop of the client's server has received all watch events so far. */
    private void awaitDelivery(TestClient client) {
        database().watchProgress().join();
        client.range(rangeOf("none", ""));
    }

    @Test
    void range_bound_may_be_a_key_of_maximum_length_plus_a_zero_byte() {
        String longest = "k".repeat(8192);
        a.put(longest, "v");
        a.put("l", "v");

        assertEquals(List.of(longest), b.keys(rangeOf("a", longest + "\0")));
        assertEquals(List.of("l"), b.keys(rangeOf(longest + "\0", "z")));
    }

    private EtcdServer filledServer(String bufferMegabytes) throws IOException {
        a.put("creates the table", "");
        for (int first = 0; first < KEYS; first += 100) {
            Transaction.Builder puts = Transaction.builder();
            for (int i = first; i < first + 100; i++) {
                puts.put(
                        "etcd",
                        Key.of("k" + i),
                        bytes("%4d".formatted(i).repeat(1024)).toByteArray());
            }
            database().submit(puts.build()).join();
        }
        return start(consort.group("a"), Map.of("buffers.limit.mb", bufferMegabytes));
    }

    private static WatchRequest.Builder watchFrom(long revision) {
        return WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder()
                        .setKey(bytes("k"))
                        .setRangeEnd(bytes("l"))
                        .setPrevKv(true)
                        .setStartRevision(revision));
    }

    private static Iterator<String> post(EtcdServer server, String path, Message.Builder body) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(URI.create(server.url() + "/v3/" + path))
                .POST(HttpRequest.BodyPublishers.ofString(JsonFormat.printer().print(body)))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofLines())
                .body()
                .iterator();
    }
}
