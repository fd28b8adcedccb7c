package org.consort.database.machine;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import org.consort.Delivery;
import org.consort.Group;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.Registration;
import org.consort.Statistics;
import org.consort.database.CommitResult;
import org.consort.database.Database;
import org.consort.database.DatabaseSnapshot;
import org.consort.database.ExtendedDatabase;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.LeaseInfo;
import org.consort.database.LockHandle;
import org.consort.database.LockInfo;
import org.consort.database.LockRequest;
import org.consort.database.Row;
import org.consort.database.TableInfo;
import org.consort.database.Transaction;
import org.consort.database.TransactionContext;
import org.consort.database.Watch;
import org.consort.database.WatchListener;
import org.consort.models.DeclinedException;
import org.consort.models.Names;
import org.consort.models.Responses;
import org.consort.spi.ValueFuture;
import org.consort.spi.model.Model;

/**
 * The {@link Database} that users call, on any thread and across all incarnations of the member. It turns calls into
 * log entries, and responses into results.
 */
final class DatabaseApi implements ExtendedDatabase {

    private static final DatabaseState NOTHING_YET = DatabaseState.empty();

    private final Group group;
    private final LocalRegistry registry;
    private final Duration lockDelay;
    private final InteractiveTransactions interactive;
    private final LockMemory lockMemory;

    DatabaseApi(Group group, LocalRegistry registry, int attempts, Duration lockDelay) {
        this.group = group;
        this.registry = registry;
        this.lockDelay = lockDelay;
        this.interactive = new InteractiveTransactions(this, registry, attempts);
        this.lockMemory = new LockMemory(registry.limit());
    }

    @Override
    public CompletableFuture<Long> create(String table, long quotaBytes) {
        return ValueFuture.of(write(RequestCodec.create(Names.check("table name", table), checkedQuota(quotaBytes))));
    }

    @Override
    public CompletableFuture<Long> setQuota(String table, long quotaBytes) {
        return ValueFuture.of(write(RequestCodec.quota(Names.check("table name", table), checkedQuota(quotaBytes))));
    }

    @Override
    public CompletableFuture<Long> drop(String table) {
        return ValueFuture.of(write(RequestCodec.drop(Names.check("table name", table))));
    }

    @Override
    public CompletableFuture<Long> dropIfUnused(String table) {
        return ValueFuture.of(write(RequestCodec.dropIfUnused(Names.check("table name", table))));
    }

    @Override
    public Map<String, TableInfo> tables() {
        Map<String, TableInfo> tables = new TreeMap<>();
        store().directory().tables().forEach(table -> tables.put(table.name, table.info()));
        return tables;
    }

    @Override
    public CompletableFuture<Long> put(String table, Key key, byte[] value) {
        ByteBuffer entry = RequestCodec.put(Names.check("table name", table), checked(key), checked(value));
        return ValueFuture.of(writeRows(entry, ResponseCodec::number));
    }

    @Override
    public CompletableFuture<Long> putIfRevision(String table, Key key, long revision, byte[] value) {
        if (revision < 0) {
            throw new IllegalArgumentException("invalid row revision " + revision
                    + ": use the revision of the row that was read, or 0 if the row must not exist");
        }
        ByteBuffer entry = RequestCodec.putIf(Names.check("table name", table), checked(key), revision, checked(value));
        return ValueFuture.of(writeRows(entry, ResponseCodec::number));
    }

    @Override
    public CompletableFuture<Long> delete(String table, Key key) {
        return ValueFuture.of(write(RequestCodec.delete(Names.check("table name", table), checked(key))));
    }

    @Override
    public CompletableFuture<CommitResult> submit(Transaction transaction) {
        return ValueFuture.of(submit(RequestCodec.TRANSACTION, transaction));
    }

    /**
     * Submits the commit of an interactive transaction. Its caller has returned, so the worker thread that ran the body
     * waits for room instead.
     */
    CompletableFuture<Outcome<CommitResult>> commit(int kind, Transaction transaction) {
        return Outcome.of(group.spi().waitForRoom(() -> ValueFuture.of(submit(kind, transaction))));
    }

