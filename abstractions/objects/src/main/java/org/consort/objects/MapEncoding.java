package org.consort.objects;

import static java.util.Objects.requireNonNull;

import java.util.Arrays;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import org.consort.PlainText;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.Row;
import org.consort.models.encoding.PlainEncoding;
import org.jspecify.annotations.Nullable;

/** Converts between the entries of a {@link DistributedMap} and the rows of its table. Thread-safe. */
final class MapEncoding<K, V> {

    private final Table table;
    private final Codec<K> keys;
    private final Codec<V> values;
    private volatile boolean isKeyTypeChecked;

    MapEncoding(Table table, Codec<K> keys, Codec<V> values) {
        this.table = table;
        this.keys = BuiltInCodec.forKeys(requireNonNull(keys, "keys"));
        this.values = requireNonNull(values, "values");
    }

    /**
     * Encodes a map key as a row key. A row key cannot be empty, so a zero byte is prepended to an empty key, and also
     * to any key that already begins with a zero byte.
     */
    @SuppressWarnings("unchecked") // The codec throws ClassCastException for another type, as Map allows.
    Key key(Object key) {
        byte[] bytes = keys.encode((K) requireNonNull(key, "key"));
        return bytes.length > 0 && bytes[0] != 0 ? Key.of(bytes) : Table.append(Key.of(new byte[1]), bytes);
    }

    /** Returns the result of a read, unless the row is absent only because the key has the wrong type. */
    Optional<Row> checkedIfAbsent(Key key, Optional<Row> row) {
        if (row.isEmpty()) {
            checkKeyType(key);
        }
        return row;
    }

    /** Throws if the table contains keys of another type, in which case a key could wrongly appear to be absent. */
    void checkKeyType(Key key) {
        if (!isKeyTypeChecked
                && keys instanceof BuiltInCodec<K> codec
                && codec.type() != byte[].class
                && table.count(KeyRange.all()) > 0) {
            KeyRange own = codec.hasHeader()
                    ? KeyRange.prefix(Key.of(Arrays.copyOf(key.bytes(), PlainEncoding.HEADER_BYTES)))
                    : new KeyRange(Key.FIRST, Optional.of(Key.of(new byte[] {PlainEncoding.MARKER})));
            for (KeyRange range : List.of(KeyRange.all(), KeyRange.from(own.to().orElseThrow()))) {
                RowPages.first(table, range)
                        .filter(row -> !own.contains(row.key()))
                        .ifPresent(row -> key(row.key()));
            }
            // Once the table has a key of this type, no further check is needed, because writers with other key types
            // then fail this check.
            isKeyTypeChecked = RowPages.first(table, own).isPresent();
        }
    }

    K key(Key key) {
        byte[] bytes = key.bytes();
        return keys.decode(bytes[0] == 0 ? Arrays.copyOfRange(bytes, 1, bytes.length) : bytes);
    }

    @SuppressWarnings("unchecked") // The codec throws ClassCastException for a value of another type, as Map allows.
    byte[] bytes(Object value) {
        return values.encode((V) requireNonNull(value, "value"));
    }

    /**
     * Returns the bytes that replace a stored value, or null if the function returns null. They keep the components
     * that this release does not know.
     *
     * @param known the stored value, which shows that it can be decoded
     */
    byte @Nullable [] updated(byte[] stored, V known, Function<V, @Nullable V> function) {
        if (values instanceof BuiltInCodec<V> builtIn && builtIn.hasHeader()) {
            return builtIn.update(stored, function);
        }
        V value = function.apply(known);
        return value == null ? null : bytes(value);
    }

    /** Like {@link #updated}, for a value that does not depend on the stored one. */
    byte[] replaced(Row stored, V value) {
        return requireNonNull(updated(Table.bytes(stored), value(stored), old -> value));
    }

    V decode(byte[] bytes) {
        return requireNonNull(values.decode(bytes), "the codec has decoded a value as null");
    }

    V value(Row row) {
        try {
            return decode(Table.bytes(row));
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "can't decode the value of key " + PlainText.line(row.key().toString()) + " in table '"
                            + table.name()
                            + "'. If a write was to return it as the previous value, that write has taken effect. Cause: "
                            + e.getMessage(),
                    e);
        }
    }

    @Nullable
    V valueOrNull(Optional<Row> row) {
        return row.isPresent() ? value(row.get()) : null;
    }

    Predicate<Row> hasValue(Object wanted) {
        byte[] bytes = bytes(wanted);
        return row -> {
            V stored = value(row);
            if (matches(stored, wanted, bytes)) {
                return true;
            }
            if (!matches(value(row), stored, bytes(stored))) {
                // The value does not even match itself, so a caller that reads it and retries would loop forever.
                throw new IllegalArgumentException(
                        "values of " + stored.getClass().getName()
                                + " can't be compared, because they differ each time that they are read: use compute, or give the class an equals method that ignores that");
            }
            return false;
        };
    }

    private boolean matches(V stored, Object other, byte[] otherBytes) {
        return Objects.deepEquals(other, stored) || Arrays.equals(otherBytes, bytes(stored));
    }
}
