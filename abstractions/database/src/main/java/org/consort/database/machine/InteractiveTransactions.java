package org.consort.database.machine;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.RejectedException;
import org.consort.database.CommitResult;
import org.consort.database.DatabaseError;
import org.consort.database.LockHandle;
import org.consort.database.LockRequest;
import org.consort.database.Transaction;
import org.consort.database.TransactionContext;

/**
 * Runs transactions whose bodies read before they decide what to write. All writes of a transaction become one log
 * entry at the end.
 */
final class InteractiveTransactions {

    /** How long a transaction may keep others waiting. If that was too short, its next turn is twice as long. */
    private static final Duration FIRST_TURN = Duration.ofSeconds(1);

    /**
     * Limits both a turn and the wait for it. A long queue takes a while, and transactions that leave it conflict
     * again.
     */
    private static final Duration MAX_TURN = Duration.ofSeconds(64);

    private final DatabaseApi api;
    private final LocalRegistry registry;
    private final int attempts;

    InteractiveTransactions(DatabaseApi api, LocalRegistry registry, int attempts) {
        this.api = api;
        this.registry = registry;
        this.attempts = attempts;
    }

    /** Optimistic: checks at the commit that what was read has not changed, and starts again if it has. */
    <T> CompletableFuture<Outcome<T>> transact(TransactionContext.Body<T> body) {
        return withCallerFuture(end -> attempt(Optional.empty(), attempts, new Attempt<>(body, end, end)), () -> {});
    }

    /**
     * Bodies run on worker threads; the reply completes on the callback thread.
     *
     * @param onAbandoned runs if the reply is completed from outside as unknown, as the host does when the caller's
     *     bundle has ended
     */
    private <T> CompletableFuture<Outcome<T>> withCallerFuture(
            Consumer<CompletableFuture<Outcome<T>>> work, Runnable onAbandoned) {
        Optional<DatabaseStateMachine> at = registry.serving();
        if (at.isEmpty()) {
            return api.notYet();
        }
        CompletableFuture<Outcome<T>> end = at.get().context().future();
        work.accept(end);
        CompletableFuture<Outcome<T>> result =
                end.whenCompleteAsync((reply, never) -> {}, at.get().context()::complete);
        result.whenComplete((reply, gaveUp) -> {
            if (end.complete(cancelled()) && reply instanceof Outcome.Unknown) {
                onAbandoned.run();
            }
        });
        return result;
    }

    private static <T> Outcome<T> cancelled() {
        return new Outcome.Rejected<>(DatabaseError.BODY_FAILED, "the caller is no longer waiting for the transaction");
    }

    /** Requests a lock, and withdraws the request if the transaction ends before it is granted. */
    private CompletableFuture<Outcome<LockHandle>> request(
            LockRequest locks, LockHold.Purpose purpose, CompletableFuture<?> end) {
        CompletableFuture<Outcome<LockHandle>> granted = api.lock(locks, purpose);
        end.thenRun(() -> granted.cancel(false));
        return granted;
    }

    /**
     * The right of a transaction to be the next one of those that touch the same rows. Other optimistic transactions
     * queue behind it; plain writes do not.
     *
     * @param isOver whether a commit has given it up, or bootstrap it expired
     */
    private record Turn(LockHandle grant, Duration lease, AtomicBoolean isOver) {}

