package org.consort.objects;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.Iterator;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Optional;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.Stream;
import java.util.stream.StreamSupport;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.PlainText;
import org.consort.Receipt;
import org.consort.Registration;
import org.consort.RejectedException;
import org.consort.View;
import org.consort.database.CommitResult;
import org.consort.database.DatabaseError;
import org.consort.database.DatabaseSnapshot;
import org.consort.database.ExtendedDatabase;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.Row;
import org.consort.database.RowEvent;
import org.consort.database.Transaction;
import org.consort.database.Watch;
import org.consort.database.WatchListener;
import org.consort.internal.Utf8;

/**
 * A table of the database with blocking methods. A write creates it if it does not exist, and a missing table reads as
 * empty.
 *
 * @param beforeSubmit runs each time before a transaction is sent, and may throw
 */
record Table(Session session, String name, Runnable beforeSubmit) {

    private static final int NAME_LIMIT_BYTES = 256;
    private static final int PAGE_ROWS = 128;

    static Table of(Group group, String name) {
        return new Table(Session.of(group), name, () -> {});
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
            Outcome<Long> created = session.send(() -> database().create(name), deadline);
            if (!created.isDone() && !created.isRejected(DatabaseError.TABLE_EXISTS)) {
                return notExecuted(created);
            }
            outcome = session.send(request, deadline);
        }
        return outcome;
    }

    Outcome<CommitResult> submit(Transaction.Builder steps, Deadline deadline) {
        return submit(steps.build(), deadline);
    }

    Outcome<CommitResult> submit(Transaction transaction, Deadline deadline) {
        return send(
                () -> {
                    beforeSubmit.run();
                    return database().submit(transaction);
                },
                deadline);
    }

    CommitResult commit(Transaction.Builder steps) {
        return submit(steps, Deadline.forRequest()).orThrow();
    }

    /**
     * Commits a transaction, or returns false if one of its conditions does not hold. In that case, this node's replica
     * already contains the write that made the condition fail.
     */
    boolean tryCommit(Transaction.Builder steps, Deadline deadline) {
        return isCommitted(submit(steps, deadline));
    }

    /**
     * Deletes the rows of a range that were written on any member before this call.
     *
     * @param conditions returns the steps that precede each deletion
     */
    void deleteAll(KeyRange range, Supplier<Transaction.Builder> conditions) {
        read(Key.of(0));
        Iterator<Row> rows = rows(range, Deadline::forRequest);
        WriteBatch.sendAll(
                this,
                rows,
                row -> new WriteBatch.Write(row.key(), conditions.get().delete(name, row.key()), 0));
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
        Outcome<Optional<Row>> outcome = session.send(() -> database().read(name, key), deadline);
        if (outcome.isRejected(DatabaseError.NO_SUCH_TABLE)) {
            return new Outcome.Done<>(Receipt.NONE, Optional.empty());
        }
        return outcome.isDone() ? outcome : notExecuted(outcome);
    }

    Optional<Row> read(Key key) {
        return read(key, Deadline.forRequest()).orThrow();
    }

    /**
     * Converts an unknown outcome into a failure that reports the request as not executed. The two are equivalent for a
     * request that does not change the object.
     */
    static <T> Outcome<T> notExecuted(Outcome<?> failure) {
        if (failure instanceof Outcome.Unknown<?> unknown) {
            return new Outcome.NotExecuted<>(Outcome.Reason.BLOCKED, unknown.detail());
        }
        return failure.asFailure();
    }

    /** Reads a row from this node's local replica. */
    Optional<Row> get(Key key, Deadline deadline) {
        return session.readLocally(() -> database().get(name, key), deadline);
    }

    /**
     * Reads this node's replica lazily, in key order. It keeps no snapshot open, so later rows may be newer than
     * earlier ones.
     */
    Stream<Row> scan(KeyRange range, Deadline deadline) {
        return StreamSupport.stream(
                Spliterators.spliteratorUnknownSize(rows(range, () -> deadline), Spliterator.ORDERED), false);
    }

    /** Like {@link #scan}, but obtains a new deadline for each page of rows. */
    Iterator<Row> rows(KeyRange range, Supplier<Deadline> deadlines) {
        return new Iterator<>() {
            private Iterator<Row> page = Collections.emptyIterator();
            private Optional<Key> from = Optional.of(range.from());

            @Override
            public boolean hasNext() {
                if (!page.hasNext() && from.isPresent()) {
                    KeyRange rest = new KeyRange(from.get(), range.to());
                    List<Row> rows = session.readLocally(() -> page(rest, PAGE_ROWS), deadlines.get());
                    from = rows.size() < PAGE_ROWS
                            ? Optional.empty()
                            : Optional.of(rows.get(PAGE_ROWS - 1).key().next()).filter(range::contains);
                    page = rows.iterator();
                }
                return page.hasNext();
            }

            @Override
            public Row next() {
                if (!hasNext()) {
                    throw new NoSuchElementException();
                }
                return page.next();
            }
        };
    }

    /** Reads the first row of a range in this node's replica. */
    Optional<Row> first(KeyRange range, Deadline deadline) {
        return session.readLocally(() -> page(range, 1), deadline).stream().findFirst();
    }

    private List<Row> page(KeyRange range, int limit) {
        try (DatabaseSnapshot snapshot = database().snapshot()) {
            return snapshot.scan(name, range, limit);
        } catch (RejectedException e) {
            if (e.errorCode() != DatabaseError.NO_SUCH_TABLE) {
                throw e;
            }
            return List.of();
        }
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
