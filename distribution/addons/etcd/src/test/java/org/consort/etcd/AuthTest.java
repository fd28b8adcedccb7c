package org.consort.etcd;

import static org.consort.etcd.TestClient.assertFails;
import static org.consort.etcd.TestClient.bytes;
import static org.consort.etcd.TestClient.putOf;
import static org.consort.etcd.TestClient.rangeOf;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.google.protobuf.Message;
import io.grpc.Status;
import io.grpc.StatusRuntimeException;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.LockRequest;
import org.consort.database.RowEvent;
import org.consort.database.Watch;
import org.consort.database.WatchListener;
import org.consort.etcd.proto.AuthenticateResponse;
import org.consort.etcd.proto.Compare;
import org.consort.etcd.proto.EmptyRequest;
import org.consort.etcd.proto.GrantPermissionRequest;
import org.consort.etcd.proto.LockResponse;
import org.consort.etcd.proto.NameRequest;
import org.consort.etcd.proto.PasswordRequest;
import org.consort.etcd.proto.Permission;
import org.consort.etcd.proto.PutRequest;
import org.consort.etcd.proto.PutResponse;
import org.consort.etcd.proto.RequestOp;
import org.consort.etcd.proto.RoleRequest;
import org.consort.etcd.proto.SnapshotResponse;
import org.consort.etcd.proto.TxnRequest;
import org.consort.etcd.proto.UserAddOptions;
import org.consort.etcd.proto.UserAddRequest;
import org.consort.etcd.proto.UserGrantRoleRequest;
import org.consort.etcd.proto.UserRevokeRoleRequest;
import org.consort.etcd.proto.WatchCreateRequest;
import org.consort.etcd.proto.WatchRequest;
import org.consort.etcd.proto.WatchResponse;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests authentication and permissions. Client {@code a} is root. Client {@code b} is the user "u", who may read the
 * keys in [a, e) and write the keys in [a, c).
 */
@Tag("full")
class AuthTest extends ThreeServers {

    private String token;

    /**
     * Warms up the password hash function. Until the JIT compiler has compiled it, hashing a password on a busy machine
     * may take longer than the request timeout.
     */
    @BeforeAll
    static void warm_up_the_password_hash_function() {
        assertTrue(Passwords.matches("secret", Passwords.userWith("secret")));
    }

    @BeforeEach
    void enable_authentication() {
        for (String name : List.of("root", "u")) {
            auth("UserAdd", UserAddRequest.newBuilder().setName(name).setPassword("secret"));
            auth("RoleAdd", NameRequest.newBuilder().setName(name));
            auth(
                    "UserGrantRole",
                    UserGrantRoleRequest.newBuilder().setUser(name).setRole(name));
        }
        permit(Permission.Type.READWRITE, "a", "c");
        permit(Permission.Type.READ, "c", "e");
        auth("AuthEnable", EmptyRequest.newBuilder());
        a.with("token", logIn(a, "root", "secret"));
        token = logIn(a, "u", "secret");
        b.with("token", token);
    }

    @Test
    void backup_requires_the_root_user_and_is_refused_if_the_group_has_non_etcd_tables() {
        assertFails(EtcdError.PERMISSION_DENIED, () -> backup(b));
        assertTrue(backup(a).startsWith("Consort backup"));

        database().create("other").join();
        database().put("other", Key.of("secret"), new byte[1]).join();
        String refusal =
                assertThrows(StatusRuntimeException.class, () -> backup(a)).toString();
        assertTrue(refusal.contains("other tables"), refusal);
    }

    @Test
    void backup_by_the_root_user_contains_no_history_or_locks_of_other_tables() {
        a.put("k", "own value");
        for (String table : List.of("emptied", "dropped")) {
            database().create(table).join();
        }
        for (String table : List.of("emptied", "dropped", Store.AUTH)) {
            database().put(table, Key.of("hidden"), new byte[1]).join();
            database().delete(table, Key.of("hidden")).join();
        }
        database().drop("dropped").join();
        database().lock(LockRequest.exclusive("emptied", Key.of("hidden"))).join();

        String backup = backup(a);
        assertTrue(backup.contains("own value") && backup.contains("root"));
        assertFalse(backup.contains("hidden"));
    }

