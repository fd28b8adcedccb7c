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
 * it. Turns only order the writers: the conditions of a transaction make it safe.
 */
record Turns(Table table, Key key) {

    private static final Duration MIN_TURN = Duration.ofSeconds(1);
    private static final Duration MAX_TURN = Duration.ofSeconds(64);
    /** During a turn, only writers that take none cause conflicts. */
    private static final int ATTEMPTS = 64;

    private static final long FULL_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(1);
    /**
     * A function may write other rows. It must not wait for their turns, because their holders may be waiting for its
     * own.
     */
    private static final ThreadLocal<Boolean> HAS_TURN = ThreadLocal.withInitial(() -> false);

    /** Submits steps that need no earlier read. Such writes don't disturb each other, so they share a turn. */
    Outcome<CommitResult> write(List<TransactionStep> steps) {
        List<TransactionStep> yielding = new ArrayList<>(steps);
        yielding.add(new TransactionStep.IfNoTurn(table.name(), key));
        Outcome<CommitResult> outcome = submitWithoutTurn(yielding);
        return outcome.isRejected(DatabaseError.LOCKED)
                ? inTurn(LockRequest.shared(table.name(), key).lease(MIN_TURN), () -> steps)
                : outcome;
    }

    /**
     * Reads the row, and submits the steps that a function returns for it. Calls the function on this thread, again
     * after each conflict.
     */
    void update(Function<Optional<Row>, Transaction.Builder> function) {
        AtomicLong functionNanos = new AtomicLong();
        Supplier<Transaction.Builder> attempt = () -> {
            Optional<Row> old = table.get(key, Deadline.forRequest());
            long startNanos = System.nanoTime();
            Transaction.Builder steps = function.apply(old);
            functionNanos.set(System.nanoTime() - startNanos);
            return steps;
        };
        Outcome<CommitResult> outcome = table.submit(attempt.get().ifNoTurn(table.name(), key), Deadline.forRequest());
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
            // The turn may have expired.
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

    /** Waits for other writers for as long as it takes, but not for a group that is unavailable. */
    private LockHandle await(LockRequest request) {
        Deadline deadline = Deadline.forRequest();
        int refusals = 0;
        while (true) {
            Outcome<LockHandle> outcome = table.send(() -> table.database().acquireTurn(request), deadline);
            if (outcome.isRejected(DatabaseError.LIMIT) && ++refusals < ATTEMPTS) {
                // So many wait that the queue is full.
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
