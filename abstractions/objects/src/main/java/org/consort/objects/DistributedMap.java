package org.consort.objects;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.AbstractCollection;
import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Arrays;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.OutcomeUnknownException;
import org.consort.PlainText;
import org.consort.Registration;
import org.consort.RejectedException;
import org.consort.database.Comparison;
import org.consort.database.Database;
import org.consort.database.DatabaseError;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.Row;
import org.consort.database.RowEvent;
import org.consort.database.TableInfo;
import org.consort.database.Transaction;
import org.consort.models.encoding.PlainEncoding;
import org.jspecify.annotations.Nullable;

/**
 * A {@link ConcurrentMap} that every member of a group has a copy of. Reads are local, and writes are linearizable.
 *
 * <pre>{@code
 * DistributedMap<String, Long> prices = DistributedMap.of(group, "prices", String.class, Long.class);
 * prices.listen((product, price) -> System.out.println(product + " " + price));
 * prices.put("tea", 250L);
 * }</pre>
 *
 * <p><b>Reads</b> send no message. They see every write that has completed on this member, but may lag behind other
 * members, for as long as this member is cut off. {@link #getLinearizable} does not lag. Iterators are weakly
 * consistent, and values are copies.
 *
 * <p><b>Writes</b> are one entry of the log each, except that {@link #putAll}, {@link #clear} and asynchronous writes
 * share entries. {@code compute} and {@code merge} call their function on the caller's thread. After a conflict, the
 * writers of that key take turns, and the function runs again. The function must not write that key.
 * {@code computeIfAbsent} returns without contacting the group if a local read finds the key. Bulk operations are not
 * atomic. If the codec can't decode the previous value, {@code put}, {@code replace} and {@code remove} throw after
 * they have written.
 *
 * <p>Keys are compared by their encoded bytes. Values are decoded, and match if they are equal or encode alike, so a
 * class needs no {@code equals}. Neither may be null. A key has at most 8,191 bytes, and a value 1.5 MiB. The map is
 * the table {@code map.NAME} of the {@link Database}, whose limits apply: by default 1 GiB per map, and 1,024 tables.
 * The table of an empty map may be dropped to make room for another table. The {@linkplain org.consort.objects package}
 * describes threads and errors.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public final class DistributedMap<K, V> extends AbstractMap<K, V> implements ConcurrentMap<K, V> {

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,60}");

    private final Table table;
    private final Codec<K> keys;
    private final Codec<V> values;
    private volatile boolean isKeyTypeChecked;
    private final Optional<Duration> timeToLive;
    private final Optional<Grant> fence;

    /**
     * Receives the changes of a map from all members, one at a time and in the order of the log.
     *
     * @param <K> the type of the keys
     * @param <V> the type of the values
     */
    @FunctionalInterface
    public interface Listener<K, V> {

        /** Called when an entry was written or removed. The value is empty for a removal. */
        void changed(K key, Optional<V> value);

        /** Called when an entry's time to live has passed. By default, this is reported as a removal. */
        default void expired(K key) {
            changed(key, Optional.empty());
        }

        /**
         * Called when changes may have been missed, because the listener or its member was too far behind. The gap is
         * also logged. Read the map again if you keep a copy of it.
         */
        default void missed() {}
    }

    private DistributedMap(
            Table table, Codec<K> keys, Codec<V> values, Optional<Duration> timeToLive, Optional<Grant> fence) {
        this.table = table;
        this.keys = keys;
        this.values = values;
        this.timeToLive = timeToLive;
        this.fence = fence;
    }

    /** Returns the map of this name, with {@linkplain Codec#of(Class) built-in codecs}. */
    public static <K, V> DistributedMap<K, V> of(Group group, String name, Class<K> keyType, Class<V> valueType) {
        return of(group, name, Codec.of(keyType), BuiltInCodec.of(group, valueType));
    }

    /**
     * Returns the map of this name.
     *
     * @param name 1 to 60 characters of {@code [A-Za-z0-9._-]}
     */
    public static <K, V> DistributedMap<K, V> of(Group group, String name, Codec<K> keys, Codec<V> values) {
        if (!NAME.matcher(name).matches()) {
            throw new IllegalArgumentException("invalid map name '" + PlainText.line(name)
                    + "': use 1 to 60 characters (letters, digits, '.', '_' or '-')");
        }
        return new DistributedMap<>(
                Table.of(group, "map." + name),
                BuiltInCodec.forKeys(requireNonNull(keys, "keys")),
                requireNonNull(values, "values"),
                Optional.empty(),
                Optional.empty());
    }

    /**
     * Returns a view of this map whose writes expire. An entry is never removed early. It is removed 100 to 400 ms
     * late, plus about 1 %. The time to live keeps running during an outage of the group: entries that expire during an
     * outage are removed right after it.
     *
     * <p>Every write through this view restarts the entry's time to live. Through a map without a time to live,
     * {@code compute}, {@code computeIfPresent}, {@code merge} and {@code replaceAll} keep the time that an entry has
     * left, while {@code put}, {@code putAll} and {@code replace} make the entry permanent.
     *
     * @param time from 1 ms to ten years; a write with a time outside this range throws
     *     {@link IllegalArgumentException}
     */
    public DistributedMap<K, V> withTimeToLive(Duration time) {
        return new DistributedMap<>(table, keys, values, Optional.of(time), fence);
    }

    /**
     * Returns a view of this map whose writes succeed only while the grant is valid and the group has not released it.
     * Later writes throw {@link RejectedException} with {@link DatabaseError#STALE_TOKEN}. No write by one holder is
     * therefore ordered after the grant to the next holder.
     *
     * @throws IllegalArgumentException if the grant is from a group with another name
     */
    public DistributedMap<K, V> fencedBy(Grant grant) {
        String groupName = grant.hold().session().group().name();
        if (!groupName.equals(table.session().group().name())) {
            throw new IllegalArgumentException(
                    "the grant is from group '" + groupName + "': use a lock of the map's own group");
        }
        // Also check the grant locally. After a partition under the last-survivor policy, the other side may have
        // granted a lock with the same handle.
        Table guarded = new Table(table.session(), table.name(), () -> {
            if (!grant.isValid()) {
                throw new RejectedException(DatabaseError.STALE_TOKEN, grant + " was released or lost: lock again");
            }
        });
        return new DistributedMap<>(guarded, keys, values, timeToLive, Optional.of(grant));
    }

    /**
     * Calls a listener for each later change, until the registration is closed. The listener may also receive earlier
     * changes that this member had not yet applied at the time of the call.
     */
    public Registration listen(Listener<? super K, V> listener) {
        requireNonNull(listener, "listener");
        Consumer<RowEvent> events = event -> {
            if (event.kind() == RowEvent.Kind.EXPIRED) {
                listener.expired(decode(event.key()));
            } else {
                listener.changed(decode(event.key()), event.row().map(this::value));
            }
        };
        return Subscription.start(table, KeyRange.all(), events, listener::missed);
    }

    // Reads

    @Override
    public @Nullable V get(Object key) {
        return valueOrNull(find(encode(key)));
    }

    /**
     * Returns the value of a key, reflecting every write that has completed on any member before this call. Takes a
     * round trip.
     */
    public Optional<V> getLinearizable(K key) {
        Key row = encode(key);
        return checkedIfAbsent(row, table.read(row)).map(this::value);
    }

    private Optional<Row> find(Key key) {
        return checkedIfAbsent(key, table.get(key, Deadline.forRequest()));
    }

    private Optional<Row> checkedIfAbsent(Key key, Optional<Row> row) {
        if (row.isEmpty()) {
            checkKeyType(key);
        }
        return row;
    }

    @Override
    public boolean containsKey(Object key) {
        return find(encode(key)).isPresent();
    }

    @Override
    public boolean containsValue(Object value) {
        return table.scan(KeyRange.all(), Deadline.forRequest()).anyMatch(hasValue(value));
    }

    @Override
    public int size() {
        // This dummy read waits until this node has a replica of the database.
        table.get(Key.of(0), Deadline.forRequest());
        TableInfo info = table.database().tables().get(table.name());
        return info == null ? 0 : (int) Math.min(info.rows(), Integer.MAX_VALUE);
    }

    // Writes

    @Override
    public @Nullable V put(K key, V value) {
        Key row = encode(key);
        return previous(row, put(transaction().get(table.name(), row), row, encodeValue(value)));
    }

    /** Writes an entry that {@linkplain #withTimeToLive expires}. Returns the previous value, or null. */
    public @Nullable V put(K key, V value, Duration time) {
        return withTimeToLive(time).put(key, value);
    }

    /**
     * Writes entries in batches of up to about 2,000 entries or 1 MiB, each of which is one entry of the log. Readers
     * may see some batches before the others. If this method throws, the entries up to the one that failed may have
     * been written. {@link org.consort.NotExecutedException} means that no entry was written.
     */
    @Override
    public void putAll(Map<? extends K, ? extends V> entries) {
        AtomicBoolean isFirst = new AtomicBoolean(true);
        WriteBatch.sendAll(table, entries.entrySet().iterator(), entry -> {
            Key row = encode(entry.getKey());
            if (isFirst.getAndSet(false)) {
                checkKeyType(row);
            }
            byte[] value = encodeValue(entry.getValue());
            return new WriteBatch.Write(row, put(transaction(), row, value), value.length);
        });
    }

    @Override
    public @Nullable V remove(Object key) {
        Key row = encode(key);
        return previous(row, transaction().get(table.name(), row).delete(table.name(), row));
    }

    /**
     * Writes an entry without waiting for the group. The future completes with the previous value. The
     * {@linkplain org.consort.objects package} describes the order, threads and errors of asynchronous writes.
     */
    public CompletableFuture<Optional<V>> putAsync(K key, V value) {
        Key row = encode(key);
        byte[] bytes = encodeValue(value);
        return previousAsync(row, put(transaction().get(table.name(), row), row, bytes), bytes.length);
    }

    /**
     * Removes an entry without waiting for the group, like {@link #putAsync}. The future completes with the previous
     * value.
     */
    public CompletableFuture<Optional<V>> removeAsync(K key) {
        Key row = encode(key);
        return previousAsync(row, transaction().get(table.name(), row).delete(table.name(), row), 0);
    }

    private CompletableFuture<Optional<V>> previousAsync(Key row, Transaction.Builder getThenWrite, int valueBytes) {
        return table.session()
                .asyncWrites()
                .submit(
                        table,
                        new WriteBatch.Write(row, getThenWrite, valueBytes),
                        () -> checkKeyType(row),
                        previous -> previous.map(this::value));
    }

    @Override
    public @Nullable V putIfAbsent(K key, V value) {
        Key row = encode(key);
        byte[] bytes = encodeValue(value);
        Deadline deadline = Deadline.forRequest();
        while (!tryWrite(row, put(transaction().ifAbsent(table.name(), row), row, bytes))) {
            Optional<Row> present = table.get(row, deadline);
            if (present.isPresent()) {
                return value(present.get());
            }
        }
        return null;
    }

    @Override
    public @Nullable V replace(K key, V value) {
        Key row = encode(key);
        List<Comparison> isPresent = List.of(Comparison.of(table.name(), row).version(Comparison.Operator.GREATER, 0));
        Transaction.Builder write = put(Transaction.builder(), row, encodeValue(value));
        return previous(row, transaction().get(table.name(), row).branch(isPresent, write, Transaction.builder()));
    }

    @Override
    public boolean replace(K key, V oldValue, V newValue) {
        Key row = encode(key);
        byte[] bytes = encodeValue(newValue);
        return writeIfValue(row, oldValue, steps -> put(steps, row, bytes));
    }

    @Override
    public boolean remove(Object key, Object value) {
        Key row = encode(key);
        return writeIfValue(row, value, steps -> steps.delete(table.name(), row));
    }

    /**
     * Performs a write if the row has the expected value. It first compares the encoded bytes, which usually match. If
     * they differ, it compares the decoded values, because another version of the application may have encoded the same
     * value differently.
     */
    private boolean writeIfValue(Key key, Object value, UnaryOperator<Transaction.Builder> write) {
        byte[] expected = encodeValue(value);
        while (!tryWrite(key, write.apply(transaction().ifValue(table.name(), key, expected)))) {
            // The local replica now contains the write that made the condition fail.
            Optional<Row> same = table.get(key, Deadline.forRequest()).filter(hasValue(value));
            if (same.isEmpty()) {
                return false;
            }
            expected = Table.bytes(same.get());
        }
        return true;
    }

    private Predicate<Row> hasValue(Object wanted) {
        byte[] bytes = encodeValue(wanted);
        return row -> {
            V stored = value(row);
            if (matches(stored, wanted, bytes)) {
                return true;
            }
            if (!matches(value(row), stored, encodeValue(stored))) {
                // The value does not even match itself, so a caller that reads it and retries would loop forever.
                throw new IllegalArgumentException(
                        "values of " + stored.getClass().getName()
                                + " can't be compared, because they differ each time that they are read: use compute, or give the class an equals method that ignores that");
            }
            return false;
        };
    }

    private boolean matches(V stored, Object other, byte[] otherBytes) {
        return Objects.deepEquals(other, stored) || Arrays.equals(otherBytes, encodeValue(stored));
    }

    @Override
    public @Nullable V compute(K key, BiFunction<? super K, ? super @Nullable V, ? extends @Nullable V> function) {
        // Check the row's revision. The inherited method would compare the old value instead, which the function may
        // have modified.
        Key row = encode(key);
        AtomicReference<@Nullable V> result = new AtomicReference<>();
        turns(row).update(old -> {
            V value = function.apply(key, valueOrNull(old));
            result.set(value);
            Transaction.Builder unchanged = transaction()
                    .ifRevision(table.name(), row, old.map(Row::revision).orElse(0L));
            if (value == null) {
                return unchanged.delete(table.name(), row);
            }
            // Unlike a put, an update keeps the row's time to live.
            return old.isPresent() && timeToLive.isEmpty()
                    ? unchanged.update(table.name(), row, Optional.of(encodeValue(value)), OptionalLong.empty())
                    : put(unchanged, row, encodeValue(value));
        });
        return result.get();
    }

    @Override
    public @Nullable V computeIfPresent(K key, BiFunction<? super K, ? super V, ? extends @Nullable V> function) {
        requireNonNull(function, "function");
        return compute(key, (same, old) -> old == null ? null : function.apply(key, old));
    }

    @Override
    public @Nullable V merge(K key, V value, BiFunction<? super V, ? super V, ? extends @Nullable V> function) {
        requireNonNull(value, "value");
        requireNonNull(function, "function");
        return compute(key, (same, old) -> old == null ? value : function.apply(old, value));
    }

    @Override
    public void replaceAll(BiFunction<? super K, ? super V, ? extends V> function) {
        requireNonNull(function, "function");
        keySet().forEach(key -> computeIfPresent(key, (same, old) -> requireNonNull(function.apply(key, old))));
    }

    /**
     * Removes up to {@code limit} rows that match the predicate. Skips a row that is written between the test and the
     * removal.
     */
    private boolean removeRows(Predicate<Row> matches, long limit) {
        Iterator<Row> rows = table.rows(KeyRange.all(), Deadline::forRequest);
        long removed = 0;
        while (removed < limit && rows.hasNext()) {
            Row row = rows.next();
            Transaction.Builder removal = transaction()
                    .ifRevision(table.name(), row.key(), row.revision())
                    .delete(table.name(), row.key());
            if (matches.test(row) && table.tryCommit(removal, Deadline.forRequest())) {
                removed++;
            }
        }
        return removed > 0;
    }

    /**
     * Removes all entries that were written on any member before this call. The removal works in batches, as
     * {@link #putAll} does.
     */
    @Override
    public void clear() {
        table.deleteAll(KeyRange.all(), this::transaction);
    }

    /**
     * Removes the entries as {@link #clear} does, and then drops the map's table. The table stays if it is still in
     * use: another caller has written meanwhile, or an operator has given it a quota. The map can be used again
     * afterwards, and its listeners stay registered.
     */
    public void delete() {
        clear();
        Outcome<Long> dropped =
                table.session().send(() -> table.database().dropIfUnused(table.name()), Deadline.forRequest());
        if (dropped instanceof Outcome.Failure<?> failure && !(dropped instanceof Outcome.Rejected)) {
            throw new OutcomeUnknownException(
                    "the entries are removed, but table '" + table.name() + "' may still exist: " + failure.detail(),
                    failure.exception());
        }
    }

    private Transaction.Builder transaction() {
        Transaction.Builder steps = Transaction.builder();
        fence.ifPresent(grant -> steps.ifHeld(grant.handle()));
        return steps;
    }

    private Transaction.Builder put(Transaction.Builder steps, Key key, byte[] value) {
        return timeToLive.isPresent()
                ? steps.put(table.name(), key, value, timeToLive.get())
                : steps.put(table.name(), key, value);
    }

    private @Nullable V previous(Key row, Transaction.Builder getThenWrite) {
        return valueOrNull(
                turns(row).write(getThenWrite.build().steps()).orThrow().rows().get(0));
    }

    /** Submits a write, and returns false if one of its conditions does not hold. */
    private boolean tryWrite(Key row, Transaction.Builder steps) {
        return Table.isCommitted(turns(row).write(steps.build().steps()));
    }

    private Turns turns(Key row) {
        checkKeyType(row);
        return new Turns(table, row);
    }

    // Encoding

    /**
     * Encodes a map key as a row key. A row key cannot be empty, so a zero byte is prepended to an empty key, and also
     * to any key that already begins with a zero byte.
     */
    @SuppressWarnings("unchecked") // The codec throws ClassCastException for another type, as Map allows.
    private Key encode(Object key) {
        byte[] bytes = keys.encode((K) requireNonNull(key, "key"));
        return bytes.length > 0 && bytes[0] != 0 ? Key.of(bytes) : Table.append(Key.of(new byte[1]), bytes);
    }

    /** Throws if the table contains keys of another type, in which case a key could wrongly appear to be absent. */
    private void checkKeyType(Key key) {
        if (!isKeyTypeChecked && keys instanceof BuiltInCodec<K> codec && codec.type() != byte[].class) {
            KeyRange own = codec.hasHeader()
                    ? KeyRange.prefix(Key.of(Arrays.copyOf(key.bytes(), PlainEncoding.HEADER_BYTES)))
                    : new KeyRange(Key.FIRST, Optional.of(Key.of(new byte[] {PlainEncoding.MARKER})));
            for (KeyRange range : List.of(KeyRange.all(), KeyRange.from(own.to().orElseThrow()))) {
                table.first(range, Deadline.forRequest())
                        .filter(row -> !own.contains(row.key()))
                        .ifPresent(row -> decode(row.key()));
            }
            // Once the table has a key of this type, no further check is needed, because writers with other key types
            // then fail this check.
            isKeyTypeChecked = table.first(own, Deadline.forRequest()).isPresent();
        }
    }

    private K decode(Key key) {
        byte[] bytes = key.bytes();
        return keys.decode(bytes[0] == 0 ? Arrays.copyOfRange(bytes, 1, bytes.length) : bytes);
    }

    @SuppressWarnings("unchecked") // The codec throws ClassCastException for a value of another type, as Map allows.
    private byte[] encodeValue(Object value) {
        return values.encode((V) requireNonNull(value, "value"));
    }

    private V value(Row row) {
        try {
            return requireNonNull(values.decode(Table.bytes(row)), "the codec has decoded a value as null");
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "can't decode the value of key " + PlainText.line(row.key().toString()) + " in table '"
                            + table.name()
                            + "'. If a write was to return it as the previous value, that write has taken effect. Cause: "
                            + e.getMessage(),
                    e);
        }
    }

    private @Nullable V valueOrNull(Optional<Row> row) {
        return row.isPresent() ? value(row.get()) : null;
    }

    // Views

    @Override
    public Set<K> keySet() {
        return new SetView<>(row -> decode(row.key())) {
            @Override
            public boolean contains(Object key) {
                return containsKey(key);
            }

            @Override
            public boolean remove(Object key) {
                return DistributedMap.this.remove(key) != null;
            }
        };
    }

    @Override
    public Set<Entry<K, V>> entrySet() {
        return new SetView<>(WriteThroughEntry::new) {
            @Override
            public boolean contains(Object other) {
                return other instanceof Entry<?, ?> entry
                        && table.get(encode(entry.getKey()), Deadline.forRequest())
                                .filter(hasValue(entry.getValue()))
                                .isPresent();
            }

            @Override
            public boolean remove(Object other) {
                return other instanceof Entry<?, ?> entry
                        && DistributedMap.this.remove(entry.getKey(), entry.getValue());
            }
        };
    }

    @Override
    public Collection<V> values() {
        return new AbstractCollection<>() {
            @Override
            public Iterator<V> iterator() {
                return new RowIterator<>(DistributedMap.this::value);
            }

            @Override
            public boolean contains(Object value) {
                return containsValue(value);
            }

            @Override
            public boolean remove(Object value) {
                return removeRows(hasValue(value), 1);
            }

            @Override
            public boolean removeIf(Predicate<? super V> filter) {
                return removeRows(row -> filter.test(value(row)), Long.MAX_VALUE);
            }

            @Override
            public Spliterator<V> spliterator() {
                return concurrent(iterator());
            }

            @Override
            public int size() {
                return DistributedMap.this.size();
            }

            @Override
            public void clear() {
                DistributedMap.this.clear();
            }
        };
    }

    /**
     * Returns a spliterator of unknown size. The default spliterator assumes that the size does not change during
     * iteration.
     */
    private static <E> Spliterator<E> concurrent(Iterator<E> elements) {
        return Spliterators.spliteratorUnknownSize(elements, Spliterator.CONCURRENT | Spliterator.NONNULL);
    }

    private abstract class SetView<E> extends AbstractSet<E> {

        private final Function<Row, E> element;

        SetView(Function<Row, E> element) {
            this.element = element;
        }

        @Override
        public Iterator<E> iterator() {
            return new RowIterator<>(element);
        }

        @Override
        public boolean removeIf(Predicate<? super E> filter) {
            return removeRows(row -> filter.test(element.apply(row)), Long.MAX_VALUE);
        }

        @Override
        public Spliterator<E> spliterator() {
            return concurrent(iterator());
        }

        @Override
        public int size() {
            return DistributedMap.this.size();
        }

        @Override
        public void clear() {
            DistributedMap.this.clear();
        }
    }

    private final class RowIterator<E> implements Iterator<E> {

        private final Iterator<Row> rows = table.rows(KeyRange.all(), Deadline::forRequest);
        private final Function<Row, E> element;
        private Optional<Key> last = Optional.empty();

        RowIterator(Function<Row, E> element) {
            this.element = element;
        }

        @Override
        public boolean hasNext() {
            return rows.hasNext();
        }

        @Override
        public E next() {
            Row row = rows.next();
            last = Optional.of(row.key());
            return element.apply(row);
        }

        @Override
        public void remove() {
            Key key = last.orElseThrow(() -> new IllegalStateException("call next() before remove()"));
            table.commit(transaction().delete(table.name(), key));
            last = Optional.empty();
        }
    }

    @SuppressWarnings("serial") // The map is not serializable.
    private final class WriteThroughEntry extends SimpleEntry<K, V> {

        WriteThroughEntry(Row row) {
            super(decode(row.key()), value(row));
        }

        @Override
        public V setValue(V value) {
            put(getKey(), value);
            return super.setValue(value);
        }
    }
}
