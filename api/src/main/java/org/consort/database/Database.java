package org.consort.database;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.ConsortException;
import org.consort.NotExecutedException;
import org.consort.Provisional;
import org.consort.Registration;
import org.consort.RejectedException;
import org.consort.Statistics;
import org.consort.spi.model.Cancellable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * A key-value database that is replicated at every member. Writes are ordered by the group's log, and are strictly
 * serializable across all tables.
 *
 * <p>Get an instance with {@code group.get(Database.class)}, or as an OSGi service with the property
 * {@code consort.group}. The object remains valid until the node leaves the group. Every write has a <em>revision</em>:
 * the index of its log entry plus a base that rises when the group is bootstrapped or forced. <em>Local</em> reads
 * ({@link #get}, {@link #snapshot}, {@link #snapshotAt}) see this member's replica, which may lag behind.
 * <em>Linearizable</em> reads ({@link #read}, {@link #linearizableSnapshot}) see everything that was acknowledged
 * anywhere before the call.
 *
 * <p>Methods that return a future may {@linkplain org.consort.Group wait for room}, and copy their arguments before
 * they return. The future completes on the group's callback thread, with the result or exceptionally with a
 * {@link ConsortException}. A {@code Long} result is the revision of the request itself. A {@link RejectedException}
 * has a {@link DatabaseError}. Before this node has joined, and while it is not in the group's view, requests wait. So
 * they do while the model's bundle is being updated. Names of tables have 1 to 64 characters of {@code [A-Za-z0-9._-]}.
 * Invalid names, and keys and values that are too large, cause an {@link IllegalArgumentException}.
 */
@ProviderType
public interface Database {

    // Tables

    /**
     * Creates a table with a quota of {@link TableInfo#DEFAULT_QUOTA_BYTES}. Returns its revision. If the table exists,
     * it stays as it is, and the request is rejected with {@link DatabaseError#TABLE_EXISTS}.
     */
    default CompletableFuture<Long> create(String table) {
        return create(table, TableInfo.DEFAULT_QUOTA_BYTES);
    }

    /**
     * Creates a table. Returns its revision. Rejected with {@link DatabaseError#TABLE_EXISTS} if the table exists.
     *
     * <p>Tables whose names begin with {@code map.} belong to the distributed maps, which create them when they write.
     * If the database has 1,024 tables, it makes room by dropping the oldest such table that is
     * {@linkplain #dropIfUnused unused}. If there is none, the request is rejected with {@link DatabaseError#LIMIT}.
     *
     * @param quotaBytes see {@link TableInfo#bytes}
     * @throws IllegalArgumentException if the name is invalid, or the quota is not from 1 to
     *     {@link TableInfo#MAX_QUOTA_BYTES}
     */
    CompletableFuture<Long> create(String table, long quotaBytes);

    /**
     * Changes the quota of a table. If the table is already larger than the new quota, it accepts no more data until it
     * has shrunk below the quota.
     */
    CompletableFuture<Long> setQuota(String table, long quotaBytes);

    /**
     * Drops a table with all its rows. The table must not be locked. Watches on the table receive a call of
     * {@link WatchListener#compacted}.
     */
    CompletableFuture<Long> drop(String table);

    /**
     * Drops a table if it is <em>unused</em>: it has no rows, leases, locks, permits or turns, and has the default
     * quota. Otherwise the request is rejected with {@link DatabaseError#CONFLICT}. No row changes, so watches are not
     * notified, and continue if the table is created again.
     */
    CompletableFuture<Long> dropIfUnused(String table);

    /** The tables at this member, by name. Empty before the node has joined. */
    Map<String, TableInfo> tables();

    // Writes

    /**
     * Writes a row, and returns the revision. Rejected with {@link DatabaseError#LOCKED} if the key is locked.
     *
     * @throws IllegalArgumentException if the key is empty, or the value larger than
     *     {@link Transaction#MAX_VALUE_BYTES}
     */
    CompletableFuture<Long> put(String table, Key key, byte[] value);

    /**
     * Writes a row only if it currently has the given revision. Revision 0 means that the row must not exist. Otherwise
     * the request is rejected with {@link DatabaseError#CONFLICT}, which names the row's revision.
     *
     * @throws IllegalArgumentException as {@link #put}, and if the revision is negative
     */
    CompletableFuture<Long> putIfRevision(String table, Key key, long revision, byte[] value);

    /** Deletes a row, if it exists. Returns the revision. */
    CompletableFuture<Long> delete(String table, Key key);

    /** Executes all steps of a transaction, or none, as one log entry. */
    CompletableFuture<CommitResult> submit(Transaction transaction);

    /**
     * Runs an optimistic transaction, whose body can read before it decides what to write. The body reads one revision,
     * which contains everything that was acknowledged anywhere before the call. The commit checks that the data that
     * the body has read is unchanged. After a conflict, the transaction waits up to about a minute for other
     * transactions on the same rows, and then runs the body again. After 64 attempts, it is rejected with
     * {@link DatabaseError#CONFLICT}. If the body throws, the transaction is rejected with
     * {@link DatabaseError#BODY_FAILED}, and the cause is the body's exception. If the body reads or writes a missing
     * table, the transaction is rejected with {@link DatabaseError#NO_SUCH_TABLE}. A transaction that writes nothing
     * needs no log entry.
     *
     * <p>Cancelling the future, or letting it time out, ends the transaction: the body does not start again, and a
     * running body's writes are discarded. A commit that was already submitted may still succeed.
     */
    @Cancellable
    <T> CompletableFuture<T> transact(TransactionContext.Body<T> body);

    /**
     * Runs a pessimistic transaction. It takes the locks, runs the body once, and then writes and unlocks in one log
     * entry. This is atomic, even if this member dies in the meantime. The body may read everything that the locks
     * cover, and write everything that the exclusive locks cover; any other access throws
     * {@link IllegalArgumentException}. Cancelling works as with {@link #transact(TransactionContext.Body)}, and also
     * withdraws the request for the locks. A running body keeps the locks until it returns, or the caller's bundle
     * stops.
     */
    @Cancellable
    <T> CompletableFuture<T> transact(LockRequest locks, TransactionContext.Body<T> body);

    // Locks

    /**
     * Requests locks. Completes when all of them are granted. Rejected with {@link DatabaseError#DEADLOCK}, with
     * {@link DatabaseError#TIMED_OUT} or, if the timeout is zero, with {@link DatabaseError#LOCKED}. The locks are held
     * until they are released, the lease expires, or this member leaves the view or rejoins. If the outcome of the
     * request is unknown, the locks are either not held or will be released.
     *
     * <p>If this member is excluded although its process may still run, the lock is <em>delayed</em>. It is no longer
     * held, so it fences and blocks no write, but it is not granted to another owner until {@link #unlock} is called,
     * the lease expires, or the {@linkplain LockRequest#lockDelay() lock delay} has passed, which is 15 s by default.
     * So unlock even a lock that was lost. After a crash or a leave, there is no delay.
     *
     * <p>To stop waiting, cancel the returned future itself, not a dependent future. The request is then withdrawn,
     * even if the locks have just been granted. {@code orTimeout} has the same effect.
     */
    @Cancellable
    CompletableFuture<LockHandle> lock(LockRequest request);

    /**
     * Requests a permit of a counting semaphore. The permit is granted when fewer than {@code permits} permits are held
     * for this key, and no earlier request is waiting. A permit does not block writes or locks. In all other respects,
     * it works like a {@link #lock}. Rejected with {@link DatabaseError#CONFLICT} while permits for this key are held
     * or requested with another number of {@code permits}.
     *
     * @param timeout see {@link LockRequest#timeout()}
     * @throws IllegalArgumentException if {@code permits} is not positive
     */
    @Cancellable
    CompletableFuture<LockHandle> acquirePermit(String table, Key key, int permits, Optional<Duration> timeout);

    /**
     * Calls a listener on the callback thread when this member's replica shows that a lock is no longer held, for
     * whatever reason. If the registration stays open, the listener is called again after an update of the model's
     * bundle.
     *
     * @param handle the handle of a lock that was granted to this node
     */
    Registration onRelease(LockHandle handle, Runnable listener);

    /**
     * Returns true if the lock is held according to this member's replica, which may lag behind the group. Returns
     * false if this node currently has no replica.
     */
    boolean isHeld(LockHandle handle);

    /**
     * Releases the locks of one request. Rejected with {@link DatabaseError#STALE_TOKEN} if they are neither held by
     * this member nor {@linkplain #lock delayed}. Any member can release a delayed lock. If the call fails because this
     * node is rejoining, the node releases the lock when it has rejoined.
     */
    CompletableFuture<Long> unlock(LockHandle handle);

    /** Renews the lease of a lock that is still held. The new lease starts now. */
    CompletableFuture<Long> renew(LockHandle handle, Duration lease);

    /**
     * Returns the locks that are held or waited for according to this member's replica, the oldest request first. The
     * list is built on the group's thread, so use {@link #lockInfo} if you need only one lock.
     */
    @Provisional
    CompletableFuture<List<LockInfo>> locks();

    /** The element of {@link #locks} with this {@linkplain LockInfo#lock ID}; empty if there is none. */
    @Provisional
    CompletableFuture<Optional<LockInfo>> lockInfo(long lock);

    // Leases

    /**
     * Creates a lease: a time to live that many rows of a table can share. When the lease expires or is revoked, one
     * log entry deletes all its rows, even locked ones. A lease belongs to no member, so any member can renew it. It
     * never expires early, but may expire a few tenths of a second late. See {@link Transaction.Builder#putWithLease}.
     *
     * @return the lease's ID, which is not 0
     * @throws IllegalArgumentException if the time is not from 1 ms to {@link LockRequest#MAX_DURATION}
     */
    default CompletableFuture<Long> grantLease(String table, Duration timeToLive) {
        return grantLease(table, 0, timeToLive);
    }

    /**
     * Creates a lease with an ID that the caller chooses. Rejected with {@link DatabaseError#LEASE_EXISTS} if the ID is
     * in use.
     *
     * @param id any number; 0 lets the database choose
     * @return the lease's ID
     * @throws IllegalArgumentException if the time is not from 1 ms to {@link LockRequest#MAX_DURATION}
     */
    CompletableFuture<Long> grantLease(String table, long id, Duration timeToLive);

    /**
     * Restarts the expiry timer of a lease, and returns its time to live. Rejected with
     * {@link DatabaseError#NO_SUCH_LEASE} if the lease has ended.
     */
    CompletableFuture<Duration> renewLease(String table, long id);

    /**
     * Ends a lease, and deletes its rows. Rejected with {@link DatabaseError#NO_SUCH_LEASE} if it has already ended.
     */
    CompletableFuture<Long> revokeLease(String table, long id);

    /** Reads a lease linearizably. Returns empty if it has ended. */
    CompletableFuture<Optional<LeaseInfo>> lease(String table, long id);

    /** Reads the IDs of a table's leases linearizably, in ascending order. */
    CompletableFuture<List<Long>> leases(String table);

    // Reads

    /**
     * Reads a row from this member's replica, without sending a message or taking a lock. Returns empty if the row or
     * the table does not exist here.
     *
     * @throws NotExecutedException before this node has joined, while the model's bundle is being updated, or while
     *     this node receives the group's state and has freed its old state to make room
     */
    Optional<Row> get(String table, Key key);

    /** Reads a row linearizably. Rejected with {@link DatabaseError#NO_SUCH_TABLE} if there is no such table. */
    CompletableFuture<Optional<Row>> read(String table, Key key);

    /**
     * Returns a snapshot of this member's replica. Close it after use.
     *
     * @throws NotExecutedException as {@link #get} does
     */
    DatabaseSnapshot snapshot();

    /**
     * Returns a snapshot at a revision. Close it after use.
     *
     * @throws RejectedException with {@link DatabaseError#COMPACTED} if the revision is no longer kept
     * @throws NotExecutedException as {@link #get} does, and if this member has not reached the revision yet: wait for
     *     it with {@link #linearizableSnapshot}
     */
    DatabaseSnapshot snapshotAt(long revision);

    /**
     * Returns a snapshot that contains everything that was acknowledged anywhere before this call. Close it after use.
     */
    CompletableFuture<DatabaseSnapshot> linearizableSnapshot();

    /**
     * Returns the revision of this member's replica, which is the revision of the last log entry that wrote to the
     * replica.
     */
    long revision();

    /** The oldest revision that can be read. */
    long oldestRevision();

    /**
     * Discards the old versions of rows that were overwritten up to this revision. The group compacts automatically
     * when the history exceeds 65,536 writes, 64 MiB, or its share of the memory budget.
     */
    CompletableFuture<Long> compact(long revision);

    // Watches

    /**
     * Notifies a listener of all changes to the rows of a range, until the registration is closed. If the listener
     * misses events, {@link WatchListener#compacted} reports the gap.
     *
     * @param watch the range to watch; it records the listener's progress, so it can't be shared
     * @throws IllegalStateException if the watch has a listener already
     * @throws IllegalArgumentException if the name of the table is invalid
     */
    Registration watch(Watch watch, WatchListener listener);

    /**
     * Waits until the watches on this node have caught up with the node's replica. Returns a revision that is at least
     * the {@link #revision} at the time of the call. All listeners that were registered before the call have then been
     * notified of everything up to that revision.
     */
    CompletableFuture<Long> watchProgress();

    /** The model's statistics, sorted by name. */
    Statistics statistics();
}
