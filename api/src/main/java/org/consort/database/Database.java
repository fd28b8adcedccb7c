package org.consort.database;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.ConsortException;
import org.consort.NotExecutedException;
import org.consort.Registration;
import org.consort.RejectedException;

/**
 * Keeps tables of rows at every member, and changes them in the order of the group's log: strictly serializable, across all
 * tables.
 *
 * <p>Get it by {@code group.abstraction(Database.class)}, or as an OSGi service with the property {@code consort.group}. It
 * stays the same for as long as the group is held. Every write has a <em>revision</em>: the index of its log entry. Reads
 * are either <em>local</em> ({@link #get}, {@link #snapshot}, {@link #snapshotAt}: they see a prefix of the log at this member, and its
 * revision) or <em>linearizable</em> ({@link #read}, {@link #linearizableSnapshot}: they see everything that was acknowledged anywhere
 * before the call).
 *
 * <p>Methods that return a future do not block, and copy their arguments before they return. The future completes on the
 * group's callback thread, with the result or exceptionally with a {@link ConsortException}. A {@code Long} result is the
 * revision of the request itself. A {@link RejectedException} has a {@link DatabaseError}. Before this node has joined, and
 * while it is not in the group's view, requests fail with
 * {@link org.consort.Outcome.Reason#NOT_A_MEMBER}; while the model's bundle is being updated, with
 * {@link org.consort.Outcome.Reason#BUSY}. Names of tables have 1 to 64 characters of {@code [A-Za-z0-9._-]}; everything
 * else throws {@link IllegalArgumentException}, and so do keys and values that are too large.
 */
public interface Database {

    // Tables

    /**
     * Creates a table with a quota of {@link TableInfo#QUOTA_BYTES}. Returns its revision. If the table exists, it stays
     * as it is, and the request is rejected with {@link DatabaseError#TABLE_EXISTS}.
     */
    default CompletableFuture<Long> create(String table) {
        return create(table, TableInfo.QUOTA_BYTES);
    }

    /**
     * Creates a table. Returns its revision, or {@link DatabaseError#TABLE_EXISTS}.
     *
     * @param quotaBytes see {@link TableInfo#bytes}
     * @throws IllegalArgumentException if the name is invalid, or the quota is not from 1 to {@link TableInfo#QUOTA_LIMIT}
     */
    CompletableFuture<Long> create(String table, long quotaBytes);

    /** Changes the quota of a table. If the table is already larger, it accepts no more data until it is smaller. */
    CompletableFuture<Long> quota(String table, long quotaBytes);

    /** Drops a table that nobody has locked, with all its rows. Afterwards no earlier revision of any table can be read. */
    CompletableFuture<Long> drop(String table);

    /** The tables at this member, by name. Empty before the node has joined. */
    Map<String, TableInfo> tables();

    // Writes

    /**
     * Writes a row that nobody has locked. Returns the revision.
     *
     * @throws IllegalArgumentException if the key is empty, or the value larger than {@link Transaction#VALUE_BYTES}
     */
    CompletableFuture<Long> put(String table, Key key, byte[] value);

    /**
     * Writes a row if it has this revision (0: if it does not exist). Otherwise the request is rejected with
     * {@link DatabaseError#CONFLICT}, which names the row's revision.
     *
     * @throws IllegalArgumentException as {@link #put}, and if the revision is negative
     */
    CompletableFuture<Long> putIfRevision(String table, Key key, long revision, byte[] value);

    /** Deletes a row, if it exists. Returns the revision. */
    CompletableFuture<Long> delete(String table, Key key);

    /** Executes all steps of a transaction, or none, as one log entry. */
    CompletableFuture<CommitResult> submit(Transaction transaction);

