package org.consort.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.Map;
import org.consort.junit.ConsortExtension;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** One of three static members has founded a group. It can't know whether the others have an older one. */
class FoundingTest {

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(1)
            .settings(settings -> EtcdServer.durable(settings)
                    .with("policy", "static")
                    .with("static.members", "a,b,c")
                    .with("found", "always"));

    @Test
    void a_new_store_serves_clients_once_its_members_have_joined() throws Exception {
        try (EtcdServer server = EtcdServer.start(consort.group("a"), Map.of("port", "0"));
                TestClient client = new TestClient(server)) {
            TestClient.assertFails(EtcdError.NO_LEADER, () -> client.put("k", "v"));
            TestClient.assertFails(EtcdError.NO_LEADER, () -> client.range(TestClient.rangeOf("k", "")));
            assertEquals(503, health(server));

            consort.start("b");
            consort.start("c");
            consort.awaitView("a", "b", "c");
            client.put("k", "v");
            assertEquals(200, health(server));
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