    /**
     * Runs the body once, and again after a conflict. Before the second time, the transaction waits for its turn. So
     * transactions do not disturb each other repeatedly.
     */
    private <T> void attempt(Optional<Turn> turn, int left, Attempt<T> of) {
        Transaction.Builder commit = Transaction.builder();
        turn.ifPresent(own -> commit.withLockThenUnlock(own.grant()));
        begin().thenAccept(begun -> {
            if (!(begun instanceof Outcome.Done<Begun> done)) {
                of.end().complete(begun.asFailure());
                return;
            }
            Receipt read = done.receipt();
            TransactionRecorder recorder = new TransactionRecorder(done.value().reading(), commit, Optional.empty());
            run(done.value(), recorder, of, result -> {
                if (commit.isEmpty()) {
                    of.end().complete(new Outcome.Done<>(read, result));
                    return;
                }
                Consumer<Outcome<CommitResult>> then = reply -> {
                    if (left > 1 && !of.end().isDone() && reply.isRejected(DatabaseError.CONFLICT)) {
                        retry(turn, recorder, left - 1, of);
                    } else {
                        of.end().complete(reply.map(committed -> result));
                    }
                };
                if (turn.isPresent()) {
                    commit(commit, recorder, turn.get(), then);
                } else {
                    // Otherwise a fast transaction would never conflict, never queue, and starve the slow ones.
                    submit(left > 1 ? RequestCodec.YIELDING_TRANSACTION : RequestCodec.TRANSACTION, commit, then);
                }
            });
        });
    }

    /**
     * The conditions of a commit make it safe, not its turn. So if the turn has expired, the commit is submitted again
     * without it.
     */
    private void commit(
            Transaction.Builder commit, TransactionRecorder recorder, Turn turn, Consumer<Outcome<CommitResult>> then) {
        submit(RequestCodec.TRANSACTION, commit, reply -> {
            boolean expired = reply.isRejected(DatabaseError.STALE_TOKEN);
            turn.isOver().set(expired || reply.isDone());
            if (expired) {
                Transaction.Builder withoutTurn = Transaction.builder();
                recorder.addTo(withoutTurn);
                submit(RequestCodec.TRANSACTION, withoutTurn, then);
            } else {
                then.accept(reply);
            }
        });
    }

    private <T> void retry(Optional<Turn> turn, TransactionRecorder recorder, int left, Attempt<T> of) {
        registry.counters().retries.increment();
        Duration lease = turn.map(Turn::lease).orElse(FIRST_TURN);
        if (turn.isPresent() && turn.get().isOver().getAndSet(true)) {
            lease = lease.multipliedBy(2);
        } else {
            // It may lose to plain writes repeatedly. Those that wait go first.
            turn.ifPresent(own -> unlock(own.grant()));
        }
        awaitTurn(recorder.touched(), lease.compareTo(MAX_TURN) < 0 ? lease : MAX_TURN, left, of);
    }

    private <T> void awaitTurn(List<LockRequest.Scope> scopes, Duration lease, int left, Attempt<T> of) {
        LockRequest request = new LockRequest(scopes, Optional.of(lease), Optional.of(MAX_TURN), Optional.empty());
        request(request, LockHold.Purpose.TURN, of.end()).thenAccept(locked -> {
            Optional<Turn> turn = Optional.empty();
            if (locked instanceof Outcome.Done<LockHandle> done) {
                Turn own = new Turn(done.value(), lease, new AtomicBoolean());
                turn = Optional.of(own);
                of.end().thenAccept(reply -> {
                    if (!own.isOver().get()) {
                        unlock(own.grant());
                    }
                });
            }
            attempt(turn, left, of);
        });
    }

    /** Pessimistic: nobody else writes what it has locked, until its entry writes and unlocks. */
    <T> CompletableFuture<Outcome<T>> transact(LockRequest locks, TransactionContext.Body<T> body) {
        CompletableFuture<Void> abandoned = new CompletableFuture<>();
        return withCallerFuture(end -> lock(locks, body, end, abandoned), () -> abandoned.complete(null));
    }

