package org.consort.objects;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.PlainText;
import org.consort.Registration;
import org.consort.View;
import org.consort.database.CommitResult;
import org.consort.database.DatabaseError;
import org.consort.database.ExtendedDatabase;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.Row;
import org.consort.database.RowEvent;
import org.consort.database.Transaction;
import org.consort.database.Watch;
import org.consort.database.WatchListener;
import org.consort.internal.Utf8;
import org.consort.spi.ThreadRole;

/**
 * A table of the database with blocking methods. A write creates it if it does not exist, and a missing table reads as
 * empty.
 *
 * @param opened the group, or its non-blocking view, on which the application has opened the object
 * @param isLocal whether the application's reads may be stale
 * @param given the grants that fence all writes
 * @param followsThread whether the grants of the writing thread do so too
 */
record Table(Session session, Group opened, String name, boolean isLocal, Fence given, boolean followsThread) {

    private static final int NAME_LIMIT_BYTES = 256;

    static Table of(Group group, String name) {
        return new Table(Session.of(group), group, name, false, Fence.NONE, true);
    }

    Table local() {
        return new Table(session, opened, name, true, given, followsThread);
    }

    /** Returns a view whose asynchronous calls never wait for room. */
    Table nonBlocking() {
        return new Table(session, session.group(), name, isLocal, given, followsThread);
    }

    Table unfenced() {
        return fencedOnlyBy(Fence.NONE);
    }

    Table fencedOnlyBy(Fence fence) {
        return new Table(session, opened, name, isLocal, fence, false);
    }

    Table fencedBy(Grant grant) {
        return new Table(session, opened, name, isLocal, given.and(new Fence(Set.of(grant))), followsThread);
    }

    /** Returns true if both are views of the same table at the same node. */
    boolean isSame(Table other) {
        return name.equals(other.name) && session.equals(other.session);
    }

    /** Returns the fence of a write that the calling thread makes now. */
    Fence fence() {
        return followsThread ? given.andThread(session) : given;
    }

    /** Returns the row key for an object that is stored in a single row. */
    static Key key(String objectName) {
        byte[] bytes = Utf8.encode(requireNonNull(objectName, "name"));
        if (bytes.length == 0 || bytes.length > NAME_LIMIT_BYTES || objectName.indexOf('\0') >= 0) {
            throw new IllegalArgumentException("invalid name '" + PlainText.line(objectName) + "': use 1 to "
                    + NAME_LIMIT_BYTES + " bytes of UTF-8, without the character NUL");
        }
        return Key.of(bytes);
    }

    /**
     * Returns the key prefix for an object that is stored in many rows. No object's prefix begins with the prefix of
     * another object.
     */
    static Key prefix(String objectName) {
        return append(key(objectName), new byte[1]);
    }

    static Key append(Key prefix, byte[] suffix) {
        return Key.of(ByteBuffer.allocate(prefix.length() + suffix.length)
                .put(prefix.bytes())
                .put(suffix)
                .array());
    }

    static byte[] bytes(Row row) {
        ByteBuffer value = row.value();
        byte[] bytes = new byte[value.remaining()];
        value.get(bytes);
        return bytes;
    }

    ExtendedDatabase database() {
        return session.database();
    }

    /**
     * Sends a request as {@link Session#send} does. If the table does not exist, creates it and sends the request
     * again.
     */
    <T> Outcome<T> send(Supplier<CompletableFuture<T>> request, Deadline deadline) {
        Outcome<T> outcome = session.send(request, deadline);
        while (outcome.isRejected(DatabaseError.NO_SUCH_TABLE)) {
            Optional<Outcome<?>> failure = create(deadline);
            if (failure.isPresent()) {
                return notExecuted(failure.get());
            }
            outcome = session.send(request, deadline);
        }
        return outcome;
    }

    /** Creates the table unless it exists. Returns the failure, if any. */
    Optional<Outcome<?>> create(Deadline deadline) {
        Outcome<Long> created = session.send(() -> database().create(name), deadline);
        return created.isDone() || created.isRejected(DatabaseError.TABLE_EXISTS)
                ? Optional.empty()
                : Optional.of(created);
    }

    Outcome<CommitResult> submit(Transaction.Builder steps, Deadline deadline) {
        return submit(steps.build(), deadline);
    }

    Outcome<CommitResult> submit(Transaction transaction, Deadline deadline) {
        return submit(transaction, database()::submit, deadline);
    }

    /** See {@link ExtendedDatabase#submitYielding}. */
    Outcome<CommitResult> submitYielding(Transaction transaction, Deadline deadline) {
        return submit(transaction, database()::submitYielding, deadline);
    }

