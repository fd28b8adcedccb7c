package org.consort.database.machine;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BiConsumer;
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
import org.consort.spi.Blocking;
import org.consort.spi.model.StateMachineContext;

/**
 * Runs transactions whose bodies read before they decide what to write. All writes of a transaction become one log
 * entry at the end.
 */
final class InteractiveTransactions {

    /**
     * The length of a transaction's first turn, during which it may keep other transactions waiting. If a turn expires
     * too early, the next turn is twice as long.
     */
    private static final Duration FIRST_TURN = Duration.ofSeconds(1);

    /**
     * The maximum length of a turn, and also of the wait for a turn. It is generous because a long queue takes time,
     * and a transaction that times out of the queue conflicts again.
     */
    private static final Duration MAX_TURN = Duration.ofSeconds(64);

    private final DatabaseApi api;
    private final LocalRegistry registry;
    private final int attempts;
    private final OpenTransactions open = new OpenTransactions();

    InteractiveTransactions(DatabaseApi api, LocalRegistry registry, int attempts) {
        this.api = api;
        this.registry = registry;
        this.attempts = attempts;
    }

    /**
     * Runs an optimistic transaction. The commit checks that the rows that the body read have not changed, and the body
     * runs again if they have.
     */
    <T> CompletableFuture<Outcome<T>> transact(TransactionContext.Body<T> body) {
        return withCallerFuture(
                false, end -> attempt(Optional.empty(), attempts, new Attempt<>(body, end, end)), () -> {});
    }

