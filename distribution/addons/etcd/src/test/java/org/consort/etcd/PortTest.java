package org.consort.etcd;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.grpc.CallOptions;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import io.grpc.TlsChannelCredentials;
import io.grpc.netty.NettyChannelBuilder;
import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.X509Bundle;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.Message;
import org.consort.etcd.proto.Compare;
import org.consort.etcd.proto.EmptyRequest;
import org.consort.etcd.proto.PutResponse;
import org.consort.etcd.proto.RangeResponse;
import org.consort.etcd.proto.RequestOp;
import org.consort.etcd.proto.TxnRequest;
import org.consort.etcd.proto.UserAddOptions;
import org.consort.etcd.proto.UserAddRequest;
import org.consort.etcd.proto.UserGrantRoleRequest;
import org.consort.etcd.proto.WatchCreateRequest;
import org.consort.etcd.proto.WatchRequest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests JSON and TLS on the port that they share with gRPC, and the settings of that port. */
@Tag("full")
class PortTest extends ThreeServers {

    private final HttpClient http = HttpClient.newHttpClient();

    @Test
    void json_api_uses_the_same_field_names_and_errors_as_etcds_gateway() throws Exception {
        assertEquals(
                200,
                post("/v3beta/kv/put", "{\"key\":\"aw==\",\"value\":\"dg==\",\"retry\":null}")
                        .statusCode());

        assertTrue(post("/v3/kv/range", "{\"key\":\"aw==\"}")
                .body()
                .matches(".*\"mod_revision\":\"\\d+\",\"version\":\"1\",\"value\":\"dg==\".*"));
        assertError(404, "etcdserver: requested lease not found", post("/v3/lease/revoke", "{\"ID\":7}"));
        assertError(400, "invalid body", post("/v3/kv/put", "{\"key\":"));
        assertError(400, "invalid body", post("/v3/kv/put", "[".repeat(100_000)));
        assertError(400, "values", post("/v3/kv/put", "{\"x\":[" + "0,".repeat(100_000) + "0]}"));
        assertError(501, "one version", post("/v3/maintenance/downgrade", ""));
        assertError(404, "no such path", post("/v2/keys", ""));
    }

    @Test
    void a_rounded_revision_is_refused() throws Exception {
        assertError(
                400,
                "has lost digits",
                post("/v3/watch", "{\"create_request\":{\"key\":\"aw==\",\"start_revision\":1.7994823771235e+15}}"));
        assertError(404, "lease not found", post("/v3/lease/revoke", "{\"ID\":1.799482377123456e+15}"));
    }

    @Test
    void a_json_stream_has_one_line_for_each_response() throws Exception {
        HttpRequest watch =
                request("/v3/watch", "{\"create_request\":{\"key\":\"aw==\"}}").build();
        try (Stream<String> body =
                http.send(watch, HttpResponse.BodyHandlers.ofLines()).body()) {
            Iterator<String> lines = body.iterator();
            assertTrue(lines.next().contains("\"created\":true"));
            b.put("k", "v");
            assertTrue(lines.next().matches("\\{\"result\":.*\"events\":.*"));
        }
        assertEquals(
                2,
                post("/v3/lease/keepalive", "{\"ID\":1}{\"ID\":2}")
                        .body()
                        .lines()
                        .count());
    }

    @Test
    void a_json_watch_ends_when_its_server_stops() throws Exception {
        try (Socket socket = new Socket("127.0.0.1", servers.get(0).port())) {
            String body = "{\"create_request\":{\"key\":\"aw==\"}}";
            socket.setSoTimeout(30_000);
            socket.getOutputStream()
                    .write(("POST /v3/watch HTTP/1.1\r\nContent-Length: " + body.length() + "\r\n\r\n" + body)
                            .getBytes(StandardCharsets.US_ASCII));
            assertEquals('H', socket.getInputStream().read());
            servers.get(0).close();
            assertTrue(
                    new String(socket.getInputStream().readAllBytes(), StandardCharsets.US_ASCII).contains("created"));
        }
    }

    @Test
    void a_serializable_health_check_needs_no_other_node() throws Exception {
        consort.cut("a");
        consort.awaitState("a", Group.State.BLOCKED);
        assertError(503, "false", post("/health", ""));
        assertEquals(200, post("/health?serializable=true", "").statusCode());
    }

    @Test
    void compressed_requests_are_refused() {
        var put = a.open(
                        "etcdserverpb.KV/Put",
                        PutResponse.getDefaultInstance(),
                        CallOptions.DEFAULT.withCompression("gzip"))
                .send(TestClient.putOf("k", "v"))
                .halfClose();
        assertEquals(
                Status.Code.UNIMPLEMENTED,
                assertThrows(StatusRuntimeException.class, put::next)
                        .getStatus()
                        .getCode());
    }

