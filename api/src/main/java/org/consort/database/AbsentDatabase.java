package org.consort.database;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.Outcome;
import org.consort.Registration;
import org.consort.Reply;
import org.consort.ReplyException;

/**
 * Stands in for {@link Database} while its bundle is being updated: rejects requests, and shows the last known tables. Local
 * reads throw.
 *
 * @param refusal the answer to every request
 * @param tables when the old version stopped
 * @param statistics when the old version stopped
 * @param revision when the old version stopped
 */
public record AbsentDatabase(
        Outcome.Rejected refusal, Map<String, TableInfo> tables, Map<String, String> statistics, long revision)
        implements Database {

    /** Copies the maps. */
    public AbsentDatabase {
        tables = Map.copyOf(tables);
        statistics = Map.copyOf(statistics);
    }

    @Override
    public CompletableFuture<Reply<Long>> create(String table, long quotaBytes) {
        return rejected();
    }

    @Override
    public CompletableFuture<Reply<Long>> quota(String table, long quotaBytes) {
        return rejected();
    }

    @Override
    public CompletableFuture<Reply<Long>> drop(String table) {
        return rejected();
    }

    @Override
    public CompletableFuture<Reply<Long>> put(String table, Key key, byte[] value) {
        return rejected();
    }

    @Override
    public CompletableFuture<Reply<Long>> putIfRevision(String table, Key key, long expected, byte[] value) {
        return rejected();
    }

    @Override
    public CompletableFuture<Reply<Long>> delete(String table, Key key) {
        return rejected();
    }

    @Override
    public CompletableFuture<Reply<CommitResult>> submit(Transaction transaction) {
        return rejected();
    }

    @Override
    public <T> CompletableFuture<Reply<T>> transact(TransactionContext.Body<T> body) {
        return rejected();
    }

    @Override
    public <T> CompletableFuture<Reply<T>> transact(LockRequest locks, TransactionContext.Body<T> body) {
        return rejected();
    }

    @Override
    public CompletableFuture<Reply<LockHandle>> lock(LockRequest request) {
        return rejected();
    }

    @Override
    public CompletableFuture<Reply<Long>> unlock(LockHandle grant) {
        return rejected();
    }

    @Override
    public CompletableFuture<Reply<Long>> renew(LockHandle grant, Duration lease) {
        return rejected();
    }

    @Override
    public CompletableFuture<Reply<List<LockInfo>>> locks() {
        return rejected();
    }

    @Override
    public Optional<Row> get(String table, Key key) {
        throw absent();
    }

    @Override
    public CompletableFuture<Reply<Optional<Row>>> read(String table, Key key) {
        return rejected();
    }

    @Override
    public DatabaseSnapshot snapshot() {
        throw absent();
    }

    @Override
    public DatabaseSnapshot snapshotAt(long wanted) {
        throw absent();
    }

    @Override
    public CompletableFuture<Reply<DatabaseSnapshot>> linearizableSnapshot() {
        return rejected();
    }

    @Override
    public long oldestRevision() {
        return revision;
    }

    @Override
    public CompletableFuture<Reply<Long>> compact(long upTo) {
        return rejected();
    }

    @Override
    public Registration watch(Watch watch, WatchListener listener) {
        throw absent();
    }

    private ReplyException absent() {
        return new ReplyException(new Reply.Rejected<>(refusal));
    }

    private <T> CompletableFuture<Reply<T>> rejected() {
        return CompletableFuture.completedFuture(new Reply.Rejected<>(refusal));
    }
}
