package org.consort.etcd;

import com.google.protobuf.Message;
import io.grpc.Status;
import java.net.SocketAddress;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.etcd.proto.AcquireRequest;
import org.consort.etcd.proto.AlarmRequest;
import org.consort.etcd.proto.DeleteRangeRequest;
import org.consort.etcd.proto.EmptyRequest;
import org.consort.etcd.proto.GrantPermissionRequest;
import org.consort.etcd.proto.LeaderRequest;
import org.consort.etcd.proto.LeaseGrantRequest;
import org.consort.etcd.proto.LeaseRequest;
import org.consort.etcd.proto.MemberListRequest;
import org.consort.etcd.proto.NameRequest;
import org.consort.etcd.proto.PasswordRequest;
import org.consort.etcd.proto.ProclaimRequest;
import org.consort.etcd.proto.PutRequest;
import org.consort.etcd.proto.RangeRequest;
import org.consort.etcd.proto.RevisionRequest;
import org.consort.etcd.proto.RevokePermissionRequest;
import org.consort.etcd.proto.RoleRequest;
import org.consort.etcd.proto.TxnRequest;
import org.consort.etcd.proto.UnlockRequest;
import org.consort.etcd.proto.UserAddRequest;
import org.consort.etcd.proto.UserGrantRoleRequest;
import org.consort.etcd.proto.UserRevokeRoleRequest;
import org.consort.etcd.proto.WatchRequest;
import org.consort.spi.MemoryShare;

/**
 * Defines the methods of etcd's API, and applies the rules that are common to all calls: limits, timeouts, and the
 * require-leader option. Runs on the event loop.
 */
final class Routes {

    /** The maximum size of a request. This limit and the timeout below are etcd's defaults. */
    static final int REQUEST_BYTES = 3 << 19;

    static final Duration TIMEOUT = Duration.ofSeconds(7);

    static final int MAX_CALLS = 1 << 16;
    /**
     * Calls without permissions, including logins, have separate limits, which are the normal limits divided by this
     * number.
     */
    private static final int ANONYMOUS_FRACTION = 16;

    private static final String MEMBERSHIP =
            "a node joins or leaves when it is started or stopped; see docs/reference/etcd.md";
    private static final EmptyRequest EMPTY = EmptyRequest.getDefaultInstance();

    private final Store store;
    private final MetricsPage metrics;
    private final List<Route<?>> all = new ArrayList<>();
    private final CallLimit limit;
    private final CallLimit anonymousLimit;
    private final ResponseBudget responses;
    private int checksWithoutLeader;
    private boolean isDraining;

    /** Implements a method that has one request and one response. */
    private interface Unary<Q> extends BiFunction<Credentials, Q, CompletableFuture<? extends Message>> {}

    Routes(Store store, EtcdSettings settings, ClusterService cluster, Threads threads) {
        this.store = store;
        this.metrics = new MetricsPage(store, settings.tls());
        long bytes = Math.min(settings.limits().bufferBytes(), MemoryShare.FRONT_END_REQUESTS.ofHeap());
        this.limit = new CallLimit("the clients", MAX_CALLS, bytes, client -> EtcdError.TOO_MANY_REQUESTS);
        this.anonymousLimit = new CallLimit(
                "clients without permissions",
                MAX_CALLS / ANONYMOUS_FRACTION,
                bytes / ANONYMOUS_FRACTION,
                this::refusal);
        // Use only part of the buffer limit, because the chunks of responses also count towards that limit.
        this.responses = new ResponseBudget(
                Math.min(settings.limits().bufferBytes() / 3 * 2, MemoryShare.FRONT_END_RESPONSES.ofHeap()),
                Math.min(settings.limits().bufferBytes() / 6, MemoryShare.FRONT_END_EVENTS.ofHeap()));
        addKv(new KvService(store, settings.limits().operations(), threads.readers(), responses));
        AtomicInteger watches = new AtomicInteger();
        add(
                "etcdserverpb.Watch/Watch watch",
                WatchRequest.getDefaultInstance(),
                true,
                call -> new WatchStream(call, store, settings.progressInterval(), watches, responses));
        LeaseService leases = new LeaseService(store);
        addLease(leases);
        addElection(new ElectionService(store, leases, threads.readers()));
        addCluster(cluster);
        AuthService auth = new AuthService(store, threads.hasher());
        addAuth(auth);
        addRoles(auth);
    }

    MetricsPage metrics() {
        return metrics;
    }

