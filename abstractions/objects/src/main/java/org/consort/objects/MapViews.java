package org.consort.objects;

import static java.util.Objects.requireNonNull;

import java.util.AbstractCollection;
import java.util.AbstractMap.SimpleEntry;
import java.util.AbstractSet;
import java.util.Collection;
import java.util.HashMap;
import java.util.Iterator;
import java.util.Map;
import java.util.Map.Entry;
import java.util.Optional;
import java.util.Set;
import java.util.Spliterator;
import java.util.Spliterators;
import java.util.function.Function;
import java.util.function.Predicate;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.Row;
import org.consort.database.Transaction;

/** The keys, entries and values of a {@link DistributedMap}, as collections that read and write through to it. */
final class MapViews<K, V> {

    private final Map<K, V> map;
    private final Table table;
    private final MapEncoding<K, V> encoding;

    MapViews(Map<K, V> map, Table table, MapEncoding<K, V> encoding) {
        this.map = map;
        this.table = table;
        this.encoding = encoding;
    }

    Set<K> keySet() {
        return new SetView<>(row -> encoding.key(row.key())) {
            @Override
            public boolean contains(Object key) {
                return map.containsKey(key);
            }

            @Override
            public boolean remove(Object key) {
                return map.remove(key) != null;
            }

            @Override
            Optional<Row> find(Object key) {
                return findRow(key);
            }
        };
    }

    Set<Entry<K, V>> entrySet() {
        return new SetView<>(WriteThroughEntry::new) {
            @Override
            public boolean contains(Object other) {
                return other instanceof Entry<?, ?> entry
                        && table.lookUp(encoding.key(entry.getKey()))
                                .filter(encoding.hasValue(entry.getValue()))
                                .isPresent();
            }

            @Override
            public boolean remove(Object other) {
                return other instanceof Entry<?, ?> entry && map.remove(entry.getKey(), entry.getValue());
            }

            @Override
            Optional<Row> find(Object other) {
                return other instanceof Entry<?, ?> entry
                        ? findRow(entry.getKey()).filter(encoding.hasValue(entry.getValue()))
                        : Optional.empty();
            }
        };
    }

    Collection<V> values() {
        return new AbstractCollection<>() {
            @Override
            public Iterator<V> iterator() {
                return new RowIterator<>(encoding::value);
            }

            @Override
            public boolean contains(Object value) {
                return map.containsValue(value);
            }

            @Override
            public boolean remove(Object value) {
                return removeFirst(encoding.hasValue(value));
            }

            @Override
            public boolean removeIf(Predicate<? super V> filter) {
                return removeRows(row -> filter.test(encoding.value(row)));
            }

            @Override
            public boolean removeAll(Collection<?> values) {
                requireNonNull(values, "values");
                return removeMatches(row -> values.contains(encoding.value(row)), MapViews.this::removeEntry);
            }

            @Override
            public boolean retainAll(Collection<?> values) {
                requireNonNull(values, "values");
                return removeMatches(row -> !values.contains(encoding.value(row)), MapViews.this::removeEntry);
            }

            @Override
            public Spliterator<V> spliterator() {
                return concurrent(iterator());
            }

            @Override
            public int size() {
                return map.size();
            }

            @Override
            public void clear() {
                map.clear();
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
            return removeRows(row -> filter.test(element.apply(row)));
        }

        /** Returns the row of an element in this node's replica. */
        abstract Optional<Row> find(Object wanted);

        /** Iterates over the smaller of the two collections, as the inherited method does. */
        @Override
        public boolean removeAll(Collection<?> others) {
            int count = others.size();
            table.catchUp();
            if (table.count(KeyRange.all()) <= count) {
                return removeMatches(row -> others.contains(element.apply(row)), this::removeElement);
            }
            Map<Key, Object> found = new HashMap<>();
            Iterator<Row> rows = others.stream()
                    .flatMap(other -> find(other).filter(row -> found.putIfAbsent(row.key(), other) == null).stream())
                    .iterator();
            return removeRows(rows, row -> true, key -> remove(requireNonNull(found.get(key))));
        }

        @Override
        public boolean retainAll(Collection<?> others) {
            requireNonNull(others, "others");
            return removeMatches(row -> !others.contains(element.apply(row)), this::removeElement);
        }

        private boolean removeElement(Row row) {
            return remove(element.apply(row));
        }

        @Override
        public Spliterator<E> spliterator() {
            return concurrent(iterator());
        }

        @Override
        public int size() {
            return map.size();
        }

        @Override
        public void clear() {
            map.clear();
        }
    }

    private final class RowIterator<E> implements Iterator<E> {

        private final Iterator<Row> rows = table.rows(KeyRange.all());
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
            table.awaitWrites(key);
            table.commit(Transaction.builder().delete(table.name(), key));
            last = Optional.empty();
        }
    }

    @SuppressWarnings("serial") // The map is not serializable.
    private final class WriteThroughEntry extends SimpleEntry<K, V> {

        WriteThroughEntry(Row row) {
            super(encoding.key(row.key()), encoding.value(row));
        }

        @Override
        public V setValue(V value) {
            requireNonNull(value, "value");
            map.compute(getKey(), (key, old) -> value);
            return super.setValue(value);
        }
    }

    /** Removes the rows that match the predicate. Skips a row that is written between the test and the removal. */
    private boolean removeRows(Predicate<Row> matches) {
        return removeRows(table.rows(KeyRange.all()), matches, written -> false);
    }

    /**
     * Removes the rows that match the predicate. A row that is written meanwhile is tested again, and removed singly.
     */
    private boolean removeMatches(Predicate<Row> matches, Predicate<Row> remove) {
        return removeRows(
                table.rows(KeyRange.all()),
                matches,
                key -> table.get(key, Deadline.forRequest())
                        .filter(matches.and(remove))
                        .isPresent());
    }

    private boolean removeRows(Iterator<Row> rows, Predicate<Row> matches, Predicate<Key> retry) {
        return BulkUpdate.run(
                table,
                rows,
                row -> Optional.of(row)
                        .filter(matches)
                        .map(match -> WriteBatch.Write.ifUnchanged(
                                table, row, Transaction.builder().delete(table.name(), row.key()), 0)),
                retry);
    }

    private boolean removeEntry(Row row) {
        return map.remove(encoding.key(row.key()), encoding.value(row));
    }

    private Optional<Row> findRow(Object key) {
        Key row;
        try {
            row = encoding.key(key);
        } catch (ClassCastException | IllegalArgumentException cannotBeAKey) {
            return Optional.empty();
        }
        return encoding.checkedIfAbsent(row, table.get(row, Deadline.forRequest()));
    }

    /** Like {@link #removeRows(Predicate)}, but stops after one removal. */
    private boolean removeFirst(Predicate<Row> matches) {
        return table.scan(KeyRange.all())
                .filter(matches)
                .anyMatch(row -> table.tryCommit(
                        Transaction.builder()
                                .ifRevision(table.name(), row.key(), row.revision())
                                .delete(table.name(), row.key()),
                        Deadline.forRequest()));
    }
}
