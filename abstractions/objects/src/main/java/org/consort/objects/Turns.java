package org.consort.objects;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Function;
import java.util.function.Supplier;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.database.CommitResult;
import org.consort.database.DatabaseError;
import org.consort.database.Key;
import org.consort.database.LockHandle;
import org.consort.database.LockRequest;
import org.consort.database.Row;
import org.consort.database.Transaction;
import org.consort.database.TransactionStep;
import org.consort.spi.Blocking;

/**
 * Writes a row fairly. An update is optimistic at first. After a conflict it waits for a
 * {@linkplain org.consort.database.ExtendedDatabase#acquireTurn turn}, and other writers of the row then wait behind
 * it. Turns only provide fairness. Correctness depends solely on the conditions of each transaction.
 */
record Turns(Table table, Key key) {

    private static final Duration MIN_TURN = Duration.ofSeconds(1);
    private static final Duration MAX_TURN = Duration.ofSeconds(64);
    /**
     * The maximum number of attempts. While a writer has the turn, only writers that do not take turns can cause a
     * conflict.
     */
    private static final int ATTEMPTS = 64;

    private static final long FULL_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    /**
     * True while the current thread holds a turn. An update function may write other rows, but must not wait for their
     * turns, because their holders may be waiting for this thread's turn.
     */
    private static final ThreadLocal<Boolean> HAS_TURN = ThreadLocal.withInitial(() -> false);

    /** The rows whose update functions the current thread is running. */
    private static final ThreadLocal<List<Turns>> UPDATING = ThreadLocal.withInitial(ArrayList::new);

    /** Returns true if the calling thread is running an update function. */
    static boolean isUpdating() {
        return !UPDATING.get().isEmpty();
    }

    /** Throws if the calling thread is running an update function of this row, which a write would make run forever. */
    void refuseRecursion() {
        for (Turns outer : UPDATING.get()) {
            if (outer.key.equals(key) && outer.table.isSame(table)) {
                throw new IllegalStateException(
                        "the function of compute or merge has written its own key: return the new value instead");
            }
        }
    }

    /** Calls an update function of this row, which {@linkplain #refuseRecursion must not write} the row itself. */
    <T> T callUpdateFunction(Supplier<T> function) {
        List<Turns> updating = UPDATING.get();
        updating.add(this);
        try {
            return function.get();
        } finally {
            updating.remove(updating.size() - 1);
        }
    }

    /** Returns true if the calling thread has a turn. */
    static boolean isHeld() {
        return HAS_TURN.get();
    }

    /**
     * Submits steps that do not depend on an earlier read. Such writes do not conflict with each other, so they share a
     * turn.
     */
    Outcome<CommitResult> write(List<TransactionStep> steps) {
        Outcome<CommitResult> outcome = tryWrite(steps);
        return outcome.isRejected(DatabaseError.LOCKED)
                ? inTurn(LockRequest.shared(table.name(), key).lease(MIN_TURN), () -> steps)
                : outcome;
    }

    /** Like {@link #write}, but is rejected with {@link DatabaseError#LOCKED} if it would have to wait. */
    Outcome<CommitResult> tryWrite(List<TransactionStep> steps) {
        List<TransactionStep> yielding = new ArrayList<>(steps);
        yielding.add(new TransactionStep.IfNoTurn(table.name(), key));
        return submitWithoutTurn(yielding);
    }

    /**
     * Reads the row, and submits the steps that a function returns for it. The function runs on the calling thread, and
     * runs again after each conflict.
     */
    void update(Function<Optional<Row>, Transaction.Builder> function) {
        Threads.checkMayWait();
        AtomicLong functionNanos = new AtomicLong();
        Supplier<Transaction.Builder> attempt = () -> {
            Optional<Row> old = table.get(key, Deadline.forRequest());
            long startNanos = System.nanoTime();
            try {
                return callUpdateFunction(() -> function.apply(old));
            } finally {
                functionNanos.set(System.nanoTime() - startNanos);
            }
        };
        Outcome<CommitResult> outcome = table.submit(first(attempt).ifNoTurn(table.name(), key), Deadline.forRequest());
        boolean mustQueue = outcome.isRejected(DatabaseError.LOCKED) || outcome.isRejected(DatabaseError.CONFLICT);
        for (int i = 1; mustQueue && i < ATTEMPTS; i++) {
            Duration lease = Collections.min(List.of(MIN_TURN.plusNanos(2 * functionNanos.get()), MAX_TURN));
            outcome = inTurn(
                    LockRequest.exclusive(table.name(), key).lease(lease),
                    () -> attempt.get().build().steps());
            mustQueue = outcome.isRejected(DatabaseError.CONFLICT);
        }
        outcome.orThrow();
    }

    /**
     * Makes the first attempt, which reads a row that may be stale. The commit detects that, but an exception prevents
     * the commit. So an exception counts only if the row was current.
     */
    private Transaction.Builder first(Supplier<Transaction.Builder> attempt) {
        Optional<Long> revision = table.get(key, Deadline.forRequest()).map(Row::revision);
        try {
            return attempt.get();
        } catch (RuntimeException e) {
            if (revision.equals(table.read(key, Deadline.forRequest()).orThrow().map(Row::revision))) {
                throw e;
            }
            return attempt.get();
        }
    }

    private Outcome<CommitResult> inTurn(LockRequest request, Supplier<List<TransactionStep>> prepare) {
        if (HAS_TURN.get()) {
            return submitWithoutTurn(prepare.get());
        }
        LockHandle turn = await(request);
        HAS_TURN.set(true);
        boolean isReleased = false;
        try {
            List<TransactionStep> steps = prepare.get();
            Outcome<CommitResult> outcome =
                    table.submit(new Transaction(steps, Optional.of(turn), true), Deadline.forRequest());
            isReleased = outcome.isDone();
            // If the turn has expired, submit the steps again without it.
            return outcome.isRejected(DatabaseError.STALE_TOKEN) ? submitWithoutTurn(steps) : outcome;
        } finally {
            HAS_TURN.remove();
            if (!isReleased) {
                table.session().sendUntilAnswered(() -> table.database().unlock(turn));
            }
        }
    }

    private Outcome<CommitResult> submitWithoutTurn(List<TransactionStep> steps) {
        return table.submit(new Transaction(steps, Optional.empty(), false), Deadline.forRequest());
    }

    /**
     * Acquires a turn. Waits indefinitely for other writers, but fails if the group is unavailable when the request
     * times out.
     */
    private LockHandle await(LockRequest request) {
        Deadline deadline = Deadline.forRequest();
        int refusals = 0;
        while (true) {
            Outcome<LockHandle> outcome = table.send(() -> table.database().acquireTurn(request), deadline);
            if (outcome.isRejected(DatabaseError.LIMIT) && ++refusals < ATTEMPTS) {
                // The database's limit on waiting lock requests is reached, so pause and retry.
                Blocking.awaitUninterruptibly(new CompletableFuture<>(), FULL_PAUSE_NANOS);
                deadline = Deadline.forRequest();
            } else if (table.session().succeeded(outcome)) {
                return outcome.orThrow();
            } else if (deadline.isOver()) {
                if (table.session().group().state() != Group.State.ACTIVE) {
                    throw Table.notExecuted(outcome).asFailure().exception();
                }
                deadline = Deadline.uninterruptible(2 * deadline.limitNanos());
            }
        }
    }
}
