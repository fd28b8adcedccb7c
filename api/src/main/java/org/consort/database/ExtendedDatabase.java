package org.consort.database;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.consort.Provisional;
import org.consort.Receipt;
import org.consort.spi.model.Cancellable;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The operations of a {@link Database} that Consort's own modules need, such as the distributed objects and front ends
 * for other protocols. Applications do not need them.
 */
@Provisional
@ProviderType
public interface ExtendedDatabase extends Database {

    /**
     * Casts the database to this interface, which has the additional operations.
     *
     * @throws ClassCastException unless the database came from {@link org.consort.Group#get}, or is Consort's OSGi
     *     service
     */
    static ExtendedDatabase of(Database database) {
        return (ExtendedDatabase) database;
    }

    /**
     * Like {@link #submit}, but a large result shares its rows with the database instead of copying them, so that many
     * such transactions can be in progress at once. If the database's bundle is updated while the transaction is in
     * progress, a large result is lost, and the outcome is reported as unknown.
     */
    CompletableFuture<CommitResult> submitShared(Transaction transaction);

    /**
     * Like {@link #submitShared}, but for a transaction that reads or deletes large ranges. It may return any amount of
     * data, and its ranges may together contain up to three times as many rows as the database. The group applies
     * nothing else meanwhile, which takes about a second for a million rows. The result keeps its rows in memory even
     * if they are deleted, so submit only one such transaction at a time.
     */
    CompletableFuture<CommitResult> submitLarge(Transaction transaction);

    /**
     * Like {@link #submit}, for clients that write numbers as text. An {@linkplain Transaction.Builder#add addition}
     * also accepts a row that holds a decimal number, such as {@code -12}, and writes the sum in the same form.
     */
    CompletableFuture<CommitResult> submitTextual(Transaction transaction);

    /**
     * Like {@link #submit}, but fails with {@link DatabaseError#CONFLICT} if an exclusive {@linkplain #acquireTurn
     * turn} is held for any row that the transaction writes or deletes, also as part of a range.
     */
    CompletableFuture<CommitResult> submitYielding(Transaction transaction);

    /**
     * Counts the rows of a range in this member's replica, which may be stale, as with {@link #get}. A table that does
     * not exist has no rows.
     */
    long count(String table, KeyRange range);

    /**
     * Returns a future that completes when local reads see everything that was acknowledged at any member before this
     * call. Unlike a {@linkplain #read read}, it does not wait behind the group's callbacks.
     *
     * @param completer completes the future if the call succeeds. It is called on the group's thread, and must not
     *     block
     */
    CompletableFuture<Receipt> catchUp(Executor completer);

    /**
     * Gives up a lock of this member whose holder may still be working. The lock is {@linkplain #lock delayed} as if
     * the member had been excluded, or released if it has no lock delay.
     */
    CompletableFuture<Long> forfeit(LockHandle handle);

    /**
     * Requests a <em>turn</em>, which is an advisory lock that optimistic writers use to queue up after a conflict. A
     * turn blocks other turns. An exclusive turn also blocks {@link #transact(TransactionContext.Body)},
     * {@link #submitYielding} and {@link Transaction.Builder#ifNoTurn}, but nothing else. In all other respects, a turn
     * works like a {@link #lock}, except that {@link #locks} does not list it. The request should have a lease.
     */
    @Cancellable
    CompletableFuture<LockHandle> acquireTurn(LockRequest request);

    /**
     * Returns the number that is added to a log position to make a revision or a fencing token. It is 4,096 times the
     * time in milliseconds at which the group was bootstrapped or last forced. So revisions and fencing tokens keep
     * increasing even if the group loses its state, unless the next bootstrap node's clock is behind by about the old
     * group's age. Returns 0 before this node has joined.
     */
    long tokenBase();
}
