package org.consort.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse.BodyHandlers;
import java.util.Iterator;
import java.util.Map;
import org.consort.Group;
import org.consort.database.Database;
import org.consort.etcd.proto.WatchCreateRequest;
import org.consort.etcd.proto.WatchRequest;
import org.consort.etcd.proto.WatchResponse;
import org.consort.junit.ConsortExtension;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests a durable group whose members recover from their logs. */
@Tag("full")
class RecoveryTest {

    private static final WatchRequest.Builder WATCH = WatchRequest.newBuilder()
            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(TestClient.bytes("k")));

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(3)
            .settings(settings ->
                    EtcdServer.durable(settings).with("policy", "static").with("static.members", "a,b,c"));

    @Test
    void a_watch_continues_without_duplicates_when_its_member_replays_the_log() throws IOException {
        try (EtcdServer server = EtcdServer.start(consort.group("a"), Map.of("port", "0"));
                TestClient client = new TestClient(server)) {
            TestClient.Exchange<WatchResponse> stream = client.watchStream().send(WATCH);
            assertTrue(stream.next().getCreated());
            assertEquals(client.put("k", "before"), stream.next().getHeader().getRevision());

            consort.kill("b");
            consort.kill("c");
            consort.start("b");
            consort.start("c");
            consort.awaitView("a", "b", "c");
            consort.awaitState("a", Group.State.ACTIVE);
            long after = client.put("k", "after");

            WatchResponse next = stream.next();
            assertEquals(1, next.getEventsCount(), next.toString());
            assertEquals(after, next.getEvents(0).getKv().getModRevision());
        }
    }

    @Test
    void a_watch_waits_until_its_node_has_joined() throws IOException {
        // This write completes only after all three members have become voters.
        consort.group("a").get(Database.class).create("etcd").join();
        consort.kill("c");
        consort.awaitView("a", "b");
        consort.pause("a");
        consort.pause("b");
        try (EtcdServer server = EtcdServer.start(consort.start("c"), Map.of("port", "0"));
                TestClient client = new TestClient(server)) {
            HttpClient http = HttpClient.newHttpClient();
            var watch = http.sendAsync(
                    post(server, "watch", "{\"create_request\":{\"key\":\"aw==\"}}"), BodyHandlers.ofLines());

            // This read blocks until the request timeout, by which time the server has also run the first login check
            // of the watch.
            String read = http.sendAsync(
                            post(server, "kv/range", "{\"key\":\"aw==\",\"serializable\":true}"),
                            BodyHandlers.ofString())
                    .join()
                    .body();
            assertTrue(read.contains(EtcdError.TIMEOUT.text()), read);
            consort.resume("a");
            consort.resume("b");

            Iterator<String> responses = watch.join().body().iterator();
            assertTrue(responses.next().contains("\"created\":true"));
            long revision = client.put("k", "v");
            assertTrue(responses.next().contains("\"mod_revision\":\"" + revision));
        }
    }

    private static HttpRequest post(EtcdServer server, String path, String body) {
        return HttpRequest.newBuilder(URI.create(server.url() + "/v3/" + path))
                .POST(HttpRequest.BodyPublishers.ofString(body))
                .build();
    }
}