    /**
     * Runs an interactive transaction: its body reads before it decides what to write. The body reads one revision, which
     * contains everything that was acknowledged anywhere before the call. The commit checks that what the body has read has
     * not changed. If somebody else has written it in the meantime, the transaction waits until the others that
     * touch the same rows are done, for about a minute at most, and the body runs again, as often as {@code database.transact.attempts}
     * allows; then the transaction is rejected with {@link DatabaseError#CONFLICT}. If the body throws, the transaction is rejected with
     * {@link DatabaseError#BODY_FAILED}, and the cause is what the body threw. A transaction that writes nothing needs no
     * log entry.
     *
     * <p>Cancelling the future, or its timeout, ends the transaction: the body does not start again, and a running body's writes are discarded. A commit
     * that was already submitted may still succeed.
     */
    <T> CompletableFuture<T> transact(TransactionContext.Body<T> body);

    /**
     * Takes the locks, runs the body once, then writes and unlocks in one log entry: all or nothing, even if this member
     * dies in the meantime. The body may read everything that the locks cover, and write what they cover exclusively;
     * everything else throws {@link IllegalArgumentException}. Cancelling works as with {@link #transact(Session.Body)}, and also withdraws the
     * request for the locks. A running body keeps them until it returns.
     */
    <T> CompletableFuture<T> transact(LockRequest locks, TransactionContext.Body<T> body);

    // Locks

    /**
     * Requests locks. Completes when all of them are granted, or the request is rejected: with {@link DatabaseError#DEADLOCK},
     * {@link DatabaseError#TIMED_OUT}, or {@link DatabaseError#LOCKED} if it should not wait. The locks are held until they are
     * released, the lease expires, or this member leaves the view or rejoins. If the outcome is unknown, they may be held.
     *
     * <p>To give up, cancel the future itself, not one that depends on it. The request is then withdrawn, also if the locks have just been granted.
     * {@code orTimeout} has the same effect.
     */
    CompletableFuture<LockHandle> lock(LockRequest request);

    /** Releases the locks of one request. Rejected with {@link DatabaseError#STALE_TOKEN} if they are no longer held. */
    CompletableFuture<Long> unlock(LockHandle grant);

    /** Renews the lease of a lock that is still held: it lasts for this time from now. */
    CompletableFuture<Long> renew(LockHandle grant, Duration lease);

    /** The locks that are held or waited for, as this member knows them, the oldest request first. */
    CompletableFuture<List<LockInfo>> locks();

    // Reads

    /**
     * The current row at this member; also empty if this member has no such table. Needs neither a message nor a lock.
     *
     * @throws NotExecutedException before this node has joined, while the model's bundle is being updated, or while this node receives the
     *     group's state and has no memory for both that and its own
     */
    Optional<Row> get(String table, Key key);

    /** A row, linearizable. Rejected with {@link DatabaseError#NO_SUCH_TABLE} if there is no such table. */
    CompletableFuture<Optional<Row>> read(String table, Key key);

    /**
     * The current state of the database at this member.
     *
     * @throws NotExecutedException as {@link #get} does
     */
    DatabaseSnapshot snapshot();

    /**
     * The database at a revision.
     *
     * @throws RejectedException with {@link DatabaseError#COMPACTED} if the revision is no longer kept
     * @throws NotExecutedException as {@link #get} does, and if this
     *     member has not reached it yet: wait for it with {@link #linearizableSnapshot}
     */
    DatabaseSnapshot snapshotAt(long revision);

    /** The database, linearizable: with everything that was acknowledged anywhere before this call. */
    CompletableFuture<DatabaseSnapshot> linearizableSnapshot();

    /** The revision of this member: the last entry of the log that wrote something here. */
    long revision();

    /** The oldest revision that can be read. */
    long oldestRevision();

    /** Drops the versions that were overwritten up to this revision. The group does that automatically beyond 65,536 writes or 64 MiB of them. */
    CompletableFuture<Long> compact(long revision);

    // Watches

    /**
     * Notifies a listener of all changes to the rows of a range, until the registration is closed. The listener misses
     * nothing, or is told what it missed.
     *
     * @param watch for this registration alone: it keeps the position
     * @throws IllegalStateException if the watch has a listener already
     * @throws IllegalArgumentException if the name of the table is invalid
     */
    Registration watch(Watch watch, WatchListener listener);

    /** Statistics: values by name, sorted. */
    Map<String, String> statistics();
}