    /**
     * Starts the work of a transaction and returns the caller's future. Bodies run on worker threads, but the returned
     * future completes on the callback thread.
     *
     * @param onAbandoned runs if other code completes the returned future with an unknown outcome, as the host does
     *     when the caller's bundle has stopped
     */
    private <T> CompletableFuture<Outcome<T>> withCallerFuture(
            boolean takesLocks, Consumer<CompletableFuture<Outcome<T>>> work, Runnable onAbandoned) {
        Optional<DatabaseStateMachine> at = registry.serving();
        if (at.isEmpty()) {
            return api.notYet();
        }
        CompletableFuture<Outcome<T>> end = at.get().context().future();
        if (!open.admit(at.get().context(), takesLocks, end)) {
            end.complete(new Outcome.NotExecuted<>(
                    Outcome.Reason.BUSY,
                    "this node has too many open transactions" + (takesLocks ? " with locks" : "")));
            return end;
        }
        try {
            work.accept(end);
        } catch (RuntimeException | Error e) {
            end.complete(cancelled());
            throw e;
        }
        if (end.isDone() && Blocking.join(end) instanceof Outcome.NotExecuted) {
            // Return a refusal at once, so that the caller can wait for room.
            return end;
        }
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
     * A transaction's right to run next among the transactions that touch the same rows. Other optimistic transactions
     * queue behind the turn, but plain writes do not.
     *
     * @param isOver whether the turn has ended, because a commit released it or found that it had expired
     */
    private record Turn(LockHandle grant, Duration lease, AtomicBoolean isOver) {}

    /**
     * Runs the body once, and retries after a conflict. Before a retry, the transaction waits for its turn, so that
     * transactions do not conflict with each other repeatedly.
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
            run(done.value(), recorder, of, (result, committed) -> {
                if (commit.isEmpty()) {
                    committed.run();
                    of.end().complete(new Outcome.Done<>(read, result));
                    return;
                }
                Consumer<Outcome<CommitResult>> then = reply -> {
                    committed.run();
                    if (left > 1 && !of.end().isDone() && reply.isRejected(DatabaseError.CONFLICT)) {
                        retry(turn, recorder, left - 1, of);
                    } else {
                        of.end().complete(reply.map(unused -> result));
                    }
                };
                if (turn.isPresent()) {
                    commit(commit, recorder, turn.get(), then);
                } else {
                    recorder.forgetValues();
                    // Yield to the transactions that hold or await a turn. Otherwise a fast transaction would never
                    // conflict, never queue, and would starve slower transactions.
                    submit(left > 1 ? RequestCodec.YIELDING_TRANSACTION : RequestCodec.TRANSACTION, commit, then);
                }
            });
        });
    }

    /**
     * Commits a transaction that has a turn. If the turn has expired, the commit is submitted again without it, which
     * is safe because correctness depends only on the commit's conditions.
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
            // Release the turn and queue again. This transaction may keep conflicting with plain writes, and must not
            // hold up the waiting transactions.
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

    /**
     * Runs a pessimistic transaction. No other caller can write the locked rows until the transaction's log entry has
     * applied its writes and released the locks.
     */
    <T> CompletableFuture<Outcome<T>> transact(LockRequest locks, TransactionContext.Body<T> body) {
        CompletableFuture<Void> abandoned = new CompletableFuture<>();
        return withCallerFuture(true, end -> lock(locks, body, end, abandoned), () -> abandoned.complete(null));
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
            // Release the lock if the caller is gone, because the body may never return. This is safe: if the body does
            // return, it cannot commit without the lock.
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
     * A transaction's body, and the future that completes with the transaction's outcome.
     *
     * @param caller a future that completes early if the caller has stopped waiting
     */
    private record Attempt<T>(
            TransactionContext.Body<T> body, CompletableFuture<Outcome<T>> end, CompletableFuture<?> caller) {

        /** Ends the attempt and returns true if the caller has stopped waiting. */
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
        run(begun, recorder, new Attempt<>(of.body(), end, of.caller()), (result, committed) -> {
            end.thenRun(committed);
            if (commit.isEmpty()) {
                Outcome.of(api.unlock(grant)).thenAccept(reply -> end.complete(reply.map(unlocked -> result)));
            } else {
                recorder.forgetValues();
                submit(RequestCodec.TRANSACTION, commit, reply -> end.complete(reply.map(unused -> result)));
            }
        });
    }

    /**
     * Releases a lock that was acquired for a transaction. The caller never receives the lock handle, so no other code
     * can release the lock.
     */
    private void unlock(LockHandle grant) {
        registry.orphans().release(RequestCodec.unlock(grant));
    }

    /**
     * The context in which a body runs.
     *
     * @param machine the state machine whose worker threads run the body
     */
    private record Begun(DatabaseStateMachine machine, SnapshotReads.Pinned reading) {}

    private CompletableFuture<Outcome<Begun>> begin() {
        return api.linearizable(
                machine -> new Begun(machine, SnapshotReads.now(machine.state().store())));
    }

    /** Runs a body, and passes on its result, with a task that must run when the commit has an outcome. */
    private <T> void run(Begun begun, TransactionRecorder recorder, Attempt<T> of, BiConsumer<T, Runnable> then) {
        StateMachineContext context = begun.machine().context();
        open.run(context, () -> {
            T result;
            try (SnapshotReads.Pinned reading = begun.reading()) {
                if (of.endIfCancelled()) {
                    return;
                }
                result = of.body().run(recorder);
            } catch (Throwable e) {
                of.end().complete(failure(e));
                return;
            }
            open.commit(context, recorder.writtenBytes(), committed -> {
                if (complete(recorder, of) && !of.endIfCancelled()) {
                    then.accept(result, committed);
                } else {
                    committed.run();
                }
            });
        });
    }

    private static <T> boolean complete(TransactionRecorder recorder, Attempt<T> of) {
        try {
            recorder.complete();
            return true;
        } catch (Throwable e) {
            of.end().complete(failure(e));
            return false;
        }
    }

    /**
     * Converts an exception from the body into an outcome. A read from a missing table throws in the body, and keeps
     * the error code {@code NO_SUCH_TABLE} so that it matches a write to a missing table, which fails at the commit.
     * Likewise, a body that writes too much keeps {@code LIMIT}.
     */
    private static <T> Outcome<T> failure(Throwable thrown) {
        return thrown instanceof RejectedException rejected
                        && (rejected.errorCode() == DatabaseError.NO_SUCH_TABLE
                                || rejected.errorCode() == DatabaseError.LIMIT)
                ? rejected.outcome()
                : new Outcome.Rejected<>(
                        DatabaseError.BODY_FAILED, "the body of the transaction threw " + thrown, Optional.of(thrown));
    }

    private void submit(int kind, Transaction.Builder commit, Consumer<Outcome<CommitResult>> then) {
        CompletableFuture<Outcome<CommitResult>> outcome;
        try {
            outcome = api.commit(kind, commit.build());
        } catch (IllegalArgumentException e) {
            then.accept(new Outcome.Rejected<>(DatabaseError.LIMIT, String.valueOf(e.getMessage()), Optional.of(e)));
            return;
        } catch (OutOfMemoryError e) {
            // Without an outcome, the commit would keep its room for ever, and later transactions would wait for it.
            then.accept(new Outcome.Unknown<>("the heap was full while the transaction was being submitted"));
            return;
        }
        outcome.thenAccept(then);
    }
}
