package org.consort.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consort.Group;
import org.consort.junit.ConsortExtension;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** One of three static members has founded a group. It can't know whether the others have an older one. */
class FoundingTest {

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(1)
            .settings(settings ->
                    EtcdServer.durable(settings).with("policy", "static").with("static.members", "a,b,c"));

    @Test
    void a_new_store_serves_clients_once_a_majority_has_joined() throws Exception {
        try (EtcdServer server = EtcdServer.start(consort.group("a"), Map.of("port", "0"));
                TestClient client = new TestClient(server)) {
            TestClient.assertFails(EtcdError.NO_LEADER, () -> client.put("k", "v"));
            TestClient.assertFails(EtcdError.NO_LEADER, () -> client.range(TestClient.rangeOf("k", "")));
            assertEquals(503, health(server));

            consort.start("b");
            consort.awaitView("a", "b");
            client.put("k", "v");
            assertEquals(200, health(server));

            consort.stop("b");
            consort.awaitView("a");
            assertEquals(List.of("k"), client.keys(TestClient.rangeOf("k", "")));
        }
    }

    /** The real interval between the view and the vote is too short for a test, so the server is shown the earlier voters. */
    @Test
    @Tag("full")
    void a_new_store_accepts_no_write_before_a_majority_votes() throws Exception {
        Group group = consort.group("a");
        AtomicBoolean isLearner = new AtomicBoolean(true);
        Group shown = (Group) Proxy.newProxyInstance(
                Group.class.getClassLoader(),
                new Class<?>[] {Group.class},
                (proxy, method, arguments) -> method.getName().equals("statistics") && isLearner.get()
                        ? Map.of("quorum.voters", group.self().toString())
                        : method.invoke(group, arguments));
        consort.start("b");
        consort.awaitView("a", "b");
        try (EtcdServer server = EtcdServer.start(shown, Map.of("port", "0"));
                TestClient client = new TestClient(server)) {
            TestClient.assertFails(EtcdError.NO_LEADER, () -> client.put("k", "v"));

            isLearner.set(false);

            assertTrue(client.put("k", "v") > 0);
        }
    }

    private static int health(EtcdServer server) throws IOException, InterruptedException {
        HttpRequest request =
                HttpRequest.newBuilder(URI.create(server.url() + "/health")).build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }
}