    private Outcome<CommitResult> submit(
            Transaction transaction, Function<Transaction, CompletableFuture<CommitResult>> how, Deadline deadline) {
        Fence fence = fence();
        Transaction guarded = fence.guard(transaction);
        return send(
                () -> {
                    fence.check();
                    return how.apply(guarded);
                },
                deadline);
    }

    CommitResult commit(Transaction.Builder steps) {
        awaitOwnWrites();
        return submit(steps, Deadline.forRequest()).orThrow();
    }

    /** Waits for the calling thread's asynchronous writes, before a write that may signal that they are done. */
    void awaitOwnWrites() {
        awaitWrites(UnfinishedWrites.ofThread().settled());
    }

    /**
     * Waits for the asynchronous writes that must precede a blocking write of a row. In an update function, the
     * thread's writes to other rows are left out, because they may be waiting for a turn.
     */
    void awaitWritesBefore(Key key) {
        awaitWrites(key);
        if (!Turns.isUpdating()) {
            awaitOwnWrites();
        }
    }

    /** Waits for this node's asynchronous writes to a row. */
    void awaitWrites(Key key) {
        BulkUpdate.sendPending(this);
        awaitWrites(written(() -> session.asyncWrites().settled(name, key)));
    }

    /**
     * Returns what a call must wait for, which is usually the given writes. A thread that has a turn waits only for its
     * own, because those of other threads may be waiting for that turn.
     */
    static CompletableFuture<Void> written(Supplier<CompletableFuture<Void>> writes) {
        return Turns.isHeld() ? UnfinishedWrites.ofThread().settled() : writes.get();
    }

    private void awaitWrites(CompletableFuture<Void> settled) {
        if (!settled.isDone() && ThreadRole.mayWait() && !session.await(settled, Deadline.forRequest())) {
            throw new NotExecutedException(
                    Outcome.Reason.BLOCKED,
                    "earlier asynchronous writes have not finished in time; this node is "
                            + session.group().state() + " " + session.group().stateDetail());
        }
    }

    /**
     * Commits a transaction, or returns false if one of its conditions does not hold. In that case, this node's replica
     * already contains the write that made the condition fail.
     */
    boolean tryCommit(Transaction.Builder steps, Deadline deadline) {
        return isCommitted(submit(steps, deadline));
    }

    /** Deletes the rows of a range that were written on any member before this call. */
    void deleteAll(KeyRange range) {
        catchUp();
        WriteBatch.deleteAll(this, new RowPages(this, range));
    }

    /**
     * Returns true if the transaction was committed, or false if it failed with a conflict. Throws for any other
     * failure.
     */
    static boolean isCommitted(Outcome<CommitResult> outcome) {
        if (outcome instanceof Outcome.Failure<?> failure && !outcome.isRejected(DatabaseError.CONFLICT)) {
            throw failure.exception();
        }
        return outcome.isDone();
    }

    /** Reads linearizably. Afterwards, local reads see everything that was acknowledged before this call. */
    Outcome<Optional<Row>> read(Key key, Deadline deadline) {
        Outcome<?> outcome = session.catchUp(deadline);
        return outcome.isDone() ? outcome.map(current -> get(key, deadline)) : notExecuted(outcome);
    }

    /** Reads linearizably, after this node's asynchronous writes to the row. */
    Optional<Row> read(Key key) {
        awaitWrites(key);
        return read(key, Deadline.forRequest()).orThrow();
    }

    /** Waits until this node's replica has all writes to the table that were acknowledged or begun here. */
    void catchUp() {
        BulkUpdate.sendPending(this);
        awaitWrites(written(() -> session.asyncWrites().settled(name)));
        session.catchUp();
    }

    /** Returns true if the application's reads are local. A callback can't wait for the group, so its reads are. */
    boolean readsLocally() {
        return isLocal || !ThreadRole.mayWait();
    }

    /** Reads a row for the application. */
    Optional<Row> lookUp(Key key) {
        BulkUpdate.sendPending(this);
        return readsLocally() ? get(key, Deadline.forRequest()) : read(key);
    }

    /** Like {@link #lookUp}, but linearizable in a callback too. The function may run application code. */
    <T> CompletableFuture<T> lookUpAsync(Key key, Function<Optional<Row>, T> result) {
        return readAsync(
                () -> session.asyncWrites().settled(name, key), () -> result.apply(get(key, Deadline.forRequest())));
    }

    /** Like {@link #lookUpAsync}, for a function that reads any rows of this node's replica of the table. */
    <T> CompletableFuture<T> readAsync(Supplier<T> read) {
        return readAsync(() -> session.asyncWrites().settled(name), read);
    }

