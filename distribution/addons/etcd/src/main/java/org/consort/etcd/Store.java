package org.consort.etcd;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.grpc.StatusRuntimeException;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.RejectedException;
import org.consort.View;
import org.consort.database.CommitResult;
import org.consort.database.Database;
import org.consort.database.DatabaseError;
import org.consort.database.DatabaseSnapshot;
import org.consort.database.ExtendedDatabase;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.LeaseInfo;
import org.consort.database.RangeResult;
import org.consort.database.Row;
import org.consort.database.Transaction;
import org.consort.etcd.proto.EmptyResponse;
import org.consort.etcd.proto.ResponseHeader;
import org.consort.internal.PlainTextLogger;
import org.consort.internal.TokenFile;

/**
 * Reads and writes the table on behalf of clients. It checks a client's permissions at the revision that the client
 * reads or writes, so no request succeeds with a permission that was revoked earlier, even at a member that lags
 * behind. Thread-safe.
 */
final class Store {

    /** The table with the users and roles. It has one row for each table that is served. */
    static final String AUTH = "etcd.auth";

    /** The name of the table that holds the URLs of the members. */
    static final String MEMBERS = "etcd.members";

    static final long JOIN_POLL_MILLIS = 250;

    private static final Executor DELAYED_EXECUTOR =
            CompletableFuture.delayedExecutor(JOIN_POLL_MILLIS, TimeUnit.MILLISECONDS);

    private final Group group;
    private final CompletableFuture<?> stackChosen;
    private final ExtendedDatabase database;
    private final String table;
    private final Key authKey;
    private final Optional<TokenFile> tokenFile;
    private final long memberId;
    private volatile Users cached;

    /**
     * Creates the store for the table that the settings name.
     *
     * @param stackChosen a future that completes when the group's stack has been chosen; writes wait for it
     */
    Store(Group group, EtcdSettings settings, CompletableFuture<?> stackChosen) {
        this.group = group.nonBlocking();
        this.stackChosen = stackChosen;
        this.database = ExtendedDatabase.of(this.group.get(Database.class));
        this.table = settings.table();
        this.authKey = Key.of(table);
        this.tokenFile = settings.credentials()
                .map(file -> TokenFile.read(file, EtcdSettings.PID, PlainTextLogger.of(Store.class)::error));
        this.memberId = memberId(group.self().name());
        this.cached = new Users(authKey, Optional.empty(), tokenFile);
    }

    Group group() {
        return group;
    }

    /** False while the group may be changing to its {@link DefaultStack}. */
    boolean isStackChosen() {
        return stackChosen.isDone();
    }

    ExtendedDatabase database() {
        return database;
    }

    String table() {
        return table;
    }

    /** Returns the key of the served table's row in {@link #AUTH}. */
    Key authKey() {
        return authKey;
    }

