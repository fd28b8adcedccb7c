package org.consort.etcd;

import static org.consort.etcd.TestClient.assertFails;
import static org.consort.etcd.TestClient.putOf;
import static org.consort.etcd.TestClient.rangeOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.ConnectException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import org.consort.etcd.proto.PutResponse;
import org.consort.etcd.proto.RangeResponse;
import org.consort.etcd.proto.WatchCreateRequest;
import org.consort.etcd.proto.WatchRequest;
import org.consort.etcd.proto.WatchResponse;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests what happens to the calls in progress when a server closes or its node drops out of the group. */
class DrainTest extends ThreeServers {

    @BeforeEach
    void create_the_tables() {
        a.put("first", "");
    }

    @Test
    void writes_finish_and_streams_end_when_the_server_closes() throws IOException {
        var watch = watch();
        consort.pause("a");
        try (Socket json = connect()) {
            json.getOutputStream()
                    .write(
                            "POST /v3/kv/put HTTP/1.1\r\nExpect: 100-continue\r\nContent-Length: 14\r\n\r\n{\"key\":\"ag==\"}"
                                    .getBytes(StandardCharsets.US_ASCII));
            assertEquals('H', json.getInputStream().read());
            var put = putInFlight();

            CompletableFuture<?> closed = CompletableFuture.runAsync(servers.get(0)::close);
            assertFails(EtcdError.STOPPED, watch::next);
            consort.resume("a");

            assertEquals(
                    put.next().getHeader().getRevision(),
                    b.range(rangeOf("k", "")).getKvs(0).getModRevision());
            String response = new String(json.getInputStream().readAllBytes(), StandardCharsets.US_ASCII);
            assertTrue(response.contains("200 OK") && response.contains("connection: close"), response);
            closed.join();
        }
    }

    @Test
    void stopping_a_node_closes_its_etcd_port_and_ends_open_watches_with_server_stopped() {
        var watch = watch();
        consort.stop("a");

        assertThrows(ConnectException.class, this::connect);
        assertFails(EtcdError.STOPPED, watch::next);
    }

    @Test
    void streams_end_with_server_stopped_when_the_node_fails() {
        var watch = watch();
        consort.kill("a");

        assertFails(EtcdError.STOPPED, watch::next);
    }

    @Test
    @Tag("full")
    void unfinished_write_fails_with_timeout_when_the_server_closes_even_if_it_requires_a_leader() {
        a.with("hasleader", "true");
        var watch = watch();
        consort.pause("a");
        var put = putInFlight();
        consort.cut("a");
        consort.resume("a");

        servers.get(0).close();

        assertFails(EtcdError.TIMEOUT, put::next);
        assertFails(EtcdError.STOPPED, watch::next);
    }

    @Test
    @Tag("full")
    void a_read_waits_while_its_node_rejoins() {
        consort.pause("a");
        consort.awaitView("b", "c");
        long revision = b.put("k", "v");
        var read = a.open("etcdserverpb.KV/Range", RangeResponse.getDefaultInstance())
                .send(rangeOf("k", ""))
                .halfClose();
        awaitEarlierRequests();

        consort.resume("a");

        assertEquals(revision, read.next().getKvs(0).getModRevision());
    }

    private TestClient.Exchange<WatchResponse> watch() {
        var stream = a.watchStream().send(WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder()));
        assertTrue(stream.next().getCreated());
        return stream;
    }

    private TestClient.Exchange<PutResponse> putInFlight() {
        var put = a.open("etcdserverpb.KV/Put", PutResponse.getDefaultInstance())
                .send(putOf("k", "v"))
                .halfClose();
        awaitEarlierRequests();
        return put;
    }

    /**
     * Waits until the server has started all earlier requests of client {@code a}. One round trip is enough, because
     * the server starts the requests of a connection in order.
     */
    private void awaitEarlierRequests() {
        a.range(rangeOf("first", "").setSerializable(true));
    }

    private Socket connect() throws IOException {
        return new Socket(InetAddress.getLoopbackAddress(), servers.get(0).port());
    }
}