    /**
     * Submits a transaction.
     *
     * @param kind the kind of log entry, one of the constants in {@code RequestCodec}
     */
    private CompletableFuture<Outcome<CommitResult>> submit(int kind, Transaction transaction) {
        return writeRows(RequestCodec.transaction(kind, transaction, clockMillis()), ResponseCodec::committed);
    }

    @Override
    public CompletableFuture<CommitResult> submitTextual(Transaction transaction) {
        int kind = hasLevel(Levels.TEXT_IN_ADDITIONS) ? RequestCodec.TEXTUAL_TRANSACTION : RequestCodec.TRANSACTION;
        return ValueFuture.of(submit(kind, transaction));
    }

    @Override
    public CompletableFuture<CommitResult> submitYielding(Transaction transaction) {
        return ValueFuture.of(submit(RequestCodec.YIELDING_TRANSACTION, transaction));
    }

    private boolean hasLevel(int level) {
        return registry.serving().filter(machine -> machine.level() >= level).isPresent();
    }

    @Override
    public CompletableFuture<CommitResult> submitShared(Transaction transaction) {
        return submitWithToken(RequestCodec.SHARED_TRANSACTION, transaction);
    }

    @Override
    public CompletableFuture<CommitResult> submitLarge(Transaction transaction) {
        return submitWithToken(RequestCodec.LARGE_TRANSACTION, transaction);
    }

    private CompletableFuture<CommitResult> submitWithToken(int kind, Transaction transaction) {
        AtomicReference<CommitResult> result = new AtomicReference<>();
        long token = registry.largeCallers().add(result::set);
        try {
            return ValueFuture.of(writeRows(
                            RequestCodec.sharedTransaction(kind, token, transaction, clockMillis()),
                            outcome -> ResponseCodec.committed(outcome, result.get()))
                    .whenComplete((outcome, failure) -> registry.largeCallers().take(token)));
        } catch (RuntimeException invalid) {
            registry.largeCallers().take(token);
            throw invalid;
        }
    }

    private long clockMillis() {
        return registry.serving()
                .map(machine -> machine.context().wallClockMillis())
                .orElse(0L);
    }

    @Override
    public <T> CompletableFuture<T> transact(TransactionContext.Body<T> body) {
        return ValueFuture.of(interactive.transact(requireNonNull(body, "body")));
    }

    @Override
    public <T> CompletableFuture<T> transact(LockRequest locks, TransactionContext.Body<T> body) {
        return ValueFuture.of(interactive.transact(locks, requireNonNull(body, "body")));
    }

    @Override
    public CompletableFuture<LockHandle> lock(LockRequest request) {
        return ValueFuture.of(lock(request, LockHold.Purpose.USER));
    }

    @Override
    public CompletableFuture<LockHandle> acquirePermit(String table, Key key, int permits, Optional<Duration> timeout) {
        if (permits < 1) {
            throw new IllegalArgumentException("invalid number of permits " + permits + ": use at least 1");
        }
        LockRequest request = LockRequest.shared(table, key);
        return ValueFuture.of(lock(timeout.map(request::timeout).orElse(request), LockHold.Purpose.PERMIT, permits));
    }

    @Override
    public CompletableFuture<LockHandle> acquireTurn(LockRequest request) {
        return ValueFuture.of(lock(request, LockHold.Purpose.TURN));
    }

    @Override
    public Registration onRelease(LockHandle handle, Runnable listener) {
        return registry.releaseListeners().add(handle, requireNonNull(listener, "listener"));
    }

    @Override
    public boolean isHeld(LockHandle handle) {
        try {
            return state().locks().isHeld(handle);
        } catch (NotExecutedException hasNoReplica) {
            return false;
        }
    }

    @Override
    public long tokenBase() {
        return state().locks().tokenBase();
    }

    CompletableFuture<Outcome<LockHandle>> lock(LockRequest request, LockHold.Purpose purpose) {
        return lock(request, purpose, 0);
    }

