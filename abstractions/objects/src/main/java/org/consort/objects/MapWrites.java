package org.consort.objects;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import org.consort.database.Comparison;
import org.consort.database.Comparison.Operator;
import org.consort.database.Key;
import org.consort.database.Row;
import org.consort.database.Transaction;

/**
 * Writes one entry of a {@link DistributedMap}, in the blocking and the asynchronous form. An asynchronous write reads
 * the row, and has its condition in a branch, so that it can share a transaction with others. Its result follows from
 * the row that it has read.
 */
record MapWrites<K, V>(
        Table table, MapEncoding<K, V> encoding, Optional<Duration> timeToLive, OptionalInt maximumSize) {

    MapWrites<K, V> to(Table view) {
        return new MapWrites<>(view, encoding, timeToLive, maximumSize);
    }

    Transaction.Builder ifUnchanged(Key key, Optional<Row> row) {
        return Transaction.builder()
                .ifRevision(table.name(), key, row.map(Row::revision).orElse(0L));
    }

    Transaction.Builder put(Transaction.Builder steps, Key key, byte[] value) {
        return bounded(
                timeToLive.isPresent()
                        ? steps.put(table.name(), key, value, timeToLive.get())
                        : steps.put(table.name(), key, value),
                key);
    }

    /** Like {@link #put}, but keeps the row's time to live if this view has none. */
    Transaction.Builder update(Transaction.Builder steps, Key key, byte[] value) {
        return timeToLive.isEmpty()
                ? bounded(steps.update(table.name(), key, Optional.of(value), OptionalLong.empty()), key)
                : put(steps, key, value);
    }

    private Transaction.Builder bounded(Transaction.Builder steps, Key key) {
        return maximumSize.isPresent() ? steps.makeEvictable(table.name(), key, maximumSize.getAsInt()) : steps;
    }

    /** Writes a row if it is absent. Returns the row that has prevented that. */
    Optional<Row> putIfAbsent(Turns row, byte[] value) {
        Deadline deadline = Deadline.forRequest();
        while (!tryWrite(row, put(Transaction.builder().ifAbsent(table.name(), row.key()), row.key(), value))) {
            Optional<Row> present = table.get(row.key(), deadline);
            if (present.isPresent()) {
                return present;
            }
        }
        return Optional.empty();
    }

    /** Writes a row if it is present. Returns the row that was replaced. */
    Optional<Row> replace(Turns row, V value) {
        AtomicReference<Optional<Row>> previous = new AtomicReference<>();
        row.update(old -> {
            previous.set(old);
            Transaction.Builder unchanged = ifUnchanged(row.key(), old);
            return old.isEmpty() ? unchanged : put(unchanged, row.key(), encoding.replaced(old.get(), value));
        });
        return requireNonNull(previous.get());
    }

    /**
     * Replaces or removes a row if it has the expected value. It first compares the encoded bytes, which usually match.
     * If they differ, it compares the decoded values, because another version of the application may have encoded the
     * same value differently.
     *
     * @param next the new value, or empty to remove the row
     */
    boolean writeIfValue(Turns row, Object value, Optional<V> next) {
        Key key = row.key();
        byte[] expected = encoding.bytes(value);
        Optional<byte[]> bytes = next.map(encoding::bytes);
        while (!tryWrite(row, write(Transaction.builder().ifValue(table.name(), key, expected), key, bytes))) {
            // The local replica now contains the write that made the condition fail.
            Optional<Row> same = table.get(key, Deadline.forRequest()).filter(encoding.hasValue(value));
            if (same.isEmpty()) {
                return false;
            }
            expected = Table.bytes(same.get());
            bytes = next.map(replacement -> encoding.replaced(same.get(), replacement));
        }
        return true;
    }

    private Transaction.Builder write(Transaction.Builder steps, Key key, Optional<byte[]> value) {
        return value.isPresent() ? put(steps, key, value.get()) : steps.delete(table.name(), key);
    }

    /** Submits a write, and returns false if one of its conditions does not hold. */
    private static boolean tryWrite(Turns row, Transaction.Builder steps) {
        return Table.isCommitted(row.write(steps.build().steps()));
    }

    // Asynchronous writes

    /** Writes a row, or removes it if the value is empty. */
    CompletableFuture<Optional<V>> writeAsync(Key key, Optional<byte[]> value) {
        return submit(key, write(get(key), key, value), length(value), this::previous);
    }

    CompletableFuture<Optional<V>> putIfAbsentAsync(Key key, byte[] value) {
        Comparison isAbsent = Comparison.of(table.name(), key).version(Operator.EQUAL, 0);
        return submit(key, writeIf(isAbsent, key, Optional.of(value)), value.length, this::previous);
    }

    /** The new bytes depend on the stored ones, so each attempt assumes that this node's replica is current. */
    CompletableFuture<Optional<V>> replaceAsync(Key key, byte[] bytes) {
        // The codec of byte arrays returns the caller's array, which may change.
        byte[] value = bytes.clone();
        AtomicLong assumedRevision = new AtomicLong();
        UnaryOperator<WriteBatch.Write> prepare = onlyRead -> {
            Optional<Row> assumed = table.get(key, Deadline.forRequest());
            Optional<byte[]> next = assumed.flatMap(row -> tryReplaced(row, value));
            assumedRevision.set(next.isEmpty() ? 0 : assumed.orElseThrow().revision());
            Comparison isCurrent = Comparison.of(table.name(), key).revision(Operator.EQUAL, assumedRevision.get());
            return next.isEmpty()
                    ? onlyRead
                    : new WriteBatch.Write(key, writeIf(isCurrent, key, next), length(next)).fencedBy(onlyRead.fence());
        };
        return submit(key, get(key), value.length, prepare, seen -> {
            if (seen.isEmpty() || seen.get().revision() == assumedRevision.get()) {
                return previous(seen);
            }
            return new WriteResult.Undecided<>(row -> {
                Optional<Row> replaced = replace(row, encoding.decode(value));
                return () -> replaced.map(encoding::value);
            });
        });
    }

    /** Returns empty if the codec fails, which counts only if the row is current: {@link #replace} finds that out. */
    private Optional<byte[]> tryReplaced(Row row, byte[] value) {
        try {
            return Optional.of(encoding.replaced(row, encoding.decode(value)));
        } catch (RuntimeException e) {
            return Optional.empty();
        }
    }

    /** See {@link #writeIfValue}. */
    CompletableFuture<Boolean> writeIfValueAsync(Key key, byte[] value, Optional<byte[]> next) {
        byte[] expected = value.clone();
        Comparison isSame = Comparison.of(table.name(), key).value(Operator.EQUAL, expected);
        Predicate<Row> isEquivalent =
                row -> encoding.hasValue(encoding.decode(expected)).test(row);
        return submit(key, writeIf(isSame, key, next), expected.length + length(next), seen -> {
            boolean isWritten = seen.isPresent() && seen.get().value().equals(ByteBuffer.wrap(expected));
            if (isWritten || seen.filter(isEquivalent).isEmpty()) {
                return new WriteResult.Known<>(() -> isWritten);
            }
            return new WriteResult.Undecided<>(row -> {
                boolean isWrittenNow = writeIfValue(row, encoding.decode(expected), next.map(encoding::decode));
                return () -> isWrittenNow;
            });
        });
    }

    private Transaction.Builder get(Key key) {
        return Transaction.builder().get(table.name(), key);
    }

    private Transaction.Builder writeIf(Comparison condition, Key key, Optional<byte[]> value) {
        return get(key).branch(List.of(condition), write(Transaction.builder(), key, value), Transaction.builder());
    }

    private static int length(Optional<byte[]> value) {
        return value.map(bytes -> bytes.length).orElse(0);
    }

    private WriteResult<Optional<V>> previous(Optional<Row> row) {
        return new WriteResult.Known<>(() -> row.map(encoding::value));
    }

    private <T> CompletableFuture<T> submit(
            Key key, Transaction.Builder steps, int bytes, Function<Optional<Row>, WriteResult<T>> result) {
        return submit(key, steps, bytes, UnaryOperator.identity(), result);
    }

    private <T> CompletableFuture<T> submit(
            Key key,
            Transaction.Builder steps,
            int bytes,
            UnaryOperator<WriteBatch.Write> prepare,
            Function<Optional<Row>, WriteResult<T>> result) {
        BulkUpdate.sendPending(table);
        UnaryOperator<WriteBatch.Write> checked = write -> {
            encoding.checkKeyType(key);
            return prepare.apply(write);
        };
        return table.session()
                .asyncWrites()
                .submitTentative(table, new WriteBatch.Write(key, steps, bytes), checked, result);
    }
}
