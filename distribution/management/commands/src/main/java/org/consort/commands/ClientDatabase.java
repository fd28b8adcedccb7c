package org.consort.commands;

import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.database.CommitResult;
import org.consort.database.Database;
import org.consort.database.DatabaseError;
import org.consort.database.DatabaseSnapshot;
import org.consort.database.ExtendedDatabase;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.LockHandle;
import org.consort.database.LockInfo;
import org.consort.database.LockRequest;
import org.consort.database.Row;
import org.consort.database.TableInfo;
import org.consort.database.Transaction;
import org.consort.database.TransactionStep;
import org.consort.monitoring.Inventory;
import org.consort.spi.access.Role;

/**
 * A view of the database that enforces the permissions of one client. Each method checks every table and lock that the
 * request names, and throws a {@link Problem} if the client may not use one of them. Handlers access the database only
 * through this class.
 */
public final class ClientDatabase {

    private final ApiRequest request;
    private final Database database;

    /** Reads a table as it was at one revision. */
    public interface TableReader {

        /** Returns the revision that this reader reads. */
        long revision();

        /** Returns the row with the given key, if there is one. */
        Optional<Row> get(Key key);

        /** Returns the first rows of a range, up to the limit. */
        List<Row> scan(KeyRange range, int limit);
    }

    /** Creates the view for the client of a request. Throws a {@link Problem} if the group has no database. */
    public ClientDatabase(ApiRequest request) {
        this.request = request;
        this.database = request.model(Database.class);
    }

    /** Returns the inventory lists. Items of secret tables are omitted unless the caller has the operator role. */
    Inventory inventory() {
        return new Inventory(
                request.group(),
                table -> request.caller().hasRole(Role.OPERATE)
                        || whySecret(table).isEmpty());
    }

    /** Returns all tables. */
    public Collection<TableInfo> tables() {
        return database.tables().values();
    }

    CompletableFuture<Long> create(String table, long quotaBytes) {
        return database.create(writable(table), quotaBytes);
    }

    CompletableFuture<Long> drop(String table) {
        return database.drop(writable(table));
    }

    /** Writes a row. */
    public CompletableFuture<Long> put(String table, Key key, byte[] value) {
        return database.put(writable(table), key, value);
    }

    CompletableFuture<Long> putIfRevision(String table, Key key, long revision, byte[] value) {
        return database.putIfRevision(writable(table), key, revision, value);
    }

    CompletableFuture<Long> delete(String table, Key key) {
        return database.delete(writable(table), key);
    }

    /**
     * Runs the reader on a snapshot of a table. A local read uses this node's current state. A linearizable read sees
     * every write that was acknowledged before the read began.
     */
    public <T> T read(String table, Function<TableReader, T> reader) throws InterruptedException {
        try (DatabaseSnapshot snapshot = request.isLocal()
                ? Outcomes.now(request, database::snapshot)
                : Outcomes.done(request, database::linearizableSnapshot).value()) {
            // Check access after taking the snapshot, so that the check uses state at least as recent as the rows.
            whySecret(table).ifPresent(request::requireToken);
            return Outcomes.now(request, () -> reader.apply(new SnapshotReader(snapshot, table)));
        }
    }

    Outcome.Done<CommitResult> commit(Transaction transaction) throws InterruptedException {
        checkSteps(transaction.steps());
        if (transaction.lock().isPresent()) {
            checkLock(transaction.lock().get());
        }
        return Outcomes.done(request, () -> ExtendedDatabase.of(database).submitTextual(transaction));
    }

    /**
     * Returns the locks. Locks that would reveal keys of secret tables are omitted unless the caller has the operator
     * role.
     */
    List<LockInfo> locks() throws InterruptedException {
        return Outcomes.done(request, database::locks).value().stream()
                .filter(lock -> request.caller().hasRole(Role.OPERATE)
                        || lock.scopes().stream()
                                .allMatch(scope -> whySecret(scope.table()).isEmpty()))
                .toList();
    }

    /**
     * Requests a lock for the client.
     *
     * @param unwanted completes if the client will never receive the lock. The request is then withdrawn, or the lock
     *     is released
     */
    CompletableFuture<Outcome<LockHandle>> lock(LockRequest locks, CompletableFuture<?> unwanted)
            throws InterruptedException {
        locks.scopes().forEach(scope -> writable(scope.table()));
        if (locks.heldLock().isPresent()) {
            checkLock(locks.heldLock().get());
        }
        CompletableFuture<Outcome<LockHandle>> locked = Outcome.of(request.call(() -> database.lock(locks)));
        unwanted.thenRun(() -> {
            if (!locked.cancel(false)
                    && !locked.isCompletedExceptionally()
                    && locked.join() instanceof Outcome.Done<LockHandle> granted) {
                database.unlock(granted.value());
            }
        });
        return locked;
    }

    Receipt renew(LockHandle handle, Duration lease) throws InterruptedException {
        checkLock(handle);
        return Outcomes.done(request, () -> database.renew(handle, lease)).receipt();
    }

    Receipt unlock(LockHandle handle) throws InterruptedException {
        checkLock(handle);
        return Outcomes.done(request, () -> database.unlock(handle)).receipt();
    }

    private void checkSteps(List<TransactionStep> steps) {
        for (TransactionStep step : steps) {
            if (step instanceof TransactionStep.OnTable onTable) {
                writable(onTable.table());
            } else {
                throw new IllegalStateException(
                        "there is no access check for " + step.getClass().getSimpleName());
            }
        }
    }

    /**
     * Checks that the client may write the tables that a lock covers. A handle is not a secret and can even be guessed
     * before its lock exists, so an unknown handle must not reach the database.
     */
    private void checkLock(LockHandle handle) throws InterruptedException {
        LockInfo lock = Outcomes.done(request, () -> database.lockInfo(handle.lock()))
                .value()
                .orElseThrow(() -> Refusals.refused(
                        DatabaseError.STALE_TOKEN.name(),
                        "lock " + handle.lock() + " is no longer held: request it again"));
        lock.scopes().forEach(scope -> writable(scope.table()));
    }

    /**
     * Checks that the client may write the table, and returns its name. The tables of the distributed objects require a
     * token, because writing or locking them can give a group two leaders or issue the same ID twice.
     */
    private String writable(String table) {
        whySecret(table).ifPresent(request::requireToken);
        if (table.startsWith("objects.") || table.equals("map.shedlock")) {
            request.requireToken("table '" + table + "' belongs to the locks, counters and queues of applications");
        }
        return table;
    }

    private Optional<String> whySecret(String table) {
        return SecretTables.whySecret(
                table,
                (other, key) ->
                        Outcomes.now(request, () -> database.get(other, key)).isPresent());
    }

    private record SnapshotReader(DatabaseSnapshot snapshot, String table) implements TableReader {

        @Override
        public long revision() {
            return snapshot.revision();
        }

        @Override
        public Optional<Row> get(Key key) {
            return snapshot.get(table, key);
        }

        @Override
        public List<Row> scan(KeyRange range, int limit) {
            return snapshot.scan(table, range, limit);
        }
    }
}
