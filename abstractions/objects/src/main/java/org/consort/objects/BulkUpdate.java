package org.consort.objects;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.consort.Outcome;
import org.consort.database.DatabaseError;
import org.consort.database.Key;
import org.consort.database.Row;
import org.jspecify.annotations.Nullable;

/**
 * Calls a function of the application for rows of a table, and sends the resulting writes in batches. The function
 * can't tell the difference from single writes, because the pending writes are sent as soon as it uses the table. So
 * {@code removeIf(key -> map.size() > 100)} leaves 100 entries. Not thread-safe.
 */
final class BulkUpdate {

    /** The innermost update whose function the current thread is running. */
    private static final ThreadLocal<@Nullable BulkUpdate> CALLING = new ThreadLocal<>();

    private final @Nullable BulkUpdate outer = CALLING.get();
    private final Table table;
    private final Fence fence;
    private final Predicate<Key> retry;
    private final WriteBatch.Progress progress = new WriteBatch.Progress();

    /** The keys of the writes in {@link #batch}, in order. */
    private final Deque<Key> pending = new ArrayDeque<>();

    private final Deque<Key> conflicts = new ArrayDeque<>();
    private WriteBatch batch;

    /** The failure of a batch. It is kept because the function may have caught it. */
    private @Nullable RuntimeException failure;

    private BulkUpdate(Table table, Predicate<Key> retry) {
        this.table = table;
        this.fence = table.fence();
        this.retry = retry;
        this.batch = new WriteBatch(table);
    }

    /**
     * Updates the given rows, and returns true if any was written. If the function throws, its earlier writes take
     * effect.
     *
     * @param function returns a {@linkplain WriteBatch.Write#ifUnchanged conditional write}, or empty to skip the row
     * @param retry is called for a row whose condition did not hold, and returns true if it has written the row
     */
    static boolean run(
            Table table, Iterator<Row> rows, Function<Row, Optional<WriteBatch.Write>> function, Predicate<Key> retry) {
        BulkUpdate update = new BulkUpdate(table, retry);
        try {
            rows.forEachRemaining(row -> update.call(function, row).ifPresent(update::add));
        } finally {
            update.finishBatch();
        }
        return update.progress.hasWritten();
    }

    /** Sends the pending writes to a table, if the current thread is running the function that has made them. */
    static void sendPending(Table table) {
        for (BulkUpdate update = CALLING.get(); update != null; update = update.outer) {
            if (update.table.isSame(table)) {
                update.send();
            }
        }
    }

    private Optional<WriteBatch.Write> call(Function<Row, Optional<WriteBatch.Write>> function, Row row) {
        table.awaitWritesBefore(row.key());
        CALLING.set(this);
        try {
            return function.apply(row);
        } finally {
            CALLING.set(outer);
        }
    }

    private void add(WriteBatch.Write write) {
        while (!batch.tryAdd(write.fencedBy(fence))) {
            finishBatch();
        }
        pending.add(write.key());
    }

    private void finishBatch() {
        send();
        try {
            while (!conflicts.isEmpty()) {
                if (retry.test(conflicts.remove())) {
                    progress.countWrite();
                }
            }
        } finally {
            conflicts.clear();
        }
    }

    private void send() {
        if (failure != null) {
            throw failure;
        }
        WriteBatch full = batch;
        batch = new WriteBatch(table);
        try {
            full.send(outcomes -> outcomes.forEach(this::receive));
        } catch (RuntimeException e) {
            failure = e;
            throw e;
        }
    }

    private void receive(Outcome<Optional<Row>> outcome) {
        Key key = pending.remove();
        if (outcome.isRejected(DatabaseError.CONFLICT)) {
            conflicts.add(key);
        } else {
            progress.accept(List.of(outcome));
        }
    }
}