    private static String backup(TestClient client) {
        return client.call(
                        "etcdserverpb.Maintenance/Snapshot",
                        EmptyRequest.newBuilder(),
                        SnapshotResponse.getDefaultInstance())
                .getBlob()
                .toStringUtf8();
    }

    @Test
    void permissions_are_checked_for_every_part_of_a_request() {
        b.put("b", "v");
        assertEquals(List.of("b"), b.keys(rangeOf("a", "e")));
        TxnRequest.Builder unusedWrite =
                TxnRequest.newBuilder().addFailure(RequestOp.newBuilder().setRequestPut(putOf("d", "v")));
        WatchRequest.Builder watch = WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(bytes("z")));
        long lease = a.grant(60);
        a.put(putOf("z", "v").setLease(lease));

        assertFails(EtcdError.PERMISSION_DENIED, () -> b.range(rangeOf("a", "f")));
        assertFails(EtcdError.PERMISSION_DENIED, () -> b.txn(unusedWrite));
        assertFails(
                EtcdError.PERMISSION_DENIED,
                () -> b.txn(
                        TxnRequest.newBuilder().addCompare(Compare.newBuilder().setKey(bytes("z")))));
        assertFails(EtcdError.PERMISSION_DENIED, () -> b.revoke(lease));
        assertFails(EtcdError.PERMISSION_DENIED, () -> b.put(putOf("b", "v").setLease(lease)));
        assertFails(
                EtcdError.PERMISSION_DENIED, () -> b.call("etcdserverpb.Auth/AuthDisable", EmptyRequest.newBuilder()));
        assertTrue(b.watchStream().send(watch).next().getCancelReason().endsWith("permission denied"));
        assertFails(EtcdError.USER_EMPTY, () -> clients.get(2).put("b", "v"));
    }

    @Test
    void watch_is_cancelled_without_further_events_after_its_permission_is_revoked() {
        var stream = b.watchStream()
                .send(WatchRequest.newBuilder()
                        .setCreateRequest(WatchCreateRequest.newBuilder().setKey(bytes("b"))));
        assertTrue(stream.next().getCreated());
        a.put("b", "before");
        assertEquals(1, stream.next().getEventsCount());

        auth("RoleDelete", RoleRequest.newBuilder().setRole("u"));
        a.put("b", "after");

        WatchResponse last = stream.next();
        assertEquals(0, last.getEventsCount());
        assertTrue(last.getCanceled() && last.getCancelReason().endsWith("permission denied"), last.toString());
    }

    @Test
    void open_call_is_ended_if_it_is_unauthenticated_or_sends_no_request() {
        var anonymous = clients.get(2).watchStream();
        var silent = a.open("v3lockpb.Lock/Lock", LockResponse.getDefaultInstance());
        var known = a.watchStream();

        assertFails(EtcdError.USER_EMPTY, anonymous::next);
        assertFails(EtcdError.TIMEOUT, silent::next);
        assertTrue(known.send(WatchRequest.newBuilder().setCreateRequest(WatchCreateRequest.newBuilder()))
                .next()
                .getCreated());
    }

    @Test
    void write_that_is_ordered_after_a_permission_revocation_is_denied() {
        Users users = new Users(Key.of("etcd"), database().get(Store.AUTH, Key.of("etcd")), Optional.empty());
        byte[] revoked = users.stored().toBuilder().removeRoles("u").build().toByteArray();
        Store store = new Store(
                consort.group("a"), EtcdSettings.of(Map.of(), Path.of("")), CompletableFuture.completedFuture(0));
        consort.pause("b");
        consort.pause("c");

        // The local replica still shows the permission, because the revocation cannot be committed while b and c are
        // paused.
        CompletableFuture<Long> revocation = database().put(Store.AUTH, Key.of("etcd"), revoked);
        CompletableFuture<PutResponse> write = store.write(
                new Credentials(token, "", false, Instant.now()),
                plan -> plan.put(putOf("b", "v").build()));
        consort.resume("b");
        consort.resume("c");

        revocation.join();
        assertEquals(
                Status.Code.PERMISSION_DENIED,
                EtcdError.statusOf(assertThrows(CompletionException.class, write::join))
                        .getCode());
        assertEquals(List.of(), a.keys(rangeOf("b", "")));
    }

    @Test
    void token_is_invalid_if_expired_or_forged_or_after_a_password_change() {
        Users users = new Users(Key.of("etcd"), database().get(Store.AUTH, Key.of("etcd")), Optional.empty());
        Instant late = Instant.now().plus(Users.TOKEN_LIFETIME).plusSeconds(1);
        assertFails(EtcdError.INVALID_TOKEN, () -> users.access(new Credentials(token, "", false, late)));
        assertFails(
                EtcdError.INVALID_TOKEN,
                () -> users.access(new Credentials(token.replaceFirst("^\\w+", "cm9vdA"), "", false, Instant.now())));
        assertFails(EtcdError.AUTH_FAILED, () -> logIn(b, "u", "wrong"));
        assertFails(EtcdError.AUTH_FAILED, () -> logIn(b, "nobody", ""));

        auth("UserChangePassword", PasswordRequest.newBuilder().setName("u").setPassword("other"));

        assertFails(EtcdError.INVALID_TOKEN, () -> b.put("b", "v"));
    }

    @Test
    void password_change_is_rejected_for_passwordless_users_and_for_hashed_passwords() {
        auth(
                "UserAdd",
                UserAddRequest.newBuilder()
                        .setName("certified")
                        .setOptions(UserAddOptions.newBuilder().setNoPassword(true)));
        assertThrows(
                StatusRuntimeException.class,
                () -> auth("UserChangePassword", PasswordRequest.newBuilder().setName("certified")));
        assertThrows(
                StatusRuntimeException.class,
                () -> auth(
                        "UserChangePassword",
                        PasswordRequest.newBuilder().setName("u").setHashedPassword("JDJh")));

        assertFails(EtcdError.AUTH_FAILED, () -> logIn(b, "certified", ""));
        assertFails(EtcdError.AUTH_FAILED, () -> logIn(b, "u", ""));
    }

    @Test
    void anonymous_clients_cannot_use_up_the_request_memory_of_authenticated_clients() throws IOException {
        EtcdServer server = start(consort.group("a"), Map.of("buffers.limit.mb", "8"));
        int share = (8 << 20) / 16;
        WatchRequest.Builder watch = WatchRequest.newBuilder()
                .setCreateRequest(WatchCreateRequest.newBuilder().setKey(bytes("x".repeat(8_000))));
        try (TestClient anonymous = new TestClient(server);
                TestClient known = new TestClient(server).with("token", token)) {
            for (int i = 0; i < share / watch.build().getSerializedSize(); i++) {
                assertTrue(anonymous.watchStream().send(watch).next().getCanceled());
            }
            assertFails(EtcdError.TOO_MANY_REQUESTS, anonymous.watchStream().send(watch)::next);

            known.put("b", "x".repeat(1_000_000));
        }
    }

    /** The attacker logs in as a user without roles, because such a user may keep a stream open indefinitely. */
    @Test
    void idle_streams_of_a_user_without_permissions_cannot_block_the_login_of_another_user() throws IOException {
        auth("UserAdd", UserAddRequest.newBuilder().setName("idle").setPassword("secret"));
        EtcdServer server = start(consort.group("a"), Map.of());
        try (TestClient hostile = new TestClient(server).with("token", logIn(a, "idle", "secret"));
                TestClient other = new TestClient(server)) {
            // Establish the connection first, because calls that wait for the connection may begin in any order.
            assertFails(EtcdError.PERMISSION_DENIED, () -> hostile.put("b", "v"));
            var idle = Stream.generate(hostile::watchStream)
                    .limit(Routes.MAX_CALLS / 16)
                    .toList();
            assertFails(EtcdError.TOO_MANY_REQUESTS, hostile.watchStream()::next);

            other.with("token", logIn(other, "u", "secret")).put("b", "v");

            assertFails(EtcdError.TIMEOUT, idle.get(0)::next);
        }
    }

    /**
     * The request is not a valid transaction, so the server reports a parse error (INTERNAL) only if it tries to parse
     * the request.
     */
    @Test
    void transaction_from_a_client_without_permissions_is_not_parsed() {
        auth("UserAdd", UserAddRequest.newBuilder().setName("idle").setPassword("secret"));
        PutRequest.Builder invalid = putOf("k", "\7");
        TestClient client = clients.get(2);
        Executable send = () -> client.call("etcdserverpb.KV/Txn", invalid);

        assertFails(EtcdError.USER_EMPTY, send);
        client.with("token", logIn(a, "idle", "secret"));
        assertFails(EtcdError.PERMISSION_DENIED, send);
        client.with("token", token);
        assertEquals(
                Status.Code.INTERNAL,
                assertThrows(StatusRuntimeException.class, send).getStatus().getCode());
    }

    @Test
    void large_json_body_from_a_client_without_permissions_is_not_parsed() throws Exception {
        HttpRequest request = HttpRequest.newBuilder(
                        URI.create(start(consort.group("a"), Map.of()).url() + "/v3/kv/put"))
                .POST(HttpRequest.BodyPublishers.ofString("}".repeat(AdmittedCall.ANONYMOUS_REQUEST_BYTES + 1)))
                .build();

        String body = HttpClient.newHttpClient()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();

        assertTrue(body.contains("user name is empty"), body);
    }

    @Test
    void large_request_succeeds_at_a_lagging_node_that_has_not_applied_the_permission_grant() {
        auth("UserRevokeRole", UserRevokeRoleRequest.newBuilder().setName("u").setRole("u"));
        TestClient client = clients.get(2).with("token", token);
        assertFails(EtcdError.PERMISSION_DENIED, () -> client.range(rangeOf("b", "")));
        consort.pause("c");
        auth("UserGrantRole", UserGrantRoleRequest.newBuilder().setUser("u").setRole("u"));

        var put = client.open("etcdserverpb.KV/Put", PutResponse.getDefaultInstance())
                .send(putOf("b", "x".repeat(AdmittedCall.ANONYMOUS_REQUEST_BYTES)))
                .halfClose();
        // Make a later call on the same connection. Once the node has answered it, the node has also read the put.
        client.call("etcdserverpb.Cluster/MemberList", EmptyRequest.newBuilder());
        consort.resume("c");

        put.next();
        assertEquals(List.of("b"), a.keys(rangeOf("b", "")));
    }

    /**
     * The node has no quorum, so the first request is still waiting for its permission check when the second one
     * arrives.
     */
    @Test
    void stream_awaiting_its_permission_check_is_rejected_when_it_sends_a_second_large_request() {
        PutRequest.Builder large = putOf("k", "x".repeat(AdmittedCall.ANONYMOUS_REQUEST_BYTES));
        consort.pause("a");
        consort.pause("b");

        var stream = clients.get(2).open("etcdserverpb.Lease/LeaseKeepAlive", PutResponse.getDefaultInstance());

        assertFails(EtcdError.TOO_MANY_REQUESTS, stream.send(large).send(large)::next);
        consort.resume("a");
        consort.resume("b");
    }

    @Test
    void large_request_with_a_stale_token_fails_with_invalid_token() throws IOException {
        auth("UserChangePassword", PasswordRequest.newBuilder().setName("u").setPassword("new"));
        EtcdServer server = start(consort.group("a"), Map.of("buffers.limit.mb", "4"));
        try (TestClient stale = new TestClient(server).with("token", token)) {
            assertFails(EtcdError.INVALID_TOKEN, () -> stale.put("b", "x".repeat(300_000)));
        }
    }

    @Test
    void cancelled_login_is_removed_from_the_password_hashing_queue() {
        CompletableFuture<Runnable> queued = new CompletableFuture<>();
        CompletableFuture<Runnable> removed = new CompletableFuture<>();
        ThreadPoolExecutor busy = new ThreadPoolExecutor(1, 1, 0, TimeUnit.SECONDS, new LinkedBlockingQueue<>()) {
            @Override
            public void execute(Runnable task) {
                queued.complete(task);
            }

            @Override
            public boolean remove(Runnable task) {
                return removed.complete(task);
            }
        };
        Store store = new Store(
                consort.group("a"), EtcdSettings.of(Map.of(), Path.of("")), CompletableFuture.completedFuture(0));
        var login = new AuthService(store, busy).authenticate(PasswordRequest.getDefaultInstance());
        Runnable task = queued.join();
        assertFalse(removed.isDone());

        login.cancel(false);

        assertEquals(task, removed.orTimeout(30, TimeUnit.SECONDS).join());
    }

    @Test
    void login_cache_accepts_only_the_current_password_of_the_same_user() {
        logIn(a, "u", "secret");
        assertFails(EtcdError.AUTH_FAILED, () -> logIn(a, "u", "wrong"));
        assertFails(EtcdError.AUTH_FAILED, () -> logIn(a, "u", "wrong"));
        assertFails(EtcdError.AUTH_FAILED, () -> logIn(a, "other", "secret"));

        auth("UserChangePassword", PasswordRequest.newBuilder().setName("u").setPassword("new"));

        assertFails(EtcdError.AUTH_FAILED, () -> logIn(a, "u", "secret"));
        logIn(a, "u", "new");
    }

    @Test
    void token_is_accepted_as_a_bearer_token_in_the_authorization_header() {
        clients.get(2).with("authorization", "Bearer " + token).put("b", "v");
    }

    @Test
    void watch_is_cancelled_when_its_token_is_removed_from_the_credentials_file(@TempDir Path folder)
            throws IOException {
        Path file = Files.createFile(
                folder.resolve("tokens"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.writeString(file, "x = " + "x".repeat(32));
        TestClient client = new TestClient(start(consort.group("a"), Map.of("credentials", file.toString())))
                .with("token", "x".repeat(32));
        clients.add(client);
        var stream = client.watchStream()
                .send(WatchRequest.newBuilder()
                        .setCreateRequest(WatchCreateRequest.newBuilder().setKey(bytes("b"))));
        assertTrue(stream.next().getCreated());
        a.put("b", "before");
        assertEquals(1, stream.next().getEventsCount());

        Files.writeString(file, "other = " + "y".repeat(32));
        a.put("b", "after");

        WatchResponse last = stream.next();
        assertTrue(last.getCanceled() && last.getEventsCount() == 0, last.toString());
    }

    @Test
    void tokens_from_the_token_file_grant_the_permissions_of_their_roles(@TempDir Path folder) throws IOException {
        Path file = Files.createFile(
                folder.resolve("tokens"),
                PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        Files.write(
                file,
                Stream.of("read", "write", "operate")
                        .map(role -> "x:" + role + " = " + role.repeat(8))
                        .toList());
        // The server must create the table's row of users, because the HTTP API protects the table only if that row
        // exists.
        CompletableFuture<Long> marked = new CompletableFuture<>();
        database()
                .watch(
                        Watch.from(database().revision() + 1, Store.AUTH, KeyRange.only(Key.of("other"))),
                        new WatchListener() {
                            @Override
                            public void changed(long at, List<RowEvent> events) {
                                marked.complete(at);
                            }

                            @Override
                            public void compacted(long after, long to) {}
                        });
        TestClient client =
                new TestClient(start(consort.group("a"), Map.of("table", "other", "credentials", file.toString())));
        clients.add(client);

        assertFails(EtcdError.USER_EMPTY, () -> client.put("k", "v"));
        client.with("token", logIn(client, "x", "read".repeat(8)));
        assertFails(EtcdError.PERMISSION_DENIED, () -> client.range(rangeOf("k", "")));
        assertFails(EtcdError.PERMISSION_DENIED, () -> client.grant(60));
        assertFails(EtcdError.PERMISSION_DENIED, () -> client.revoke(1));
        long revision =
                client.with("token", logIn(client, "x", "write".repeat(8))).put("k", "v");
        assertFails(EtcdError.PERMISSION_DENIED, () -> client.compact(revision));
        client.with("token", logIn(client, "x", "operate".repeat(8))).compact(revision);
        marked.orTimeout(1, TimeUnit.MINUTES).join();
    }

    private void permit(Permission.Type type, String from, String to) {
        Permission.Builder permission =
                Permission.newBuilder().setPermType(type).setKey(bytes(from)).setRangeEnd(bytes(to));
        auth(
                "RoleGrantPermission",
                GrantPermissionRequest.newBuilder().setName("u").setPerm(permission));
    }

    private void auth(String method, Message.Builder request) {
        a.call("etcdserverpb.Auth/" + method, request);
    }

    private static String logIn(TestClient client, String name, String password) {
        PasswordRequest.Builder request =
                PasswordRequest.newBuilder().setName(name).setPassword(password);
        return client.call("etcdserverpb.Auth/Authenticate", request, AuthenticateResponse.getDefaultInstance())
                .getToken();
    }
}