    private <T> void lock(
            LockRequest locks,
            TransactionContext.Body<T> body,
            CompletableFuture<Outcome<T>> end,
            CompletableFuture<Void> abandoned) {
        request(locks, LockHold.Purpose.BODY, end).thenAccept(locked -> {
            if (!(locked instanceof Outcome.Done<LockHandle> done)) {
                end.complete(locked.asFailure());
                return;
            }
            LockHandle grant = done.value();
            // The body may never return. If it does, it can't commit without the lock.
            abandoned.thenRun(() -> unlock(grant));
            begin().thenAccept(begun -> {
                if (begun instanceof Outcome.Done<Begun> at) {
                    under(grant, locks, at.value(), new Attempt<>(body, end, end));
                } else {
                    unlock(grant);
                    end.complete(begun.asFailure());
                }
            });
        });
    }

    /**
     * A body, and the future that completes with its reply.
     *
     * @param caller is done early if the caller has given up
     */
    private record Attempt<T>(
            TransactionContext.Body<T> body, CompletableFuture<Outcome<T>> end, CompletableFuture<?> caller) {

        /** Ends the attempt if the caller has given up, and returns true then. */
        boolean endIfCancelled() {
            boolean gaveUp = caller.isDone();
            if (gaveUp) {
                end.complete(cancelled());
            }
            return gaveUp;
        }
    }

    private <T> void under(LockHandle grant, LockRequest locks, Begun begun, Attempt<T> of) {
        Transaction.Builder commit = Transaction.builder().withLockThenUnlock(grant);
        TransactionRecorder recorder = new TransactionRecorder(begun.reading(), commit, Optional.of(locks.scopes()));
        CompletableFuture<Outcome<T>> end = new CompletableFuture<>();
        end.thenAccept(reply -> {
            if (!reply.isDone()) {
                unlock(grant);
            }
            of.end().complete(reply);
        });
        run(begun, recorder, new Attempt<>(of.body(), end, of.caller()), result -> {
            if (commit.isEmpty()) {
                Outcome.of(api.unlock(grant)).thenAccept(reply -> end.complete(reply.map(unlocked -> result)));
            } else {
                submit(RequestCodec.TRANSACTION, commit, reply -> end.complete(reply.map(committed -> result)));
            }
        });
    }

    /** Releases the lock. The caller never got the grant, so nobody else can release it. */
    private void unlock(LockHandle grant) {
        registry.orphans().release(RequestCodec.unlock(grant));
    }

    /**
     * The context in which a body runs.
     *
     * @param machine whose worker threads run it
     */
    private record Begun(DatabaseStateMachine machine, SnapshotReads.Pinned reading) {}

    private CompletableFuture<Outcome<Begun>> begin() {
        return api.linearizable(
                machine -> new Begun(machine, SnapshotReads.now(machine.state().store())));
    }

    private static <T> void run(Begun begun, TransactionRecorder recorder, Attempt<T> of, Consumer<T> then) {
        begun.machine().context().work(() -> {
            T result;
            try (SnapshotReads.Pinned reading = begun.reading()) {
                if (of.endIfCancelled()) {
                    return;
                }
                result = of.body().run(recorder);
                recorder.complete();
            } catch (Throwable e) {
                of.end().complete(failure(e));
                return;
            }
            if (!of.endIfCancelled()) {
                then.accept(result);
            }
        });
    }

    /**
     * A read from a missing table throws in the body. It gets the same error code as a write, which fails at the
     * commit.
     */
    private static <T> Outcome<T> failure(Throwable thrown) {
        return thrown instanceof RejectedException rejected && rejected.errorCode() == DatabaseError.NO_SUCH_TABLE
                ? rejected.outcome()
                : new Outcome.Rejected<>(
                        DatabaseError.BODY_FAILED, "the body of the transaction threw " + thrown, Optional.of(thrown));
    }

    private void submit(int kind, Transaction.Builder commit, Consumer<Outcome<CommitResult>> then) {
        Transaction transaction;
        try {
            transaction = commit.build();
        } catch (IllegalArgumentException e) {
            then.accept(new Outcome.Rejected<>(DatabaseError.LIMIT, String.valueOf(e.getMessage()), Optional.of(e)));
            return;
        }
        api.submit(kind, transaction).thenAccept(then);
    }
}
