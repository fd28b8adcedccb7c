package org.consort.database;

import java.util.Objects;
import java.util.Optional;

/**
 * A range of keys.
 *
 * @param from the lower bound, inclusive
 * @param to the upper bound, exclusive; empty if there is none
 */
public record KeyRange(Key from, Optional<Key> to) {

    /**
     * Checks the order.
     *
     * @throws IllegalArgumentException if the range ends before it begins, or is empty
     */
    public KeyRange {
        Objects.requireNonNull(from, "from");
        if (to.isPresent() && to.get().compareTo(from) <= 0) {
            throw new IllegalArgumentException(
                    "the range from " + from + " to " + to.get() + " is empty: its end must be greater than its start");
        }
    }

    /** Returns the range that contains all keys. */
    public static KeyRange all() {
        return new KeyRange(Key.FIRST, Optional.empty());
    }

    /** The keys from {@code from} (inclusive) to {@code to} (exclusive). */
    public static KeyRange of(Key from, Key to) {
        return new KeyRange(from, Optional.of(to));
    }

    /** Like {@link #of(Key, Key)}, with strings as keys. */
    public static KeyRange of(String from, String to) {
        return of(Key.of(from), Key.of(to));
    }

    /** All keys that are greater than or equal to this one. */
    public static KeyRange from(Key from) {
        return new KeyRange(from, Optional.empty());
    }

    /** Returns the range that contains only the given key. */
    public static KeyRange only(Key key) {
        return key.length() == Key.LIMIT ? prefix(key) : of(key, key.next());
    }

    /** Returns the range of all keys that begin with the given prefix. */
    public static KeyRange prefix(Key prefix) {
        return new KeyRange(prefix, prefix.behind());
    }

    /** Returns the range of all keys that begin with the given string. */
    public static KeyRange prefix(String prefix) {
        return prefix(Key.of(prefix));
    }

    /** Returns true if the key is in this range. */
    public boolean contains(Key key) {
        return from.compareTo(key) <= 0 && to.map(end -> key.compareTo(end) < 0).orElse(true);
    }

    /** A human-readable description of the range. */
    @Override
    public String toString() {
        return "[" + (from.length() == 0 ? "" : from) + ", "
                + to.map(Key::toString).orElse("") + ")";
    }
}