    @Test
    void the_memory_of_requests_in_progress_is_limited() throws IOException {
        WatchRequest.Builder large = WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(TestClient.bytes("x".repeat(1_000_000))));
        try (TestClient client = new TestClient(start(consort.group("a"), Map.of("buffers.limit.mb", "8")))) {
            var first = client.watchStream();
            for (int i = 0; i < 8; i++) {
                assertTrue((i == 0 ? first : client.watchStream())
                        .send(large)
                        .next()
                        .getCreated());
            }
            TestClient.assertFails(
                    EtcdError.TOO_MANY_REQUESTS, client.watchStream().send(large)::next);
            client.grant(60);

            first.send(WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder()))
                    .next();
            assertTrue(client.watchStream().send(large).next().getCreated());
        }
    }

    @Test
    void unknown_protobuf_fields_are_discarded_and_do_not_count_towards_the_memory_limit() throws IOException {
        WatchRequest.Builder padded = WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder())
                .setUnknownFields(UnknownFieldSet.newBuilder()
                        .addField(
                                99,
                                UnknownFieldSet.Field.newBuilder()
                                        .addLengthDelimited(TestClient.bytes("x".repeat(1_000_000)))
                                        .build())
                        .build());
        try (TestClient client = new TestClient(start(consort.group("a"), Map.of("buffers.limit.mb", "8")))) {
            for (int i = 0; i < 10; i++) {
                assertTrue(client.watchStream().send(padded).next().getCreated());
            }
        }
    }

    @Test
    void transaction_whose_many_operations_exceed_the_request_memory_limit_is_rejected() throws IOException {
        TxnRequest.Builder inner = TxnRequest.newBuilder()
                .addAllCompare(Collections.nCopies(
                        40_000,
                        Compare.newBuilder().setKey(TestClient.bytes("k")).build()));
        TxnRequest.Builder outer =
                TxnRequest.newBuilder().addSuccess(RequestOp.newBuilder().setRequestTxn(inner));
        try (TestClient client = new TestClient(start(consort.group("a"), Map.of("buffers.limit.mb", "8")))) {
            TestClient.assertFails(EtcdError.TOO_MANY_REQUESTS, () -> client.txn(outer));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_cancelled_write_counts_towards_the_memory_limit_until_it_is_answered(boolean isPut) throws Exception {
        CompletableFuture<Void> unblocked = new CompletableFuture<>();
        try (TestClient slow = new TestClient(start(consort.group("a"), Map.of("buffers.limit.mb", "4")));
                TestClient other = new TestClient(start(consort.group("b"), Map.of()))) {
            slow.put("k", "v");
            other.put("k", "v");
            var changes = other.watchStream()
                    .send(WatchRequest.newBuilder()
                            .setCreateRequest(WatchCreateRequest.newBuilder().setKey(TestClient.bytes("k"))));
            assertTrue(changes.next().getCreated());
            consort.group("a").listen(new GroupListener() {
                @Override
                public void onMessage(Message message) {
                    unblocked.join();
                }
            });
            consort.group("b").submit(ByteBuffer.allocate(1)).join();
            TxnRequest.Builder large = TxnRequest.newBuilder()
                    .addSuccess(RequestOp.newBuilder().setRequestPut(TestClient.putOf("k", "x".repeat(130_000))));

            for (int i = 0; i < 32; i++) {
                var call = slow.open(
                                isPut ? "etcdserverpb.KV/Put" : "etcdserverpb.KV/Txn",
                                EmptyRequest.getDefaultInstance())
                        .send(isPut ? large.getSuccess(0).getRequestPut().toBuilder() : large)
                        .halfClose();
                assertEquals(1, changes.next().getEventsCount());
                call.cancel();
            }

            TestClient.assertFails(EtcdError.TOO_MANY_REQUESTS, () -> slow.txn(large));
            unblocked.complete(null);
            slow.put("k", "v");
            assertTrue(slow.txn(large).getSucceeded());
        } finally {
            unblocked.complete(null);
        }
    }

    @Test
    void small_transaction_succeeds_when_the_request_memory_is_exhausted() throws IOException {
        try (TestClient client = new TestClient(start(consort.group("a"), Map.of("buffers.limit.mb", "4")))) {
            // Each stream's last request counts against the memory limit, and these four requests leave only 100 bytes
            // free.
            WatchRequest.Builder large = WatchRequest.newBuilder()
                    .setCreateRequest(
                            WatchCreateRequest.newBuilder().setKey(ByteString.copyFrom(new byte[(1 << 20) - 33])));
            for (int i = 0; i < 4; i++) {
                client.watchStream().send(large).next();
            }
            TestClient.assertFails(EtcdError.TOO_MANY_REQUESTS, () -> client.put("k", "x".repeat(300)));

            assertTrue(client.txn(TxnRequest.newBuilder()
                            .addSuccess(RequestOp.newBuilder().setRequestPut(TestClient.putOf("k", "v"))))
                    .getSucceeded());
        }
    }

    @Test
    void connections_that_are_reset_immediately_do_not_flood_the_log() throws IOException {
        EtcdServer server = start(consort.group("a"), Map.of());
        ByteArrayOutputStream logged = new ByteArrayOutputStream();
        PrintStream standardError = System.err;
        System.setErr(new PrintStream(logged, true, StandardCharsets.UTF_8));
        try (TestClient client = new TestClient(server)) {
            for (int i = 0; i < 200; i++) {
                try (Socket socket = new Socket("127.0.0.1", server.port())) {
                    socket.setSoLinger(true, 0);
                    socket.getOutputStream()
                            .write("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
                }
            }
            client.put("k", "v");
        } finally {
            System.setErr(standardError);
        }

        String log = logged.toString(StandardCharsets.UTF_8);
        assertEquals(
                List.of(),
                log.lines()
                        .filter(line -> line.contains("WARN io.netty"))
                        .limit(3)
                        .toList());
    }

    @Test
    void oversized_requests_do_not_flood_the_log() {
        List<String> lines = new CopyOnWriteArrayList<>();
        GrpcLog log = GrpcLog.redirect(lines::add);
        try {
            for (int i = 0; i < 20; i++) {
                // gRPC itself refuses a message of this size.
                assertThrows(StatusRuntimeException.class, () -> a.put("k", "x".repeat(3 << 20)));
            }
        } finally {
            log.close();
        }
        assertEquals(1, lines.size(), lines.toString());
    }

    @Test
    void tls_key_that_does_not_match_the_certificate_is_rejected(@TempDir Path folder) throws Exception {
        CertificateBuilder builder = new CertificateBuilder().subject("CN=a").setIsCertificateAuthority(true);
        Path key = Files.writeString(
                folder.resolve("key"), builder.buildSelfSigned().getPrivateKeyPEM());
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        Path certificate = Files.writeString(
                folder.resolve("certificate"), builder.buildSelfSigned().getCertificatePEM());
        assertRefused("is not the key", Map.of("tls.key", key.toString(), "tls.certificate", certificate.toString()));
    }

    @Test
    void request_with_an_origin_header_from_a_web_page_is_rejected() throws Exception {
        HttpRequest put = request("/v3/kv/put", "{\"key\":\"aw==\"}")
                .header("Origin", "https://example.org")
                .build();

        assertError(403, "web pages", http.send(put, HttpResponse.BodyHandlers.ofString()));
    }

    @Test
    void connections_beyond_the_limit_are_closed() throws IOException {
        int port = start(consort.group("a"), Map.of("connections.limit", "1")).port();
        try (Socket first = new Socket("127.0.0.1", port);
                Socket second = new Socket("127.0.0.1", port)) {
            assertEquals(-1, second.getInputStream().read());
            first.getOutputStream().write("GET /health HTTP/1.0\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            assertTrue(new String(first.getInputStream().readAllBytes(), StandardCharsets.US_ASCII)
                    .endsWith("{\"health\":\"true\"}"));
        }
    }

    @Test
    void a_client_that_does_not_read_its_responses_is_disconnected() throws IOException {
        EtcdServer server = start(consort.group("a"), Map.of("buffers.limit.mb", "8"));
        a.put("k", "v".repeat(1 << 20));
        try (TestClient careless = new TestClient(server);
                TestClient careful = new TestClient(server)) {
            var idle = careless.watchStream();
            for (int i = 0; i < 32; i++) {
                careless.open("etcdserverpb.KV/Range", RangeResponse.getDefaultInstance())
                        .send(TestClient.rangeOf("k", ""))
                        .halfClose();
                assertEquals(1, careful.range(TestClient.rangeOf("k", "")).getCount());
            }

            TestClient.assertDisconnected(idle::next);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 7000})
    void streams_and_their_headers_count_towards_the_buffer_limit_while_they_are_open(int tokenBytes)
            throws IOException {
        EtcdServer server = start(consort.group("a"), Map.of("buffers.limit.mb", "4"));
        int tooMany = (4 << 20) / (StreamCounter.STREAM_BYTES + tokenBytes) + 1;
        try (TestClient careless = new TestClient(server);
                TestClient careful = new TestClient(server)) {
            var first = careless.with("token", "t".repeat(tokenBytes)).watchStream();
            for (int i = 0; i < tooMany; i++) {
                careless.watchStream();
                careful.range(TestClient.rangeOf("k", "").setSerializable(true));
            }

            TestClient.assertDisconnected(first::next);
        }
    }

    @Test
    void the_frames_of_a_request_count_towards_the_buffer_limit_until_it_is_complete() throws IOException {
        EtcdServer server = start(consort.group("a"), Map.of("buffers.limit.mb", "4"));
        WatchRequest.Builder watch = WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(TestClient.bytes("k".repeat(10_000))));
        try (FragmentingClient client = new FragmentingClient(server, "etcdserverpb.Watch/Watch")) {
            // The client sends each byte in a separate frame, which counts as about a hundred bytes towards the limit.
            for (int i = 0; i < 10; i++) {
                client.call(watch.build());
            }

            watch.getCreateRequestBuilder().setKey(TestClient.bytes("k".repeat(100_000)));
            IOException closed = assertThrows(IOException.class, () -> client.call(watch.build()));
            assertFalse(closed instanceof SocketTimeoutException);
        }
    }

    @Test
    void client_certificate_is_required_and_its_common_name_identifies_the_user(@TempDir Path folder) throws Exception {
        X509Bundle authority = new CertificateBuilder()
                .subject("CN=ca")
                .setIsCertificateAuthority(true)
                .buildSelfSigned();
        X509Bundle root = new CertificateBuilder()
                .subject("CN=root")
                .addSanDnsName("localhost")
                .buildIssuedBy(authority);
        Path key = Files.writeString(folder.resolve("key"), root.getPrivateKeyPEM());
        Files.setPosixFilePermissions(key, PosixFilePermissions.fromString("rw-------"));
        Path certificate = Files.writeString(folder.resolve("certificate"), root.getCertificatePEM());
        Path ca = Files.writeString(folder.resolve("ca"), authority.getCertificatePEM());
        int port = start(
                        consort.group("a"),
                        Map.of(
                                "tls.key",
                                key.toString(),
                                "tls.certificate",
                                certificate.toString(),
                                "tls.ca",
                                ca.toString()))
                .port();
        enableAuthentication();
        TlsChannelCredentials.Builder tls = TlsChannelCredentials.newBuilder().trustManager(ca.toFile());

        try (TestClient anonymous = new TestClient(NettyChannelBuilder.forAddress("localhost", port, tls.build())
                        .build());
                TestClient known = new TestClient(NettyChannelBuilder.forAddress(
                                "localhost",
                                port,
                                tls.keyManager(certificate.toFile(), key.toFile())
                                        .build())
                        .build())) {
            TestClient.assertDisconnected(() -> anonymous.put("k", "v"));
            known.put("k", "v");
        }
    }

    @Test
    void unsafe_or_wrong_settings_are_refused_with_advice() {
        assertRefused("closest match: 'port'", Map.of("prot", "1"));
        assertRefused("set 'advertise'", Map.of("host", "0.0.0.0"));
        assertRefused("anyone who can reach", Map.of("host", "0.0.0.0", "advertise", "http://node:2379"));
        assertRefused("must be one URL", Map.of("advertise", "http://node:99999"));
        assertRefused("belongs to Consort", Map.of("table", "scheduler.jobs"));
        assertRefused("'credentials' is empty", Map.of("credentials", ""));
        Map<String, String> taken = Map.of("port", String.valueOf(servers.get(0).port()));
        assertTrue(assertThrows(IOException.class, () -> EtcdServer.start(consort.group("a"), taken))
                .getMessage()
                .contains("cannot listen"));
    }

    private void enableAuthentication() {
        a.call(
                "etcdserverpb.Auth/UserAdd",
                UserAddRequest.newBuilder()
                        .setName("root")
                        .setOptions(UserAddOptions.newBuilder().setNoPassword(true)));
        a.call(
                "etcdserverpb.Auth/UserGrantRole",
                UserGrantRoleRequest.newBuilder().setUser("root").setRole("root"));
        a.call("etcdserverpb.Auth/AuthEnable", EmptyRequest.newBuilder());
    }

    private void assertRefused(String advice, Map<String, String> settings) {
        String message = assertThrows(IllegalArgumentException.class, () -> start(consort.group("a"), settings))
                .getMessage();
        assertTrue(message.contains(advice), message);
    }

    private static void assertError(int status, String text, HttpResponse<String> response) {
        assertEquals(status, response.statusCode(), response.body());
        assertTrue(response.body().contains(text), response.body());
    }

    private HttpResponse<String> post(String path, String body) throws IOException, InterruptedException {
        return http.send(request(path, body).build(), HttpResponse.BodyHandlers.ofString());
    }

    private HttpRequest.Builder request(String path, String body) {
        return HttpRequest.newBuilder(URI.create(servers.get(0).url() + path))
                .POST(HttpRequest.BodyPublishers.ofString(body));
    }
}