    /** Returns the etcd member ID of a node, which is a positive number that depends only on the node's name. */
    static long memberId(String name) {
        return UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)).getMostSignificantBits() >>> 1;
    }

    /** Returns the latest view. Throws an etcd error if this node has not joined yet. */
    View view() {
        try {
            return group.view();
        } catch (IllegalStateException e) {
            throw EtcdError.NO_LEADER.exception();
        }
    }

    /**
     * Returns true while the replica must not serve local reads, because the node is joining or a new store awaits its
     * first majority. For example, a member that recovers from its log is temporarily reset to its last snapshot.
     */
    boolean isJoining() {
        return group.state() == Group.State.JOINING || awaitsFirstMajority();
    }

    /** Returns true if this node has left the group permanently, so that its replica no longer changes. */
    boolean hasLeft() {
        return group.state() == Group.State.LEFT;
    }

    /**
     * Returns true if the store is new and the view does not contain a majority of the static members. The missing
     * members may hold the real store, because a node that is configured to bootstrap a group does so without waiting
     * for them.
     */
    boolean awaitsFirstMajority() {

        Group.State state = group.state();
        if (state == Group.State.JOINING || state == Group.State.LEFT) {
            return false;
        }
        View view = view();
        return view.policy() == View.Policy.STATIC
                && view.quorumOf().stream()
                                .filter(name -> view.member(name).isPresent())
                                .count()
                        <= view.quorumOf().size() / 2
                && !database.tables().containsKey(MEMBERS);
    }

    /**
     * Runs a task immediately if this node has joined, and otherwise as soon as it has, unless the call ends first.
     * Must be called on the event loop.
     */
    void whenJoined(Call call, Runnable task) {
        if (isJoining()) {
            call.loop().schedule(() -> call.run(() -> whenJoined(call, task)), JOIN_POLL_MILLIS, TimeUnit.MILLISECONDS);
        } else {
            task.run();
        }
    }

    /**
     * Makes a request, and retries it until the timeout for as long as it is refused because this node is rejoining.
     * Requests are refused in that way if they were pending when the node detected its exclusion.
     *
     * @param request must make exactly one request to the group, so that a refusal proves that nothing was executed
     */
    private <T> CompletableFuture<T> asMember(Supplier<CompletableFuture<T>> request) {
        return asMember(request, System.nanoTime() + Routes.TIMEOUT.toNanos());
    }

    private <T> CompletableFuture<T> asMember(Supplier<CompletableFuture<T>> request, long deadlineNanos) {
        return request.get()
                .exceptionallyCompose(failure -> EtcdError.isRefusal(failure, Outcome.Reason.NOT_A_MEMBER)
                                && !hasLeft()
                                && System.nanoTime() - deadlineNanos < 0
                        ? completedFuture(request)
                                .thenComposeAsync(same -> asMember(same, deadlineNanos), DELAYED_EXECUTOR)
                        : failedFuture(failure));
    }

    /**
     * Returns a response header for the given revision. The cluster ID is the group's timeline, because revision
     * numbers may be reused after the timeline changes.
     */
    ResponseHeader header(long revision) {
        View view = view();
        return ResponseHeader.newBuilder()
                .setClusterId(view.timeline())
                .setMemberId(memberId)
                .setRevision(Math.max(1, revision))
                .setRaftTerm(view.number())
                .build();
    }

    ResponseHeader header() {
        return header(database.revision());
    }

    EmptyResponse emptyResponse() {
        return EmptyResponse.newBuilder().setHeader(header()).build();
    }

    /**
     * Returns the oldest revision that clients may read or watch from, or 0 if nothing has been compacted. In etcd, a
     * watch can begin at the compacted revision. The database no longer has the events of its oldest revision, so the
     * result is that revision plus one.
     */
    long compactRevision() {
        long oldest = database.oldestRevision();
        return oldest == 0 ? 0 : oldest + 1;
    }

    // Permissions

    Users users(Optional<Row> row) {
        Users known = cached;
        if (known.revision() != row.map(Row::revision).orElse(0L)) {
            known = new Users(authKey, row, tokenFile);
            cached = known;
        }
        return known;
    }

    /** Returns the users from this member's replica, which may be stale. */
    Users localUsers() {
        return users(database.get(AUTH, authKey));
    }

    /**
     * Returns true if the credentials are invalid or give access to no key. Always returns false while this node is
     * joining. The replica may be stale, so the result is used only to choose which limits apply.
     */
    boolean lacksPermissions(Credentials credentials) {
        if (group.state() == Group.State.JOINING) {
            return false;
        }
        try {
            localUsers().access(credentials).checkAny();
            return false;
        } catch (StatusRuntimeException refused) {
            return true;
        }
    }

    /** Returns true if the permissions come from an operator's token in Consort's token file. */
    boolean isOperator(Access access) {
        return tokenFile.isPresent() && access.isRoot() && access.user().isEmpty();
    }

    /** If a token file is configured, checks that the client has presented one of its tokens, with any role. */
    void checkTokenOfFile(Credentials credentials) {
        EtcdError.INVALID_TOKEN.throwIf(tokenFile
                .filter(file -> file.client(credentials.token()).isEmpty())
                .isPresent());
    }

    /** Reads the users linearizably. */
    CompletableFuture<Users> currentUsers() {
        return withTables(() -> database.read(AUTH, authKey)).thenApply(this::users);
    }

    /**
     * Checks a client's permissions against this member's replica. If the check fails, it is repeated with a
     * linearizable read, so that a stale replica does not reject the client.
     */
    CompletableFuture<Users> authorize(Credentials credentials, Consumer<Access> check) {
        UnaryOperator<Users> checked = users -> {
            check.accept(users.access(credentials));
            return users;
        };
        try {
            return completedFuture(checked.apply(localUsers()));
        } catch (StatusRuntimeException refused) {
            return currentUsers().thenApply(checked);
        }
    }

    /**
     * Checks that the client may write all keys that are attached to a lease, because revoking the lease deletes those
     * keys.
     */
    CompletableFuture<?> authorizeLease(Credentials credentials, long id) {
        return currentUsers().thenCompose(users -> {
            Access access = users.access(credentials);
            access.checkWritesAny();
            return access.isRoot()
                    ? completedFuture(List.<Key>of())
                    : withTables(() -> database.lease(table, id)).thenApply(lease -> {
                        List<Key> keys = lease.map(LeaseInfo::keys).orElse(List.of());
                        keys.forEach(key -> access.checkWrite(KeyRange.only(key)));
                        return keys;
                    });
        });
    }

    // Reads

    /**
     * A read by a client.
     *
     * @param revision the revision to read at, or 0 for the current revision
     * @param limit the maximum number of rows to return; the count still includes all rows in the range
     */
    record Read(KeyRange range, long revision, int limit, boolean isLinearizable) {}

    /**
     * The result of a read.
     *
     * @param revision the current revision, even if the rows were read at an earlier revision
     */
    record Found(RangeResult range, long revision) {}

    /**
     * Reads a range and converts it to a response. This runs on the executor, because it takes time in proportion to
     * the size of the range. A single task does both steps, so the rows never wait in a queue. The task does nothing if
     * the returned future has been cancelled.
     */
    <T> CompletableFuture<T> read(Credentials credentials, Read read, Executor executor, Function<Found, T> response) {
        CompletableFuture<DatabaseSnapshot> opened =
                read.isLinearizable() ? asMember(database::linearizableSnapshot) : completedFuture(database.snapshot());
        CompletableFuture<T> result = new CompletableFuture<>();
        opened.thenAcceptAsync(
                        snapshot -> {
                            try (snapshot) {
                                if (!result.isDone()) {
                                    result.complete(response.apply(find(credentials, read, snapshot)));
                                }
                            }
                        },
                        executor)
                .exceptionally(failure -> {
                    result.completeExceptionally(failure);
                    return null;
                });
        return result;
    }

    private Found find(Credentials credentials, Read read, DatabaseSnapshot snapshot) {
        EtcdError.NO_LEADER.throwIf(!read.isLinearizable() && isJoining());
        users(scan(snapshot, AUTH, KeyRange.only(authKey), 1).rows().stream().findFirst())
                .access(credentials)
                .checkRead(read.range());
        return new Found(scanAt(snapshot, read), snapshot.revision());
    }

    private RangeResult scanAt(DatabaseSnapshot current, Read read) {
        if (read.revision() == 0 || read.revision() == Math.max(1, current.revision())) {
            return scan(current, table, read.range(), read.limit());
        }
        EtcdError.FUTURE_REVISION.throwIf(read.revision() > current.revision());
        EtcdError.COMPACTED.throwIf(read.revision() < compactRevision());
        try (DatabaseSnapshot earlier = database.snapshotAt(read.revision())) {
            return scan(earlier, table, read.range(), read.limit());
        }
    }

    /** Reads a range of a table, and treats a table that does not exist yet as empty. */
    private RangeResult scan(DatabaseSnapshot snapshot, String table, KeyRange range, int limit) {
        try {
            List<Row> rows = limit == 0 ? List.of() : snapshot.scan(table, range, limit);
            return new RangeResult(rows, rows.size() < limit ? rows.size() : snapshot.count(table, range));
        } catch (RejectedException e) {
            if (e.errorCode() != DatabaseError.NO_SUCH_TABLE) {
                throw e;
            }
            EtcdError.NO_LEADER.throwIf(awaitsFirstMajority());
            return new RangeResult(List.of(), 0);
        }
    }

    // Writes

    /** Executes a plan in one log entry, and returns its response. */
    <T> CompletableFuture<T> write(Credentials credentials, Function<TxnPlan, Function<TxnPlan.Results, T>> planner) {
        TxnPlan plan = new TxnPlan(table);
        Function<TxnPlan.Results, T> response = planner.apply(plan);
        return write(credentials, plan, database::submitShared).thenApply(response);
    }

    /** Like {@code write}, for a plan with large ranges. The response is built on the executor. */
    <T> CompletableFuture<T> writeLarge(
            Credentials credentials, Function<TxnPlan, Function<TxnPlan.Results, T>> planner, Executor executor) {
        TxnPlan plan = new TxnPlan(table);
        Function<TxnPlan.Results, T> response = planner.apply(plan);
        return write(credentials, plan, database::submitLarge).thenApplyAsync(response, executor);
    }

    private CompletableFuture<TxnPlan.Results> write(
            Credentials credentials, TxnPlan plan, Function<Transaction, CompletableFuture<CommitResult>> submit) {
        return authorize(credentials, plan::authorize)
                .thenCompose(users -> authorizeLeases(credentials, users, plan))
                .thenCompose(users -> withTables(() -> submit.apply(ifUsersAreUnchanged(users, plan))))
                .thenCompose(commit -> {
                    TxnPlan.Results results = new TxnPlan.Results(header(commit.databaseRevision()), commit);
                    // If the users changed concurrently, retry. This member has applied the entry, so its replica now
                    // has the changed users.
                    return results.branches().next() ? completedFuture(results) : write(credentials, plan, submit);
                });
    }

    /**
     * Checks that the client may write all keys of each lease that the plan attaches keys to. Otherwise a client could
     * prevent the owner of a lease from revoking it, by attaching a key that the owner may not write.
     */
    private CompletableFuture<Users> authorizeLeases(Credentials credentials, Users users, TxnPlan plan) {
        if (plan.leases().isEmpty() || users.access(credentials).isRoot()) {
            return completedFuture(users);
        }
        return CompletableFuture.allOf(plan.leases().stream()
                        .map(id -> authorizeLease(credentials, id))
                        .toArray(CompletableFuture<?>[]::new))
                .thenApply(done -> users);
    }

    private Transaction ifUsersAreUnchanged(Users users, TxnPlan plan) {
        return Transaction.builder()
                .branch(users.unchanged(), plan.steps(), Transaction.builder())
                .build();
    }

    /**
     * Runs the supplier, which must make exactly one request to the group. If the request fails because a table is
     * missing, creates the tables and retries the request.
     */
    <T> CompletableFuture<T> withTables(Supplier<CompletableFuture<T>> request) {
        if (awaitsFirstMajority()) {
            return failedFuture(EtcdError.NO_LEADER.exception());
        }
        return (isStackChosen() ? asMember(request) : stackChosen.thenCompose(chosen -> asMember(request)))
                .exceptionallyCompose(failure -> EtcdError.isRejection(failure, DatabaseError.NO_SUCH_TABLE)
                        ? createTables().thenCompose(created -> request.get())
                        : failedFuture(failure));
    }

    private CompletableFuture<Void> createTables() {
        EtcdError.NO_LEADER.throwIf(awaitsFirstMajority());
        return CompletableFuture.allOf(create(table), create(AUTH), create(MEMBERS));
    }

    private CompletableFuture<Long> create(String name) {
        return database.create(name)
                .exceptionallyCompose(failure -> EtcdError.isRejection(failure, DatabaseError.TABLE_EXISTS)
                        ? completedFuture(0L)
                        : failedFuture(failure));
    }
}
