package org.consort.objects;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.AbstractMap;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.regex.Pattern;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.OutcomeUnknownException;
import org.consort.PlainText;
import org.consort.Provisional;
import org.consort.Registration;
import org.consort.database.Database;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.Row;
import org.consort.database.RowEvent;
import org.consort.database.Transaction;
import org.jspecify.annotations.Nullable;

/**
 * A linearizable {@link ConcurrentMap} that every member of a group has a copy of.
 *
 * <pre>{@code
 * DistributedMap<String, Long> prices = DistributedMap.of(group, "prices", String.class, Long.class);
 * prices.listen((product, price) -> System.out.println(product + " " + price));
 * prices.put("tea", 250L);
 * }</pre>
 *
 * <p><b>Reads</b> see every write that has completed on any member, and take a round trip, which concurrent reads
 * share. The view {@link #local} needs none. An iterator shows the map as it was when the iterator was created. If the
 * database's history no longer reaches back that far, it continues with the current entries. Values are copies.
 *
 * <p><b>Writes</b> are one entry of the log each, except that {@link #putAll}, {@link #clear}, {@link #replaceAll}, the
 * views' {@code removeIf}, {@code removeAll} and {@code retainAll}, and asynchronous writes share entries.
 * {@code compute} and {@code merge} call their function on the caller's thread. After a conflict, the writers of that
 * key take turns, and the function runs again. If the function writes that key, that write throws
 * {@link IllegalStateException}. Bulk operations are not atomic. If the codec can't decode the previous value,
 * {@code put} and {@code remove} throw after they have written. {@code compute}, {@code merge} and {@code replace} keep
 * the components of the previous value that this release {@linkplain Codec#of(Class) does not know}.
 *
 * <p>Keys are compared by their encoded bytes. Values are decoded, and match if they are equal or encode alike, so a
 * class needs no {@code equals}. Neither may be null. A key has at most 8,191 bytes, and a value 1.5 MiB. The map is
 * the table {@code map.NAME} of the {@link Database}, whose limits apply: by default 1 GiB per map, and 1,024 tables.
 * The table of an empty map may be dropped to make room for another table. The {@linkplain org.consort.objects package}
 * describes fencing, threads and errors.
 *
 * @param <K> the type of the keys
 * @param <V> the type of the values
 */
public final class DistributedMap<K, V> extends AbstractMap<K, V> implements ConcurrentMap<K, V> {

    private static final Pattern NAME = Pattern.compile("[A-Za-z0-9._-]{1,60}");

    private final Table table;
    private final MapEncoding<K, V> encoding;
    private final MapWrites<K, V> writes;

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

        /**
         * Called when an entry's time to live or member has ended, or it was evicted. By default, this is reported as a
         * removal.
         */
        default void expired(K key) {
            changed(key, Optional.empty());
        }