    List<Route<?>> all() {
        return all;
    }

    /** Begins a call. Throws an etcd error if the call is rejected. */
    <Q extends Message> AdmittedCall<Q> start(Route<Q> route, Call call) {
        EtcdError.STOPPED.throwIf(store.hasLeft() || (isDraining && route.streams()));
        EtcdError.NO_LEADER.throwIf(call.requiresLeader() && hasNoLeader());
        boolean lacksPermissions = store.lacksPermissions(call.credentials());
        if (lacksPermissions) {
            // Otherwise one client could use up the limit and prevent all other clients from logging in.
            anonymousLimit.makeRoomFor(call);
        }
        CallLimit.Entry entry = (lacksPermissions ? anonymousLimit : limit).admit(call);
        if (route.streams()) {
            call.beginWaiting();
        }
        ScheduledFuture<?> timer = call.loop()
                .schedule(() -> call.run(() -> checkLongCall(call)), TIMEOUT.toMillis(), TimeUnit.MILLISECONDS);
        call.whenEnded(() -> {
            timer.cancel(false);
            responses.release(call);
        });
        return new AdmittedCall<>(call, store, entry, route);
    }

    /**
     * Returns true if the connection from this address has a call in progress that was admitted with permissions,
     * rather than under the limits for anonymous clients.
     */
    boolean hasPermittedCall(SocketAddress peer) {
        return limit.hasCalls(peer);
    }

    /**
     * Returns the error for a client without permissions that exceeds a limit. An invalid token is reported as such,
     * because only that error makes the client log in again.
     */
    private EtcdError refusal(Credentials client) {
        return store.localUsers().isInvalid(client) ? EtcdError.INVALID_TOKEN : EtcdError.TOO_MANY_REQUESTS;
    }

    /**
     * Checks a call that has reached the request timeout. Only a stream, a large response, or a call that waits for a
     * lock may continue. A stream or a waiting call continues only if its client is authenticated, where authentication
     * is required.
     */
    private void checkLongCall(Call call) {
        if (!call.isWaiting()) {
            // Do not check the login again here, because a client retries its write after "invalid auth token".
            EtcdError.TIMEOUT.throwIf(!responses.contains(call));
            return;
        }
        store.whenJoined(call, () -> call.await(store.authorize(call.credentials(), access -> {}), users -> {}));
    }

    /**
     * If this node has had no leader for two checks in a row, ends the waiting calls that require a leader. Writes are
     * not ended, because the "no leader" error implies that the request was not executed. Called once a second; a stack
     * change blocks the group for less than that.
     */
    void checkLeader() {
        checksWithoutLeader = hasLeader() ? 0 : checksWithoutLeader + 1;
        if (hasNoLeader()) {
            calls().filter(call -> call.isWaiting() && call.requiresLeader())
                    .forEach(call -> call.close(EtcdError.NO_LEADER.status()));
        }
    }

    /** Closes the connections of {@linkplain Call#abandon abandoned} calls. Called once a second. */
    void closeAbandoned() {
        calls().filter(Call::isAbandoned).forEach(Call::disconnect);
    }

    /**
     * Closes the connections that read large responses too slowly, and wakes a watch that waits for memory. Called once
     * a second.
     */
    void closeSlowReaders() {
        responses.closeOvertakenReaders(
                store.database().oldestRevision(), store.database().revision());
        responses.closeSlowReaders(store.isJoining());
        responses.events().wakeOne();
    }

    /**
     * Prepares for shutdown by ending the streams and waiting calls, which would not end by themselves. Other requests
     * are still served, because clients do not retry a rejected write.
     */
    void drain() {
        isDraining = true;
        calls().filter(Call::isWaiting).forEach(call -> call.close(EtcdError.STOPPED.status()));
    }

    /** Ends all calls with a timeout error, which tells the clients that the outcome is unknown. */
    void timeOutAll() {
        calls().forEach(call -> call.close(EtcdError.TIMEOUT.status()));
    }

    private Stream<Call> calls() {
        return Stream.concat(limit.calls().stream(), anonymousLimit.calls().stream());
    }

    private boolean hasNoLeader() {
        return checksWithoutLeader > 1 && !hasLeader();
    }

    private boolean hasLeader() {
        return store.group().state() == Group.State.ACTIVE && !store.awaitsFirstMajority();
    }