    private <T> CompletableFuture<T> readAsync(Supplier<CompletableFuture<Void>> writes, Supplier<T> read) {
        BulkUpdate.sendPending(this);
        return session.asyncReads(isLocal)
                .submit(this, isLocal ? CompletableFuture.completedFuture(null) : written(writes), read);
    }

    /** Reads the rows of a range for the application. */
    Iterator<Row> rows(KeyRange range) {
        prepareRangeRead();
        return new RowPages(this, range);
    }

    /** Like {@link #rows}. */
    Stream<Row> scan(KeyRange range) {
        prepareRangeRead();
        return scanReplica(range);
    }

    /** Reads the rows of a range from this node's replica. */
    Stream<Row> scanReplica(KeyRange range) {
        return StreamSupport.stream(
                Spliterators.spliteratorUnknownSize(new RowPages(this, range), Spliterator.ORDERED), false);
    }

    /** Counts the rows of a range for the application. */
    long size(KeyRange range) {
        prepareRangeRead();
        return count(range);
    }

    private void prepareRangeRead() {
        BulkUpdate.sendPending(this);
        if (!readsLocally()) {
            catchUp();
        }
    }

    /** Counts the rows of a range in this node's replica. */
    long count(KeyRange range) {
        return session.readLocally(() -> database().count(name, range), Deadline.forRequest());
    }

    /**
     * Converts an unknown outcome into a failure that reports the request as not executed. The two are equivalent for a
     * request that does not change the object.
     */
    static <T> Outcome<T> notExecuted(Outcome<?> failure) {
        if (failure instanceof Outcome.Unknown<?> unknown) {
            return new Outcome.NotExecuted<>(
                    Outcome.Reason.BLOCKED,
                    "the call had no effect, because a preparatory request failed (" + unknown.detail() + ")");
        }
        return failure.asFailure();
    }

    /** Reads a row from this node's local replica. */
    Optional<Row> get(Key key, Deadline deadline) {
        return session.readLocally(() -> database().get(name, key), deadline);
    }

    /**
     * Runs {@code attempt}, and repeats it after each matching change in the key range until it returns a result.
     * Returns empty if the deadline passes first.
     */
    <T> Optional<T> await(
            KeyRange range, Predicate<RowEvent> matches, Deadline deadline, Supplier<Optional<T>> attempt) {
        AtomicReference<CompletableFuture<Void>> change = new AtomicReference<>(new CompletableFuture<>());
        try (Registration unused = onChange(
                range,
                matches,
                session::hasLeft,
                () -> requireNonNull(change.get()).complete(null))) {
            while (true) {
                CompletableFuture<Void> next = new CompletableFuture<>();
                change.set(next);
                Optional<T> result = attempt(attempt);
                if (result.isPresent() || !session.await(next, deadline) || deadline.isOver()) {
                    return result;
                }
            }
        }
    }

    /**
     * Runs one attempt, and returns empty if it fails for a transient reason. A local read fails in that way only after
     * its deadline has passed, so the failure counts as a timeout.
     */
    private <T> Optional<T> attempt(Supplier<Optional<T>> attempt) {
        try {
            Optional<T> result = attempt.get();
            if (result.isEmpty() && session.hasLeft()) {
                throw new NotExecutedException(
                        Outcome.Reason.NOT_A_MEMBER, session.group().stateDetail());
            }
            return result;
        } catch (NotExecutedException e) {
            if (!session.isTransient(e.outcome())) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /**
     * Calls a trigger on the group's callback thread after each matching change of these rows.
     *
     * @param membershipMatters whether to call the trigger also when the view or this node's state changes
     */
    Registration onChange(
            KeyRange range, Predicate<RowEvent> matches, BooleanSupplier membershipMatters, Runnable trigger) {
        ChangeListener listener = new ChangeListener(matches, membershipMatters, trigger);
        Registration rows = database().watch(Watch.of(name, range), listener);
        Registration membership = session.group().listen(listener);
        return () -> {
            rows.close();
            membership.close();
        };
    }

    private record ChangeListener(Predicate<RowEvent> matches, BooleanSupplier membershipMatters, Runnable trigger)
            implements WatchListener, GroupListener {

        @Override
        public void changed(long revision, List<RowEvent> events) {
            if (events.stream().anyMatch(matches)) {
                trigger.run();
            }
        }

        @Override
        public void compacted(long after, long to) {
            trigger.run();
        }

        @Override
        public boolean wantsMessages() {
            return false;
        }

        @Override
        public void onView(View view) {
            if (membershipMatters.getAsBoolean()) {
                trigger.run();
            }
        }

        @Override
        public void onState(Group.State state, String why) {
            if (membershipMatters.getAsBoolean()) {
                trigger.run();
            }
        }
    }
}
