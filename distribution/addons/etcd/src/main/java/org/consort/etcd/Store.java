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
import org.consort.internal.TokenFile;
import org.slf4j.LoggerFactory;

/**
 * Reads and writes the table on behalf of clients. It checks their permissions at the revision that they read or write,
 * so a revoked permission never lets a later request pass, even at a member that lags. Thread-safe.
 */
final class Store {

    /** The table with the users and roles. It has one row for each table that is served. */
    static final String AUTH = "etcd.auth";

    /** The table with the URLs of the members. */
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

    /** @param stackChosen writes wait until this is complete */
    Store(Group group, EtcdSettings settings, CompletableFuture<?> stackChosen) {
        this.group = group;
        this.stackChosen = stackChosen;
        this.database = ExtendedDatabase.of(group.get(Database.class));
        this.table = settings.table();
        this.authKey = Key.of(table);
        this.tokenFile = settings.credentials()
                .map(file -> TokenFile.read(file, EtcdSettings.PID, LoggerFactory.getLogger(Store.class)::error));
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

    /** The key of its row in {@link #AUTH}. */
    Key authKey() {
        return authKey;
    }

    /** A positive number that depends only on the node's name. */
    static long memberId(String name) {
        return UUID.nameUUIDFromBytes(name.getBytes(StandardCharsets.UTF_8)).getMostSignificantBits() >>> 1;
    }

    /** The last view. Throws etcd's error if this node has not joined yet. */
    View view() {
        try {
            return group.view();
        } catch (IllegalStateException e) {
            throw EtcdError.NO_LEADER.exception();
        }
    }

    /**
     * Whether the replica is unfit for local reads. A member that recovers from its log goes back to its last snapshot.
     */
    boolean isJoining() {
        return group.state() == Group.State.JOINING || awaitsFirstMajority();
    }

    /** Whether this node is out of the group permanently, so that its replica no longer changes. */
    boolean hasLeft() {
        return group.state() == Group.State.LEFT;
    }

    /**
     * Whether the store is new, and most of the static members are missing. They may have the real store: a node that
     * was told to bootstrap a group does so without them.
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

    /** Runs a task now, or when this node has joined, unless the call ends first. Event loop. */
    void whenJoined(Call call, Runnable task) {
        if (isJoining()) {
            call.loop().schedule(() -> call.run(() -> whenJoined(call, task)), JOIN_POLL_MILLIS, TimeUnit.MILLISECONDS);
        } else {
            task.run();
        }
    }

    /**
     * Makes a request, and repeats it while it is refused because this node rejoins. That happens to requests that were
     * waiting when the node learned of its exclusion.
     *
     * @param request exactly one request to the group, so that a refusal proves that nothing was executed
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

    /** The cluster ID changes with the timeline, because revisions may then be reused. */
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
     * The oldest revision that clients may read or watch from; 0 if nothing was compacted. In etcd, a watch can begin
     * at the compacted revision. So this is one more than the database's oldest revision, whose own events are gone.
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

    /** The users in this member's replica, which may lag. */
    Users localUsers() {
        return users(database.get(AUTH, authKey));
    }

    /**
     * Whether the credentials are invalid, or allow no key; false while this node joins. The replica may lag, so this
     * only chooses a limit.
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

    /** Whether these rights come from an operator's token in Consort's token file. */
    boolean isOperator(Access access) {
        return tokenFile.isPresent() && access.isRoot() && access.user().isEmpty();
    }

    /** Checks that the client has a token of Consort's token file, with any role, if there is such a file. */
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
     * Checks a client against this member's replica. Before it refuses one, it makes sure that the replica is current.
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

    /** Checks that the client may write all keys of a lease, which it can delete by revoking the lease. */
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
     * @param revision 0 for the current one
     * @param limit the number of rows to return; all are counted
     */
    record Read(KeyRange range, long revision, int limit, boolean isLinearizable) {}

    /** @param revision the current one, even if an earlier one was read */
    record Found(RangeResult range, long revision) {}

    /**
     * Reads on the executor, because that takes time in proportion to the range. One task reads and converts the rows,
     * so they never wait in a queue. It does neither if the result was cancelled.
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

    /** A table that does not exist yet counts as empty. */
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

    /** The same for a plan with large ranges. It makes the response on the executor. */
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
                    // This member has applied the entry, so its replica now has the changed users.
                    return results.branches().next() ? completedFuture(results) : write(credentials, plan, submit);
                });
    }

    /**
     * Otherwise a client could keep the owner of a lease from revoking it, by attaching a key that the owner may not
     * write.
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
     * Makes exactly one request to the group. If a table is missing, it creates the tables, and makes the request
     * again.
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
