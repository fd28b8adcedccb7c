package org.consort.objects;

import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.consort.ConsortException;
import org.consort.Registration;
import org.consort.database.Comparison;
import org.consort.database.Database;
import org.consort.database.DatabaseError;
import org.consort.database.Key;
import org.consort.database.Transaction;
import org.consort.internal.ClientScope;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.CallbackFuture;
import org.slf4j.Logger;

/**
 * Sends the requests of one {@link EphemeralEntry}. Each request is idempotent, and is chosen and queued under the lock
 * of {@link EphemeralEntries}. {@link AsyncWrites} keeps that order, so the last request for a key is the wanted one.
 */
final class EphemeralRow {

    private static final Logger LOG = PlainTextLogger.of(EphemeralRow.class);
    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    private static final long MAX_PAUSE_NANOS = TimeUnit.SECONDS.toNanos(2);

    final Table table;
    final CompletableFuture<Void> written = new CallbackFuture<>();
    final CompletableFuture<Void> removed = new CallbackFuture<>();

    private final EphemeralEntries entries;
    private final Key key;
    private final Transaction.Builder put;
    private final int valueBytes;
    private final Runnable check;
    private Registration removalAtStop = () -> {};
    private Goal goal = Goal.WRITTEN;
    private boolean hasWarned;

    /** Whether the row may have been removed after the last request. */
    private boolean mayBeMissing;

    /** The number of requests so far. Only the last one is repeated if it fails. */
    private long sent;

    private enum Goal {
        WRITTEN,
        /** The row has been written, and is written again if its key is absent. */
        PRESENT,
        REMOVED,
        /** The row was removed, or belongs to a later entry. */
        NONE
    }

    private record Request(Goal goal, long number, long pauseNanos) {}

    EphemeralRow(Table table, Key key, byte[] value, Runnable check) {
        this.table = table;
        this.entries = table.session().ephemeralEntries();
        this.key = key;
        this.put = Transaction.builder().put(table.name(), key, value).makeEphemeral(table.name(), key);
        this.valueBytes = value.length;
        this.check = check;
    }

    /** Must be called under the lock, like {@link #restore} and {@link #end}. */
    void start() {
        if (table.session().group() instanceof ClientScope scope) {
            removalAtStop = scope.sendAtEnd(node -> node.get(Database.class)
                    .submit(Transaction.builder()
                            .deleteEphemeral(table.name(), key)
                            .build()));
        }
        send(FIRST_PAUSE_NANOS);
    }

    void restore() {
        mayBeMissing = true;
        if (goal == Goal.PRESENT) {
            send(FIRST_PAUSE_NANOS);
        }
    }

    void end() {
        goal = Goal.NONE;
        removalAtStop.close();
        ListenerPool.completions().execute(() -> removed.complete(null));
    }

    void close() {
        entries.locked(() -> {
            if (goal == Goal.WRITTEN || goal == Goal.PRESENT) {
                goal = Goal.REMOVED;
                send(FIRST_PAUSE_NANOS);
            }
        });
    }

    private void send(long pauseNanos) {
        Request request = new Request(goal, ++sent, pauseNanos);
        mayBeMissing = false;
        boolean isFirst = goal == Goal.WRITTEN;
        table.session()
                .asyncWrites()
                .submitTentative(
                        isFirst ? table : table.unfenced(),
                        new WriteBatch.Write(key, steps(), valueBytes),
                        write -> {
                            if (isFirst) {
                                check.run();
                            }
                            return write;
                        },
                        row -> new WriteResult.Known<>(() -> true))
                .whenCompleteAsync(
                        (done, failure) -> {
                            if (failure == null) {
                                succeeded(request);
                            } else {
                                failed(request, failure);
                            }
                        },
                        ListenerPool.completions()::execute);
    }

    /** Each write of a batch has to return one row. */
    private Transaction.Builder steps() {
        Transaction.Builder steps = Transaction.builder().get(table.name(), key);
        if (goal == Goal.REMOVED) {
            return steps.deleteEphemeral(table.name(), key);
        }
        List<Comparison> conditions = goal == Goal.WRITTEN
                ? List.of()
                : List.of(Comparison.of(table.name(), key).version(Comparison.Operator.EQUAL, 0));
        return steps.branch(conditions, put, Transaction.builder());
    }

    private void succeeded(Request request) {
        entries.locked(() -> {
            hasWarned = false;
            if (request.goal() == goal && goal == Goal.WRITTEN) {
                goal = Goal.PRESENT;
                if (mayBeMissing) {
                    restore();
                }
            } else if (request.goal() == goal && goal == Goal.REMOVED) {
                forget();
            }
        });
        if (request.goal() == Goal.WRITTEN) {
            written.complete(null);
        }
    }

    private void forget() {
        entries.remove(table.name(), key);
        end();
    }

    private void failed(Request request, Throwable failure) {
        boolean isTransient =
                failure instanceof ConsortException e && table.session().isTransient(e.outcome());
        if (isTransient) {
            retryLater(request, failure);
        } else if (request.goal() == Goal.WRITTEN) {
            // An earlier attempt, or the entry that this one replaces, may have left a row.
            close();
            written.completeExceptionally(failure);
        } else if (table.session().hasLeft() || request.goal() == Goal.REMOVED && !isLocked(failure)) {
            entries.locked(() -> {
                if (goal != Goal.NONE) {
                    forget();
                }
            });
        } else {
            entries.locked(() -> warnOnce(failure));
            retryLater(request, failure);
        }
    }

    private static boolean isLocked(Throwable failure) {
        return failure instanceof ConsortException e && e.outcome().isRejected(DatabaseError.LOCKED);
    }

    private void warnOnce(Throwable failure) {
        if (!hasWarned) {
            hasWarned = true;
            LOG.warn(
                    "CONSORT-O110 group={} table={} the group refuses a write of an ephemeral entry, which is repeated: {}",
                    table.session().group().name(),
                    table.name(),
                    failure.getMessage());
        }
    }

    private void retryLater(Request request, Throwable failure) {
        Threads.schedule(
                request.pauseNanos(),
                () -> entries.locked(() -> {
                    if (request.goal() == goal && request.number() == sent) {
                        send(Math.min(2 * request.pauseNanos(), MAX_PAUSE_NANOS));
                    } else if (request.goal() == Goal.WRITTEN) {
                        ListenerPool.completions().execute(() -> written.completeExceptionally(failure));
                    }
                }));
    }
}