    private void addKv(KvService kv) {
        single("etcdserverpb.KV/Range kv/range", RangeRequest.getDefaultInstance(), kv::range);
        write("etcdserverpb.KV/Put kv/put", PutRequest.getDefaultInstance(), kv::put);
        single("etcdserverpb.KV/DeleteRange kv/deleterange", DeleteRangeRequest.getDefaultInstance(), kv::delete);
        single("etcdserverpb.KV/Txn kv/txn", TxnRequest.getDefaultInstance(), kv::txn);
        unary("etcdserverpb.KV/Compact kv/compaction", RevisionRequest.getDefaultInstance(), kv::compact);
    }

    private void addLease(LeaseService leases) {
        LeaseRequest lease = LeaseRequest.getDefaultInstance();
        unary("etcdserverpb.Lease/LeaseGrant lease/grant", LeaseGrantRequest.getDefaultInstance(), leases::grant);
        unary("etcdserverpb.Lease/LeaseRevoke lease/revoke kv/lease/revoke", lease, leases::revoke);
        add("etcdserverpb.Lease/LeaseKeepAlive lease/keepalive", lease, true, leases::keepAlive);
        unary("etcdserverpb.Lease/LeaseTimeToLive lease/timetolive kv/lease/timetolive", lease, leases::timeToLive);
        unary(
                "etcdserverpb.Lease/LeaseLeases lease/leases kv/lease/leases",
                EMPTY,
                (client, request) -> leases.list(client));
    }

    private void addElection(ElectionService elections) {
        AcquireRequest acquire = AcquireRequest.getDefaultInstance();
        add("v3lockpb.Lock/Lock lock/lock", acquire, false, call -> request -> elections.lock(call, request));
        unary("v3lockpb.Lock/Unlock lock/unlock", UnlockRequest.getDefaultInstance(), elections::unlock);
        add(
                "v3electionpb.Election/Campaign election/campaign",
                acquire,
                false,
                call -> request -> elections.campaign(call, request));
        write(
                "v3electionpb.Election/Proclaim election/proclaim",
                ProclaimRequest.getDefaultInstance(),
                elections::proclaim);
        unary("v3electionpb.Election/Resign election/resign", ProclaimRequest.getDefaultInstance(), elections::resign);
        unary("v3electionpb.Election/Leader election/leader", LeaderRequest.getDefaultInstance(), elections::leader);
        add(
                "v3electionpb.Election/Observe election/observe",
                LeaderRequest.getDefaultInstance(),
                true,
                call -> request -> elections.observe(call, request));
    }

    private void addCluster(ClusterService cluster) {
        unary(
                "etcdserverpb.Cluster/MemberList cluster/member/list",
                MemberListRequest.getDefaultInstance(),
                (client, request) -> cluster.members(request));
        unsupported("etcdserverpb.Cluster/MemberAdd cluster/member/add", MEMBERSHIP);
        unsupported("etcdserverpb.Cluster/MemberRemove cluster/member/remove", MEMBERSHIP);
        unsupported(
                "etcdserverpb.Cluster/MemberUpdate cluster/member/update",
                "change the address in the node's configuration");
        unsupported(
                "etcdserverpb.Cluster/MemberPromote cluster/member/promote",
                "a node gets its vote automatically after it has joined");
        unary("etcdserverpb.Maintenance/Status maintenance/status", EMPTY, (client, request) -> cluster.status());
        unary(
                "etcdserverpb.Maintenance/Alarm maintenance/alarm",
                AlarmRequest.getDefaultInstance(),
                (client, request) -> cluster.alarm(request));
        unary(
                "etcdserverpb.Maintenance/Defragment maintenance/defragment",
                EMPTY,
                (client, request) -> cluster.defragment(client));
        unary(
                "etcdserverpb.Maintenance/HashKV maintenance/hash maintenance/hashkv",
                RevisionRequest.getDefaultInstance(),
                cluster::hash);
        unsupported("etcdserverpb.Maintenance/Hash", "there is no database file; use HashKV");
        add(
                "etcdserverpb.Maintenance/Snapshot maintenance/snapshot",
                EMPTY,
                true,
                call -> request -> SnapshotStream.send(call, store));
        unsupported(
                "etcdserverpb.Maintenance/MoveLeader maintenance/transfer-leadership",
                "the group elects another leader when you stop this one");
        unsupported("etcdserverpb.Maintenance/Downgrade maintenance/downgrade", "there is only one version of the API");
    }

