package org.consort.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;

import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import org.consort.junit.ConsortExtension;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests a group that one of three static members has bootstrapped alone. That member cannot tell whether the other two
 * already have an older group.
 */
class BootstrapTest {

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(1)
            .settings(settings -> EtcdServer.durable(settings)
                    .with("policy", "static")
                    .with("static.members", "a,b,c")
                    .with("bootstrap", "always"));

    @Test
    @Tag("full")
    void newly_bootstrapped_server_delays_client_requests_until_its_static_members_have_joined() throws Exception {
        try (EtcdServer server = EtcdServer.start(consort.group("a"), Map.of("port", "0"));
                Socket grpc = new Socket(InetAddress.getLoopbackAddress(), server.port())) {
            grpc.getOutputStream().write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            var put = HttpClient.newHttpClient()
                    .sendAsync(
                            HttpRequest.newBuilder(URI.create(server.url() + "/v3/kv/put"))
                                    .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"aw==\"}"))
                                    .build(),
                            HttpResponse.BodyHandlers.ofString());
            assertEquals(503, health(server));
            assertEquals(0, grpc.getInputStream().available(), "the answer to the preface");
            assertFalse(put.isDone());

            consort.start("b");
            consort.start("c");
            consort.awaitView("a", "b", "c");
            assertEquals(200, put.join().statusCode(), put.join().body());
            assertNotEquals(-1, grpc.getInputStream().read());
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