        /**
         * Called when changes may have been missed, because the listener or its member was too far behind. The gap is
         * also logged. Read the map again if you keep a copy of it.
         */
        default void missed() {}
    }

    private DistributedMap(MapWrites<K, V> writes) {
        this.table = writes.table();
        this.encoding = writes.encoding();
        this.writes = writes;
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
        Table table = Table.of(group, "map." + name);
        return new DistributedMap<>(
                new MapWrites<>(table, new MapEncoding<>(table, keys, values), Optional.empty(), OptionalInt.empty()));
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
        return new DistributedMap<>(new MapWrites<>(table, encoding, Optional.of(time), writes.maximumSize()));
    }

    /**
     * Returns a view of this map for a cache. The group evicts the entries that were written through such a view, the
     * least recently written first: when a write through this view makes them more than the given size, and whenever
     * the map or the database needs their memory. Listeners see an eviction as an expiry.
     *
     * <p>Other entries are neither counted nor evicted. As with {@linkplain #withTimeToLive a time to live},
     * {@code compute} and {@code merge} through another view keep an entry evictable, while {@code put} makes it
     * permanent.
     *
     * @param size at least 1
     */
    @Provisional
    public DistributedMap<K, V> withMaximumSize(int size) {
        if (size < 1) {
            throw new IllegalArgumentException("invalid maximum size " + size + ": use at least 1");
        }
        return new DistributedMap<>(new MapWrites<>(table, encoding, writes.timeToLive(), OptionalInt.of(size)));
    }

    /**
     * Returns a view of this map whose reads send no message. They see every write that has completed on this member,
     * but not its unfinished asynchronous writes. They may miss writes that have completed on other members: usually
     * for less than a round trip, but for as long as this member is paused or cut off, and forever once it has left.
     */
    public DistributedMap<K, V> local() {
        return new DistributedMap<>(writes.to(table.local()));
    }

    /**
     * Returns a view of this map whose writes take effect even if the writing thread has lost its lock or leadership.
     * Use it for writes that the lock does not guard, such as a record of the failure.
     */
    public DistributedMap<K, V> unfenced() {
        return new DistributedMap<>(writes.to(table.unfenced()));
    }

    /**
     * Returns a view of this map whose writes, on any thread, are also fenced by the given grant.
     *
     * @throws IllegalArgumentException if the grant is from a group with another name
     */
    public DistributedMap<K, V> fencedBy(Grant grant) {
        String groupName = grant.hold().session().group().name();
        if (!groupName.equals(table.session().group().name())) {
            throw new IllegalArgumentException(
                    "the grant is from group '" + groupName + "': use a lock of the map's own group");
        }
        return new DistributedMap<>(writes.to(table.fencedBy(grant)));
    }

    /**
     * Calls a listener for each later change, until the registration is closed. The listener may also receive earlier
     * changes that this member had not yet applied at the time of the call.
     */
    public Registration listen(Listener<? super K, V> listener) {
        requireNonNull(listener, "listener");
        Consumer<RowEvent> events = event -> {
            if (event.kind() == RowEvent.Kind.EXPIRED) {
                listener.expired(encoding.key(event.key()));
            } else {
                listener.changed(encoding.key(event.key()), event.row().map(encoding::value));
            }
        };
        return Subscription.start(table, KeyRange.all(), events, listener::missed);
    }

    /** Like {@link #listen}, but the listener also learns the previous value, and the kind of each change. */
    @Provisional
    public Registration watch(MapChange.Listener<K, V> listener) {
        requireNonNull(listener, "listener");
        return Subscription.start(
                table, KeyRange.all(), event -> listener.changed(new MapChange<>(event, encoding)), listener::missed);
    }

    // Reads

    @Override
    public @Nullable V get(Object key) {
        return encoding.valueOrNull(find(key));
    }

    /**
     * Like {@link #get}, but never local: the read takes a round trip also through the view {@link #local}, and throws
     * in a callback of a group.
     */
    public Optional<V> getLinearizable(K key) {
        Key row = encoding.key(key);
        return encoding.checkedIfAbsent(row, table.read(row)).map(encoding::value);
    }

    private Optional<Row> find(Object key) {
        Key row = encoding.key(key);
        return encoding.checkedIfAbsent(row, table.lookUp(row));
    }

    @Override
    public boolean containsKey(Object key) {
        return find(key).isPresent();
    }

    @Override
    public boolean containsValue(Object value) {
        return table.scan(KeyRange.all()).anyMatch(encoding.hasValue(value));
    }

    @Override
    public int size() {
        return (int) Math.min(table.size(KeyRange.all()), Integer.MAX_VALUE);
    }

    // Writes

    @Override
    public @Nullable V put(K key, V value) {
        Key row = encoding.key(key);
        return previous(row, writes.put(Transaction.builder().get(table.name(), row), row, encoding.bytes(value)));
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
            Key row = encoding.key(entry.getKey());
            if (isFirst.getAndSet(false)) {
                encoding.checkKeyType(row);
            }
            byte[] value = encoding.bytes(entry.getValue());
            table.awaitWritesBefore(row);
            return new WriteBatch.Write(row, writes.put(Transaction.builder(), row, value), value.length);
        });
    }

    @Override
    public @Nullable V remove(Object key) {
        Key row = encoding.key(key);
        return previous(row, Transaction.builder().get(table.name(), row).delete(table.name(), row));
    }

    @Override
    public @Nullable V putIfAbsent(K key, V value) {
        Key row = encoding.key(key);
        byte[] bytes = encoding.bytes(value);
        return encoding.valueOrNull(writes.putIfAbsent(turns(row), bytes));
    }

    @Override
    public @Nullable V replace(K key, V value) {
        requireNonNull(value, "value");
        return encoding.valueOrNull(writes.replace(turns(encoding.key(key)), value));
    }

    @Override
    public boolean replace(K key, V oldValue, V newValue) {
        requireNonNull(newValue, "value");
        return writes.writeIfValue(turns(encoding.key(key)), oldValue, Optional.of(newValue));
    }

    @Override
    public boolean remove(Object key, Object value) {
        return writes.writeIfValue(turns(encoding.key(key)), value, Optional.empty());
    }

    @Override
    public @Nullable V compute(K key, BiFunction<? super K, ? super @Nullable V, ? extends @Nullable V> function) {
        // Check the row's revision. The inherited method would compare the old value instead, which the function may
        // have modified.
        Key row = encoding.key(key);
        AtomicReference<@Nullable V> result = new AtomicReference<>();
        turns(row).update(old -> {
            Transaction.Builder unchanged = writes.ifUnchanged(row, old);
            Function<@Nullable V, @Nullable V> call = before -> {
                result.set(function.apply(key, before));
                return result.get();
            };
            if (old.isEmpty()) {
                V value = call.apply(null);
                return value == null ? unchanged : writes.put(unchanged, row, encoding.bytes(value));
            }
            byte[] bytes = encoding.updated(Table.bytes(old.get()), encoding.value(old.get()), call::apply);
            return bytes == null ? unchanged.delete(table.name(), row) : writes.update(unchanged, row, bytes);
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

    /**
     * Replaces each value as {@link #computeIfPresent} does, but writes in batches of up to about 1,000 entries or 1
     * MiB. If the function uses this map, the pending batch is written first.
     */
    @Override
    public void replaceAll(BiFunction<? super K, ? super V, ? extends V> function) {
        requireNonNull(function, "function");
        BiFunction<K, V, V> checked = (key, old) -> requireNonNull(function.apply(key, old));
        BulkUpdate.run(
                table,
                table.rows(KeyRange.all()),
                // The iterator shows an earlier revision, so its row is more likely to cause a conflict.
                listed -> table.get(listed.key(), Deadline.forRequest()).map(row -> replacement(row, checked)),
                key -> computeIfPresent(encoding.key(key), checked) != null);
    }

    private WriteBatch.Write replacement(Row row, BiFunction<K, V, V> function) {
        K key = encoding.key(row.key());
        Turns turns = new Turns(table, row.key());
        turns.refuseRecursion();
        byte[] bytes = turns.callUpdateFunction(() -> requireNonNull(encoding.updated(
                Table.bytes(row), encoding.value(row), old -> function.apply(key, requireNonNull(old)))));
        return WriteBatch.Write.ifUnchanged(
                table, row, writes.update(Transaction.builder(), row.key(), bytes), bytes.length);
    }

    /**
     * Removes all entries that were written on any member before this call. The removal works in batches, as
     * {@link #putAll} does.
     */
    @Override
    public void clear() {
        table.deleteAll(KeyRange.all());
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

    private @Nullable V previous(Key row, Transaction.Builder getThenWrite) {
        return encoding.valueOrNull(
                turns(row).write(getThenWrite.build().steps()).orThrow().rows().get(0));
    }

    private Turns turns(Key row) {
        encoding.checkKeyType(row);
        Turns turns = new Turns(table, row);
        turns.refuseRecursion();
        table.awaitWritesBefore(row);
        return turns;
    }

    // Asynchronous calls

    /**
     * Reads an entry without waiting for the group. The {@linkplain org.consort.objects package} describes the order,
     * threads and errors of asynchronous calls.
     */
    @Provisional
    public CompletableFuture<Optional<V>> getAsync(K key) {
        Key row = encoding.key(key);
        return table.lookUpAsync(
                row, found -> encoding.checkedIfAbsent(row, found).map(encoding::value));
    }

    /** The asynchronous form of {@link #containsKey}. */
    @Provisional
    public CompletableFuture<Boolean> containsKeyAsync(K key) {
        Key row = encoding.key(key);
        return table.lookUpAsync(
                row, found -> encoding.checkedIfAbsent(row, found).isPresent());
    }

    /** The asynchronous form of {@link #containsValue}. */
    @Provisional
    public CompletableFuture<Boolean> containsValueAsync(V value) {
        byte[] bytes = encoding.bytes(value).clone();
        return table.readAsync(
                () -> table.scanReplica(KeyRange.all()).anyMatch(encoding.hasValue(encoding.decode(bytes))));
    }

    /** The asynchronous form of {@link #size}. */
    @Provisional
    public CompletableFuture<Integer> sizeAsync() {
        return table.readAsync(() -> (int) Math.min(table.count(KeyRange.all()), Integer.MAX_VALUE));
    }

    /** Reads a copy of the keys, as an iterator shows them, without waiting for the group. */
    @Provisional
    public CompletableFuture<List<K>> keysAsync() {
        return table.readAsync(() -> table.scanReplica(KeyRange.all())
                .map(row -> encoding.key(row.key()))
                .toList());
    }

    /** Like {@link #keysAsync}, for the entries. */
    @Provisional
    public CompletableFuture<List<Entry<K, V>>> entriesAsync() {
        return table.readAsync(() -> table.scanReplica(KeyRange.all())
                .map(row -> Map.entry(encoding.key(row.key()), encoding.value(row)))
                .toList());
    }

    /**
     * Writes an entry without waiting for the group. The future completes with the previous value. The
     * {@linkplain org.consort.objects package} describes the order, threads and errors of asynchronous calls.
     */
    public CompletableFuture<Optional<V>> putAsync(K key, V value) {
        return writes.writeAsync(encoding.key(key), Optional.of(encoding.bytes(value)));
    }

    /**
     * Removes an entry without waiting for the group, like {@link #putAsync}. The future completes with the previous
     * value.
     */
    public CompletableFuture<Optional<V>> removeAsync(K key) {
        return writes.writeAsync(encoding.key(key), Optional.empty());
    }

    /** The asynchronous form of {@link #putIfAbsent}. The result is empty if the entry was written. */
    @Provisional
    public CompletableFuture<Optional<V>> putIfAbsentAsync(K key, V value) {
        return writes.putIfAbsentAsync(encoding.key(key), encoding.bytes(value));
    }

    /** The asynchronous form of {@link #replace(Object, Object)}. The result is empty if nothing was written. */
    @Provisional
    public CompletableFuture<Optional<V>> replaceAsync(K key, V value) {
        return writes.replaceAsync(encoding.key(key), encoding.bytes(value));
    }

    /** The asynchronous form of {@link #replace(Object, Object, Object)}. */
    @Provisional
    public CompletableFuture<Boolean> replaceAsync(K key, V oldValue, V newValue) {
        return writes.writeIfValueAsync(
                encoding.key(key), encoding.bytes(oldValue), Optional.of(encoding.bytes(newValue)));
    }

    /** The asynchronous form of {@link #remove(Object, Object)}. */
    @Provisional
    public CompletableFuture<Boolean> removeAsync(K key, V value) {
        return writes.writeIfValueAsync(encoding.key(key), encoding.bytes(value), Optional.empty());
    }

    /** The asynchronous form of {@link #clear}. This node's writes to the map take effect in order around it. */
    @Provisional
    public CompletableFuture<Void> clearAsync() {
        BulkUpdate.sendPending(table);
        return table.session().asyncWrites().clear(table);
    }

    /**
     * Writes an entry that exists only while this node is a member of the group, for a registry or a list of who is
     * online. This method does not block, and the write is ordered like that of {@link #putAsync}.
     *
     * @throws IllegalStateException if this view has a time to live or a maximum size
     */
    @Provisional
    public EphemeralEntry putEphemeral(K key, V value) {
        if (writes.timeToLive().isPresent() || writes.maximumSize().isPresent()) {
            throw new IllegalStateException("an ephemeral entry lasts as long as its member:"
                    + " write it through a view without a time to live or a maximum size");
        }
        Key row = encoding.key(key);
        byte[] bytes = encoding.bytes(value);
        BulkUpdate.sendPending(table);
        return table.session().ephemeralEntries().put(table, row, bytes, () -> encoding.checkKeyType(row));
    }

    // Views

    @Override
    public Set<K> keySet() {
        return new MapViews<>(this, table, encoding).keySet();
    }

    @Override
    public Set<Entry<K, V>> entrySet() {
        return new MapViews<>(this, table, encoding).entrySet();
    }

    @Override
    public Collection<V> values() {
        return new MapViews<>(this, table, encoding).values();
    }
}
