package org.consort.etcd;

import static org.consort.etcd.TestClient.rangeOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import org.consort.etcd.proto.EmptyRequest;
import org.consort.etcd.proto.NameRequest;
import org.consort.internal.ClientConnection.Owner;
import org.consort.junit.ConsortExtension;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;

/** Tests a server whose clients, according to the system, run as another user of the machine. */
class OtherUsersTest {

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(1);

    private final AtomicInteger questions = new AtomicInteger();

    private EtcdServer start(Map<String, String> settings) throws IOException {
        return EtcdServer.start(
                consort.group("a"),
                EtcdSettings.of(settings, Path.of("")),
                CompletableFuture.completedFuture(0),
                clients -> {
                    questions.addAndGet(clients.size());
                    return clients.stream().collect(Collectors.toMap(each -> each, each -> Owner.OTHER));
                });
    }

    @Test
    void another_user_gets_health_and_metrics_but_no_keys() throws Exception {
        try (EtcdServer server = start(Map.of("port", "0"));
                TestClient client = new TestClient(server)) {
            for (Executable request : List.<Executable>of(
                    () -> client.put("k", "v"),
                    () -> client.range(rangeOf("k", "")),
                    () -> client.grant(60),
                    () -> client.call("etcdserverpb.Maintenance/Snapshot", EmptyRequest.newBuilder()),
                    () -> client.call(
                            "etcdserverpb.Auth/RoleAdd",
                            NameRequest.newBuilder().setName("root")))) {
                String why = String.valueOf(
                        assertThrows(StatusRuntimeException.class, request).getMessage());
                assertTrue(why.matches("PERMISSION_DENIED.*'credentials'.*"), why);
            }
            assertEquals(1, questions.get());

            assertEquals(403, status(server, "/v3/kv/range"));
            assertEquals(200, status(server, "/health"));
            assertEquals(200, status(server, "/metrics"));
        }
    }

    @Test
    void anonymous_server_admits_every_user() throws Exception {
        try (EtcdServer server = start(Map.of("port", "0", "anonymous", "true"));
                TestClient client = new TestClient(server)) {
            client.put("k", "v");

            assertEquals(List.of("k"), client.keys(rangeOf("k", "")));
            assertEquals(0, questions.get());
        }
    }

    private static int status(EtcdServer server, String path) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(server.url() + path))
                .POST(HttpRequest.BodyPublishers.ofString("{\"key\":\"aw==\"}"))
                .build();
        return HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.discarding())
                .statusCode();
    }
}