    private void addAuth(AuthService auth) {
        NameRequest name = NameRequest.getDefaultInstance();
        PasswordRequest password = PasswordRequest.getDefaultInstance();
        unary("etcdserverpb.Auth/AuthEnable auth/enable", EMPTY, (client, request) -> auth.enable(client));
        unary("etcdserverpb.Auth/AuthDisable auth/disable", EMPTY, (client, request) -> auth.disable(client));
        unary("etcdserverpb.Auth/AuthStatus auth/status", EMPTY, (client, request) -> auth.status());
        unary(
                "etcdserverpb.Auth/Authenticate auth/authenticate",
                password,
                (client, request) -> auth.authenticate(request));
        unary("etcdserverpb.Auth/UserAdd auth/user/add", UserAddRequest.getDefaultInstance(), auth::addUser);
        unary("etcdserverpb.Auth/UserGet auth/user/get", name, auth::user);
        unary("etcdserverpb.Auth/UserList auth/user/list", EMPTY, (client, request) -> auth.users(client));
        unary("etcdserverpb.Auth/UserDelete auth/user/delete", name, auth::deleteUser);
        unary("etcdserverpb.Auth/UserChangePassword auth/user/changepw", password, auth::changePassword);
    }

    private void addRoles(AuthService auth) {
        unary(
                "etcdserverpb.Auth/UserGrantRole auth/user/grant",
                UserGrantRoleRequest.getDefaultInstance(),
                auth::grantRole);
        unary(
                "etcdserverpb.Auth/UserRevokeRole auth/user/revoke",
                UserRevokeRoleRequest.getDefaultInstance(),
                auth::revokeRole);
        unary("etcdserverpb.Auth/RoleAdd auth/role/add", NameRequest.getDefaultInstance(), auth::addRole);
        unary("etcdserverpb.Auth/RoleGet auth/role/get", RoleRequest.getDefaultInstance(), auth::role);
        unary("etcdserverpb.Auth/RoleList auth/role/list", EMPTY, (client, request) -> auth.roles(client));
        unary("etcdserverpb.Auth/RoleDelete auth/role/delete", RoleRequest.getDefaultInstance(), auth::deleteRole);
        unary(
                "etcdserverpb.Auth/RoleGrantPermission auth/role/grant",
                GrantPermissionRequest.getDefaultInstance(),
                auth::grantPermission);
        unary(
                "etcdserverpb.Auth/RoleRevokePermission auth/role/revoke",
                RevokePermissionRequest.getDefaultInstance(),
                auth::revokePermission);
    }

    private void unsupported(String names, String advice) {
        String method = names.substring(names.indexOf('/') + 1).split(" ", 2)[0];
        add(names, EMPTY, false, call -> request -> {
            throw EtcdError.own(Status.UNIMPLEMENTED, method + " is not supported: " + advice);
        });
    }

    private <Q extends Message> void unary(String names, Q prototype, Unary<Q> method) {
        single(names, prototype, (call, request) -> {
            CompletableFuture<? extends Message> result = method.apply(call.credentials(), request);
            call.whenEnded(() -> result.cancel(false));
            call.await(result, response -> finish(call, response));
        });
    }

    /**
     * Like {@link #unary}, for a request that writes a value. The request counts against the memory limit until the
     * group has answered, because it stays in memory until then.
     */
    private <Q extends Message> void write(String names, Q prototype, Unary<Q> method) {
        single(
                names,
                prototype,
                (call, request) ->
                        call.awaitWrite(method.apply(call.credentials(), request), response -> finish(call, response)));
    }

    private static void finish(Call call, Message response) {
        call.send(response);
        call.close(Status.OK);
    }

    /** Adds a method that takes a single request and is itself responsible for ending the call. */
    private <Q extends Message> void single(String names, Q prototype, BiConsumer<Call, Q> method) {
        add(names, prototype, false, call -> request -> {
            EtcdError.REQUEST_TOO_LARGE.throwIf(request.getSerializedSize() > REQUEST_BYTES);
            method.accept(call, request);
        });
    }

    /**
     * Adds a method to the list of routes.
     *
     * @param names the gRPC method name, followed by the JSON paths, separated by spaces
     */
    private <Q extends Message> void add(
            String names, Q prototype, boolean streams, Function<Call, Call.Handler<Q>> handlers) {
        List<String> words = List.of(names.split(" "));
        all.add(new Route<>(words.get(0), words.subList(1, words.size()), prototype, streams, handlers));
    }
}