    private CompletableFuture<Outcome<LockHandle>> lock(LockRequest request, LockHold.Purpose purpose, int permits) {
        request.scopes().forEach(scope -> Names.check("table name", scope.table()));
        Optional<DatabaseStateMachine> at = registry.serving();
        if (at.isEmpty()) {
            return notYet();
        }
        CompletableFuture<Outcome<LockHandle>> granted = at.get().context().future();
        long token = registry.callers().add(granted);
        lockMemory
                .submitLock(at.get(), request, RequestCodec.lock(token, withDelay(request, purpose), purpose, permits))
                .thenAccept(outcome -> {
                    // If the request has to wait for the lock, the state machine completes the caller's future later.
                    if (!Responses.isWaiting(outcome)) {
                        registry.callers()
                                .take(token)
                                .ifPresent(caller -> registry.orphans().answer(caller, ResponseCodec.granted(outcome)));
                    }
                });
        return granted;
    }

    /** Sets the lock delay that the log entry carries. Turns and the locks of transaction bodies have none. */
    private LockRequest withDelay(LockRequest request, LockHold.Purpose purpose) {
        Duration delay = request.lockDelay().orElse(lockDelay);
        boolean isDelayed = (purpose == LockHold.Purpose.USER || purpose == LockHold.Purpose.PERMIT)
                && !delay.isZero()
                && hasLevel(Levels.LOCK_DELAYS)
                && registry.leaveNotice().admitsDelay();
        return request.lockDelay(isDelayed ? delay : Duration.ZERO);
    }

    @Override
    public CompletableFuture<Long> forfeit(LockHandle grant) {
        return ValueFuture.of(
                write(hasLevel(Levels.LOCK_DELAYS) ? RequestCodec.forfeit(grant) : RequestCodec.unlock(grant)));
    }

    @Override
    public CompletableFuture<Long> unlock(LockHandle grant) {
        registry.delayedLocks().unused(grant);
        return ValueFuture.of(write(RequestCodec.unlock(grant)));
    }

    @Override
    public CompletableFuture<Long> renew(LockHandle grant, Duration lease) {
        return ValueFuture.of(write(RequestCodec.renew(grant, checked(lease))));
    }

    @Override
    public CompletableFuture<Long> grantLease(String table, long id, Duration timeToLive) {
        ByteBuffer entry = RequestCodec.grantLease(Names.check("table name", table), id, checked(timeToLive));
        Optional<DatabaseStateMachine> at = registry.serving();
        return ValueFuture.of(
                at.isEmpty()
                        ? notYet()
                        : lockMemory.submitLease(at.get(), entry).thenApply(ResponseCodec::number));
    }

    @Override
    public CompletableFuture<Duration> renewLease(String table, long id) {
        ByteBuffer entry = RequestCodec.lease(RequestCodec.RENEW_LEASE, Names.check("table name", table), id);
        return ValueFuture.of(
                submit(entry, outcome -> ResponseCodec.number(outcome).map(Duration::ofMillis)));
    }

    @Override
    public CompletableFuture<Long> revokeLease(String table, long id) {
        return ValueFuture.of(
                write(RequestCodec.lease(RequestCodec.REVOKE_LEASE, Names.check("table name", table), id)));
    }

    @Override
    public CompletableFuture<Optional<LeaseInfo>> lease(String table, long id) {
        Names.check("table name", table);
        return ValueFuture.of(linearizable(machine -> {
            RowStore store = machine.state().store();
            return Optional.ofNullable(store.directory().find(table).leases.get(id))
                    .map(lease -> lease.info(store.ticks()));
        }));
    }

    @Override
    public CompletableFuture<List<Long>> leases(String table) {
        Names.check("table name", table);
        return ValueFuture.of(linearizable(machine -> List.copyOf(
                machine.state().store().directory().find(table).leases.keySet())));
    }

