package org.consort;

import java.util.Collections;
import java.util.List;
import java.util.NoSuchElementException;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.StringJoiner;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;

/**
 * Named values that describe a group, a model, a protocol or a transport at one moment. Each value is a number, a flag,
 * a text, a list of texts, or a {@link Histogram}. Immutable.
 *
 * <p>Statistics are for monitoring, and their names may change in any release. To make a decision, use
 * {@link Group#status} instead.
 */
public final class Statistics {

    /** Statistics without any values. */
    public static final Statistics NONE = builder().build();

    private final SortedMap<String, Object> values;

    private Statistics(SortedMap<String, Object> values) {
        this.values = Collections.unmodifiableSortedMap(new TreeMap<>(values));
    }

    /** Returns a builder without any values. */
    public static Builder builder() {
        return new Builder();
    }

    /** The names of all values, sorted. */
    public Set<String> names() {
        return values.keySet();
    }

    /** Returns true if there is a value of any type with this name. */
    public boolean has(String name) {
        return values.containsKey(name);
    }

    /**
     * Returns a counter or a gauge. Its name ends with its unit, if it has one.
     *
     * @throws NoSuchElementException if there is no number with this name
     */
    public long number(String name) {
        return find(name, Long.class).orElseThrow(() -> missing("number", name));
    }

    /** Returns a counter or a gauge, or the fallback if there is no number with this name. */
    public long number(String name, long fallback) {
        return find(name, Long.class).orElse(fallback);
    }

    /** Returns a flag, or the fallback if there is no flag with this name. */
    public boolean flag(String name, boolean fallback) {
        return find(name, Boolean.class).orElse(fallback);
    }

    /** Returns a list of texts. The result is empty if there is no list with this name. */
    public List<String> list(String name) {
        return find(name, Texts.class).map(Texts::items).orElse(List.of());
    }

    /** Returns a histogram, if there is one with this name. */
    public Optional<Histogram> histogram(String name) {
        return find(name, Histogram.class);
    }

    /**
     * Returns a value of any type, formatted for people.
     *
     * @throws NoSuchElementException if there is no value with this name
     */
    public String text(String name) {
        return find(name, Object.class)
                .orElseThrow(() -> missing("value", name))
                .toString();
    }

    /** Returns a value of any type, formatted for people, or the fallback if there is no value with this name. */
    public String text(String name, String fallback) {
        return find(name, Object.class).map(Object::toString).orElse(fallback);
    }

    /** Returns a new map with all values, formatted for people. */
    public SortedMap<String, String> toMap() {
        SortedMap<String, String> texts = new TreeMap<>();
        values.forEach((name, value) -> texts.put(name, value.toString()));
        return texts;
    }

    @Override
    public String toString() {
        return values.toString();
    }

    private <T> Optional<T> find(String name, Class<T> type) {
        return Optional.ofNullable(values.get(name)).filter(type::isInstance).map(type::cast);
    }

    private NoSuchElementException missing(String type, String name) {
        return new NoSuchElementException("the statistics have no " + type + " named '" + name + "': " + this);
    }

    private record Texts(List<String> items) {
        @Override
        public String toString() {
            return String.join(",", items);
        }
    }

    /**
     * A distribution of measured durations, as a count for each of several buckets.
     *
     * @param unit the unit of the bounds: microseconds or milliseconds
     * @param bounds the exclusive upper bounds of the buckets, in ascending order
     * @param counts the number of durations in each bucket, not cumulative. There is one more count than there are
     *     bounds, for the durations that are at least as long as the last bound
     */
    public record Histogram(TimeUnit unit, List<Long> bounds, List<Long> counts) {

        /**
         * Copies the lists.
         *
         * @throws IllegalArgumentException if the unit or the number of counts is wrong
         */
        public Histogram {
            bounds = List.copyOf(bounds);
            counts = List.copyOf(counts);
            if (unit != TimeUnit.MICROSECONDS && unit != TimeUnit.MILLISECONDS) {
                throw new IllegalArgumentException("the unit must be microseconds or milliseconds, not " + unit);
            }
            if (counts.size() != bounds.size() + 1) {
                throw new IllegalArgumentException(
                        bounds.size() + " bounds need " + (bounds.size() + 1) + " counts, not " + counts.size());
            }
        }

        /** Returns a text such as {@code <50us:3 <100us:7 more:0}. */
        @Override
        public String toString() {
            String symbol = unit == TimeUnit.MILLISECONDS ? "ms:" : "us:";
            StringJoiner text = new StringJoiner(" ");
            for (int i = 0; i < bounds.size(); i++) {
                text.add("<" + bounds.get(i) + symbol + counts.get(i));
            }
            return text.add("more:" + counts.get(bounds.size())).toString();
        }
    }

    /** Collects values. A value replaces an earlier value with the same name. Not thread-safe. */
    public static final class Builder {

        private final SortedMap<String, Object> values = new TreeMap<>();

        private Builder() {}

        /** Adds a counter or a gauge. */
        public Builder put(String name, long number) {
            return add(name, number);
        }

        /** Adds a flag. */
        public Builder put(String name, boolean flag) {
            return add(name, flag);
        }

        /** Adds a text. */
        public Builder put(String name, String text) {
            return add(name, text);
        }

        /** Adds a copy of a list of texts. */
        public Builder put(String name, List<String> texts) {
            return add(name, new Texts(List.copyOf(texts)));
        }

        /** Adds a histogram. */
        public Builder put(String name, Histogram histogram) {
            return add(name, histogram);
        }

        /** Adds all values of other statistics. */
        public Builder putAll(Statistics other) {
            values.putAll(other.values);
            return this;
        }

        /** Returns the values that were added so far. */
        public Statistics build() {
            return new Statistics(values);
        }

        private Builder add(String name, Object value) {
            values.put(name, Objects.requireNonNull(value, name));
            return this;
        }
    }
}
