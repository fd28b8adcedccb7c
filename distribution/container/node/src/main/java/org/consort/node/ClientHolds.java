package org.consort.node;

import java.lang.ref.WeakReference;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.consort.Group;
import org.consort.MemberId;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.Registration;
import org.consort.collectives.Communicator;
import org.consort.database.CommitResult;
import org.consort.database.Database;
import org.consort.database.DatabaseSnapshot;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.LockHandle;
import org.consort.database.Transaction;
import org.consort.database.TransactionStep;
import org.consort.host.base.runtime.Environment;
import org.consort.internal.PlainTextLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The resources to release when a {@link GroupClient} ends. A resource that is added after the end is released
 * immediately. Thread-safe.
 */
final class ClientHolds {

    private static final Logger LOG = PlainTextLogger.of(ClientHolds.class);
    private static final long RETRY_NANOS = 100_000_000L;

    private final Group group;
    private final Environment environment;
    private final Map<Object, Runnable> releases = new ConcurrentHashMap<>();

    /**
     * The resources whose end is not reported: queue claims, snapshots and communicators. Each has a test of whether it
     * is still held, and all are polled whenever their number has doubled.
     */
    private final Map<Registration, BooleanSupplier> unwatched = new ConcurrentHashMap<>();

    private volatile int nextCheckSize;
    private volatile boolean hasEnded;

    ClientHolds(Group group, Environment environment) {
        this.group = group;
        this.environment = environment;
    }

    boolean hasEnded() {
        return hasEnded;
    }

    /** Runs an action when the client ends, unless the returned registration is closed first. */
    Registration atEnd(Runnable release) {
        Object key = new Object();
        // Add the action before checking the flag. Then either this call sees that the client has ended, or end() sees
        // the action.
        releases.put(key, release);
        if (hasEnded) {
            release(key);
        }
        return () -> releases.remove(key);
    }

    /** Sends a request when the client ends; see {@link org.consort.internal.ClientScope#sendAtEnd}. */
    Registration sendAtEnd(Function<Group, CompletableFuture<?>> request) {
        MemberId holder = group.self();
        return atEnd(() -> sendUntilAnswered(holder, () -> request.apply(group)));
    }

    void end() {
        hasEnded = true;
        releases.keySet().forEach(this::release);
    }

    private void release(Object key) {
        try {
            Optional.ofNullable(releases.remove(key)).ifPresent(Runnable::run);
        } catch (RuntimeException e) {
            LOG.error("CONSORT-H721 a registration of a stopped bundle can't be closed", e);
        }
    }

    /**
     * Tracks the result of a call to a model if it is a resource that must be released: a lock, a queue claim, a
     * snapshot or a communicator.
     */
    void received(Object model, Object[] arguments, @Nullable Object result) {
        if (result instanceof LockHandle lock && model instanceof Database database) {
            locked(database, lock);
        } else if (result instanceof CommitResult commit
                && model instanceof Database database
                && arguments[0] instanceof Transaction transaction) {
            findClaims(database, transaction.steps(), commit);
        } else if (result instanceof DatabaseSnapshot snapshot) {
            opened(snapshot, DatabaseSnapshot::close);
        } else if (result instanceof Communicator communicator) {
            opened(communicator, Communicator::close);
        }
    }

    private void locked(Database database, LockHandle lock) {
        Registration held = sendAtEnd(node -> database.unlock(lock));
        CompletableFuture<Void> released = new CompletableFuture<>();
        Registration watch = database.onRelease(lock, () -> released.complete(null));
        released.thenRun(held::close).thenRun(watch::close);
    }

    /** Whether a call with these arguments may claim an item of a queue. */
    static boolean mayClaim(Object[] arguments) {
        return arguments.length == 1 && arguments[0] instanceof Transaction given && hasClaim(given.steps());
    }

    private static boolean hasClaim(List<TransactionStep> steps) {
        for (TransactionStep step : steps) {
            if (step instanceof TransactionStep.Claim
                    || (step instanceof TransactionStep.Branch branch
                            && (hasClaim(branch.then()) || hasClaim(branch.otherwise())))) {
                return true;
            }
        }
        return false;
    }

    private void findClaims(Database database, List<TransactionStep> steps, CommitResult commit) {
        for (TransactionStep step : steps) {
            if (step instanceof TransactionStep.Branch branch) {
                findClaims(database, branch.then(), commit);
                findClaims(database, branch.otherwise(), commit);
            } else if (step instanceof TransactionStep.Claim claim) {
                commit.rows().stream()
                        .flatMap(Optional::stream)
                        .filter(row -> row.revision() == commit.revision()
                                && KeyRange.prefix(claim.prefix()).contains(row.key()))
                        .forEach(row -> claimed(database, claim.table(), row.key(), row.revision()));
            }
        }
    }

    private void claimed(Database database, String table, Key key, long revision) {
        Registration held = sendAtEnd(node -> database.submit(Transaction.builder()
                .ifRevision(table, key, revision)
                .requeue(table, key)
                .build()));
        forgetUnless(held, () -> {
            try {
                return database.get(table, key)
                        .filter(row -> row.revision() == revision)
                        .isPresent();
            } catch (NotExecutedException e) {
                // This node currently has no replica, so treat the claim as held until the next check.
                return true;
            }
        });
    }

    private <T> void opened(T resource, Consumer<T> close) {
        WeakReference<T> reference = new WeakReference<>(resource);
        forgetUnless(atEnd(() -> Optional.ofNullable(reference.get()).ifPresent(close)), () -> reference.get() != null);
    }

    private void forgetUnless(Registration held, BooleanSupplier isHeld) {
        unwatched.put(held, isHeld);
        if (unwatched.size() > nextCheckSize) {
            unwatched.forEach((each, stillHeld) -> {
                if (!stillHeld.getAsBoolean()) {
                    each.close();
                    unwatched.remove(each);
                }
            });
            nextCheckSize = 2 * unwatched.size();
        }
    }

    /**
     * Sends a release request, and retries it until the group answers, because the group never releases the resources
     * of a live member by itself. Stops if the holder's incarnation has ended, since the group then releases them.
     */
    private void sendUntilAnswered(MemberId holder, Supplier<CompletableFuture<?>> request) {
        if (group.state() == Group.State.LEFT || !group.self().equals(holder)) {
            return;
        }
        Outcome.of(request.get()).thenAccept(outcome -> {
            if (outcome instanceof Outcome.Unknown
                    || outcome instanceof Outcome.NotExecuted<?> failure
                            && failure.reason().isRetryable()) {
                environment.after(RETRY_NANOS, () -> sendUntilAnswered(holder, request));
            }
        });
    }
}