    @Override
    public CompletableFuture<List<LockInfo>> locks() {
        return ValueFuture.of(linearizable(
                machine -> machine.state().locks().info(machine.state().store().ticks())));
    }

    @Override
    public CompletableFuture<Optional<LockInfo>> lockInfo(long lock) {
        return ValueFuture.of(linearizable(machine ->
                machine.state().locks().info(lock, machine.state().store().ticks())));
    }

    @Override
    public Optional<Row> get(String table, Key key) {
        return SnapshotReads.get(rows(), table, key);
    }

    @Override
    public long count(String table, KeyRange range) {
        return SnapshotReads.count(rows(), table, range);
    }

    @Override
    public CompletableFuture<Optional<Row>> read(String table, Key key) {
        Names.check("table name", table);
        checked(key);
        return ValueFuture.of(
                linearizable(machine -> SnapshotReads.find(machine.state().store(), table, key)));
    }

    @Override
    public CompletableFuture<Receipt> catchUp(Executor completer) {
        Optional<DatabaseStateMachine> at = registry.serving();
        if (at.isEmpty()) {
            return ValueFuture.of(notYet());
        }
        CompletableFuture<Outcome<Receipt>> reply = at.get().context().future();
        at.get().context().readPoint(outcome -> {
            if (outcome.isDone()) {
                completer.execute(() -> reply.complete(outcome));
            } else {
                reply.complete(outcome);
            }
        });
        return ValueFuture.of(reply);
    }

    @Override
    public DatabaseSnapshot snapshot() {
        return SnapshotReads.now(rows());
    }

    @Override
    public DatabaseSnapshot snapshotAt(long revision) {
        return SnapshotReads.at(rows(), revision);
    }

    @Override
    public CompletableFuture<DatabaseSnapshot> linearizableSnapshot() {
        return ValueFuture.of(
                linearizable(machine -> SnapshotReads.now(machine.state().store())));
    }

    @Override
    public long revision() {
        return store().revision();
    }

    @Override
    public long oldestRevision() {
        return store().history().floor();
    }

    @Override
    public CompletableFuture<Long> compact(long revision) {
        if (revision < 0) {
            throw new IllegalArgumentException("invalid revision " + revision + ": it must not be negative");
        }
        return ValueFuture.of(write(RequestCodec.compact(revision)));
    }

    @Override
    public Registration watch(Watch watch, WatchListener listener) {
        Names.check("table name", watch.table());
        return registry.watchers().add(watch, requireNonNull(listener, "listener"));
    }

    @Override
    public CompletableFuture<Long> watchProgress() {
        return ValueFuture.of(
                registry.serving().map(registry.watchers()::progress).orElseGet(this::notYet));
    }

    @Override
    public Statistics statistics() {
        RowStore store = store();
        DatabaseCounters counters = registry.counters();
        Statistics.Builder all = Statistics.builder();
        all.put("database.compacted", counters.compacted.sum());
        all.put("database.deadlocks", counters.deadlocks.sum());
        all.put("database.history.pinned", store.history().retained());
        all.put("database.history.writes", store.history().size());
        all.put("database.malformed", counters.malformed.sum());
        all.put("database.refused", counters.refused.sum());
        all.put("database.retries", counters.retries.sum());
        all.put("database.revision", store.revision());
        all.put("database.revision.oldest", store.history().floor());
        all.put("database.tables", store.directory().tables().size());
        all.put("database.time.ticks", store.ticks());
        all.put("database.watches", registry.watchers().size());
        return all.build();
    }

    /**
     * Runs a query on the group's thread, once the local state contains everything that was acknowledged at any member
     * before the call. The future completes on the callback thread.
     */
    <T> CompletableFuture<Outcome<T>> linearizable(Function<DatabaseStateMachine, T> query) {
        Optional<DatabaseStateMachine> at = registry.serving();
        if (at.isEmpty()) {
            return notYet();
        }
        DatabaseStateMachine machine = at.get();
        CompletableFuture<Outcome<T>> reply = machine.context().future();
        machine.context().readPoint(outcome -> {
            if (outcome instanceof Outcome.Done<Receipt> read) {
                Outcome<T> seen = runQuery(machine, read.receipt(), query);
                machine.context().complete(() -> {
                    if (!reply.complete(seen)
                            && seen instanceof Outcome.Done<T> done
                            && done.orThrow() instanceof DatabaseSnapshot unwanted) {
                        // The caller has stopped waiting and will never receive the snapshot, so close it here.
                        unwanted.close();
                    }
                });
            } else {
                reply.complete(outcome.asFailure());
            }
        });
        return reply;
    }

