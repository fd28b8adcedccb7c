package org.consort.config;

import java.util.Collections;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.consort.internal.Utf8;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/** The shared properties of a configuration or an event. As in Config Admin, the letter case of keys is ignored. */
record Values(Map<String, Value> byKey) {

    static final int LIMIT_BYTES = 256 << 10;
    static final Values NONE = new Values(Map.of());

    Values {
        Map<String, Value> sorted = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        sorted.putAll(byKey);
        byKey = Collections.unmodifiableMap(sorted);
    }

    static SortedSet<String> newKeySet() {
        return new TreeSet<>(String.CASE_INSENSITIVE_ORDER);
    }

    /** Returns the keys whose values differ, or that only one side has. */
    SortedSet<String> differences(Values other) {
        SortedSet<String> keys = newKeySet();
        keys.addAll(byKey.keySet());
        keys.addAll(other.byKey.keySet());
        keys.removeIf(key -> Objects.equals(byKey.get(key), other.byKey.get(key)));
        return keys;
    }

    /** Returns these values with the changes that lead from {@code before} to {@code after}. */
    Values changed(Values before, Values after) {
        Map<String, Value> next = new TreeMap<>(String.CASE_INSENSITIVE_ORDER);
        next.putAll(byKey);
        before.differences(after).forEach(key -> next.compute(key, (same, old) -> after.byKey.get(key)));
        return new Values(next);
    }

    Values without(Predicate<String> keys) {
        Map<String, Value> rest = new TreeMap<>(byKey);
        rest.keySet().removeIf(keys);
        return new Values(rest);
    }

    /**
     * Returns this object.
     *
     * @throws IllegalArgumentException if the values can't be stored
     */
    Values checked() {
        int bytes = write(new ByteWriter()).length();
        if (bytes > LIMIT_BYTES) {
            throw new IllegalArgumentException("the values have " + bytes + " bytes, and the limit is " + LIMIT_BYTES);
        }
        return this;
    }

    ByteWriter write(ByteWriter out) {
        return out.putList(
                byKey.entrySet(),
                (same, entry) -> out.putBytes(Utf8.encode(entry.getKey()))
                        .putText(entry.getValue().type())
                        .putList(entry.getValue().items(), (also, item) -> out.putBytes(Utf8.encode(item))));
    }

    static Values read(ByteReader in) {
        Map<String, Value> byKey = new TreeMap<>();
        for (int left = in.count(LIMIT_BYTES, 1); left > 0; left--) {
            byKey.put(text(in), new Value(in.getText(), in.getList(LIMIT_BYTES, Values::text)));
        }
        return new Values(byKey);
    }

    static void writeOptional(Optional<Values> values, ByteWriter out) {
        out.putFlag(values.isPresent());
        values.ifPresent(present -> present.write(out));
    }

    static Optional<Values> readOptional(ByteReader in) {
        return in.getFlag() ? Optional.of(read(in)) : Optional.empty();
    }

    private static String text(ByteReader in) {
        return in.getText(LIMIT_BYTES);
    }
}
