package org.consort.etcd;

import static org.consort.etcd.TestClient.bytes;
import static org.consort.etcd.TestClient.putOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.consort.ProtocolStack;
import org.consort.database.Key;
import org.consort.database.Transaction;
import org.consort.etcd.proto.EmptyRequest;
import org.consort.etcd.proto.Event;
import org.consort.etcd.proto.WatchCancelRequest;
import org.consort.etcd.proto.WatchCreateRequest;
import org.consort.etcd.proto.WatchRequest;
import org.consort.etcd.proto.WatchResponse;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class WatchTest extends ThreeServers {

    private static final WatchRequest.Builder PROGRESS =
            WatchRequest.newBuilder().setProgressRequest(EmptyRequest.getDefaultInstance());

    private TestClient.Exchange<WatchResponse> stream;

    @BeforeEach
    void open_a_stream() {
        stream = b.watchStream();
    }

    @Test
    void watches_of_one_stream_have_their_own_ids_filters_and_previous_values() {
        long lease = a.grant(60);
        assertEquals(
                0,
                create(watchOf("a").addFilters(WatchCreateRequest.Filter.NOPUT).setPrevKv(true))
                        .getWatchId());
        assertEquals(7, create(watchOf("b").setWatchId(7)).getWatchId());
        assertTrue(create(watchOf("c").setWatchId(7)).getCanceled());

        a.put(putOf("a", "1").setLease(lease));
        a.put("b", "2");
        assertEquals(7, stream.next().getWatchId());
        a.revoke(lease);
        Event deleted = stream.next().getEvents(0);

        assertEquals(
                List.of(Event.Type.DELETE, bytes("1")),
                List.of(deleted.getType(), deleted.getPrevKv().getValue()));
        stream.send(WatchRequest.newBuilder()
                .setCancelRequest(WatchCancelRequest.newBuilder().setWatchId(7)));
        assertTrue(stream.next().getCanceled());
    }

    @Test
    void watch_can_start_at_the_compacted_revision_but_not_earlier() {
        long first = a.put("k", "1");
        long second = a.put("k", "2");
        b.compact(second);

        create(watchOf("k").setStartRevision(first));
        WatchResponse canceled = stream.next();
        assertEquals(List.of(true, second), List.of(canceled.getCanceled(), canceled.getCompactRevision()));

        create(watchOf("k").setStartRevision(second));
        assertEquals(bytes("2"), stream.next().getEvents(0).getKv().getValue());
    }

    @Test
    void slow_client_receives_every_event_once_and_the_progress_response_after_them() {
        a.put("other", "");
        create(watchOf("k"));
        List<CompletableFuture<Long>> writes = IntStream.range(0, 3000)
                .mapToObj(i -> database().put("etcd", Key.of("k"), new byte[1000]))
                .toList();
        List<Long> written = writes.stream().map(CompletableFuture::join).toList();
        consort.group("b").readPoint().join();
        stream.send(PROGRESS);

        assertEquals(
                written,
                written.stream()
                        .map(each -> stream.next().getEvents(0).getKv().getModRevision())
                        .toList());
        WatchResponse progress = stream.next();
        assertEquals(-1, progress.getWatchId());
        assertTrue(progress.getHeader().getRevision() >= written.get(written.size() - 1));
    }

    @Test
    void watch_of_a_client_that_falls_behind_the_history_is_cancelled_as_compacted() {
        a.put("other", "");
        create(watchOf("k"));
        List<Long> written = IntStream.range(0, 40)
                .mapToObj(i -> b.put("k", "x".repeat(100_000)))
                .toList();
        b.compact(written.get(39));

        WatchResponse response = stream.next();
        for (int i = 0; !response.getCanceled(); i++) {
            assertEquals(written.get(i), response.getEvents(0).getKv().getModRevision());
            response = stream.next();
        }

        assertEquals(written.get(39), response.getCompactRevision());
    }

    @Test
    void idle_watch_receives_progress_notifications_after_writes_to_other_keys() {
        create(watchOf("idle").setProgressNotify(true));
        long revision = a.put("other", "v");

        WatchResponse progress;
        do {
            progress = stream.next();
            assertEquals(0, progress.getEventsCount());
        } while (progress.getHeader().getRevision() < revision);
    }

    @Test
    void large_revision_is_sent_in_fragments_if_the_client_allows_it() {
        a.put("other", "");
        create(watchOf("k").setRangeEnd(bytes("l")).setFragment(true));

        database()
                .submit(Transaction.builder()
                        .put("etcd", Key.of("k1"), new byte[1 << 20])
                        .put("etcd", Key.of("k2"), new byte[1 << 20])
                        .build())
                .join();

        assertEquals(
                List.of(true, false),
                List.of(stream.next().getFragment(), stream.next().getFragment()));
    }

    @Test
    void watch_misses_no_event_across_a_protocol_change_and_the_crash_of_another_member() {
        create(watchOf("k"));
        long before = a.put("k", "1");
        consort.group("a").admin().changeStack(ProtocolStack.of("ring")).join();
        long between = a.put("k", "2");
        consort.kill("a");
        consort.awaitView("b", "c");
        long after = b.put("k", "3");

        assertEquals(
                List.of(before, between, after),
                Stream.generate(stream::next)
                        .limit(3)
                        .map(each -> each.getHeader().getRevision())
                        .toList());
    }

    private WatchResponse create(WatchCreateRequest.Builder watch) {
        WatchResponse response =
                stream.send(WatchRequest.newBuilder().setCreateRequest(watch)).next();
        assertTrue(response.getCreated());
        return response;
    }

    private static WatchCreateRequest.Builder watchOf(String key) {
        return WatchCreateRequest.newBuilder().setKey(bytes(key));
    }
}