    private static <T> Outcome<T> runQuery(
            DatabaseStateMachine machine, Receipt receipt, Function<DatabaseStateMachine, T> query) {
        try {
            return new Outcome.Done<>(receipt, query.apply(machine));
        } catch (DeclinedException declined) {
            return new Outcome.Rejected<>(declined.reason(), declined.detail());
        }
    }

    private CompletableFuture<Outcome<Long>> write(ByteBuffer entry) {
        return submit(entry, ResponseCodec::number);
    }

    private <T> CompletableFuture<Outcome<T>> submit(
            ByteBuffer entry, Function<Outcome<ByteBuffer>, Outcome<T>> reply) {
        Optional<DatabaseStateMachine> at = registry.serving();
        return at.isEmpty()
                ? notYet()
                : at.get().context().submit(entry, Delivery.ATOMIC).thenApply(reply);
    }

    private <T> CompletableFuture<Outcome<T>> writeRows(
            ByteBuffer request, Function<Outcome<ByteBuffer>, Outcome<T>> reply) {
        Optional<DatabaseStateMachine> at = registry.serving();
        return at.isEmpty() ? notYet() : submit(registry.limit().entry(request, at.get()), reply);
    }

    /**
     * Rejects a call that is made before the first incarnation serves requests. An incarnation that has ended rejects
     * calls itself.
     */
    <T> CompletableFuture<Outcome<T>> notYet() {
        return CompletableFuture.completedFuture(Model.notJoined(group));
    }

    /**
     * Returns this member's rows for reading. Throws if the node has not joined yet, or has dropped its rows to make
     * room for the group's state.
     */
    private RowStore rows() {
        DatabaseState state = registry.serving()
                .orElseThrow(() -> Model.notJoined(group).exception())
                .state();
        if (state.isEmptied()) {
            throw new NotExecutedException(
                    Outcome.Reason.NOT_A_MEMBER,
                    "this node has dropped its own rows and has not received the group's rows yet: "
                            + group.stateDetail());
        }
        return state.store();
    }

    private RowStore store() {
        return state().store();
    }

    private DatabaseState state() {
        return registry.serving().map(DatabaseStateMachine::state).orElse(NOTHING_YET);
    }

    private static Key checked(Key key) {
        if (key.length() == 0) {
            throw new IllegalArgumentException("the key is empty: use 1 to " + Key.LIMIT + " bytes");
        }
        return key;
    }

    private static byte[] checked(byte[] value) {
        if (value.length > Transaction.MAX_VALUE_BYTES) {
            throw new IllegalArgumentException("a value of " + value.length + " bytes exceeds the limit of "
                    + Transaction.MAX_VALUE_BYTES + ": split it into several rows and write them in one transaction");
        }
        return value;
    }

    private static Duration checked(Duration lease) {
        if (lease.compareTo(Duration.ofMillis(1)) < 0 || lease.compareTo(LockRequest.MAX_DURATION) > 0) {
            throw new IllegalArgumentException(
                    "invalid lease " + lease + ": use 1 ms to " + LockRequest.MAX_DURATION.toDays() + " days");
        }
        return lease;
    }

    private static long checkedQuota(long bytes) {
        if (bytes < 1 || bytes > TableInfo.MAX_QUOTA_BYTES) {
            throw new IllegalArgumentException(
                    "invalid quota of " + bytes + " bytes: use 1 to " + TableInfo.MAX_QUOTA_BYTES);
        }
        return bytes;
    }
}
