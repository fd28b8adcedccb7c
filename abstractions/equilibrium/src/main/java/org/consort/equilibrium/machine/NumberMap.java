package org.consort.equilibrium.machine;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.Arrays;
import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.consort.internal.ComputedList;
import org.jspecify.annotations.Nullable;

/**
 * An immutable map from names to numbers, sorted by name. It is backed by two arrays, which take half the memory of a
 * tree. That matters because members keep large values for a long time.
 */
final class NumberMap extends AbstractMap<String, Long> {

    static final NumberMap EMPTY = new NumberMap(new String[0], new long[0]);

    private final String[] names;
    private final long[] numbers;

    private NumberMap(String[] names, long[] numbers) {
        this.names = names;
        this.numbers = numbers;
    }

    static NumberMap of(Map<String, Long> map) {
        if (map instanceof NumberMap same) {
            return same;
        }
        SortedMap<String, Long> sorted = new TreeMap<>(map);
        return new NumberMap(
                sorted.keySet().toArray(String[]::new),
                sorted.values().stream().mapToLong(Long::longValue).toArray());
    }

    /** Wraps the arrays without copying them. The names must be sorted and free of duplicates. */
    static NumberMap ofSorted(String[] names, long[] numbers) {
        return new NumberMap(names, numbers);
    }

    /** Returns the union of both maps. A name that occurs in both gets the greater number. */
    NumberMap join(NumberMap other) {
        String[] all = new String[names.length + other.names.length];
        long[] greatest = new long[all.length];
        int size = 0;
        int i = 0;
        int j = 0;
        while (i < names.length || j < other.names.length) {
            int order = i == names.length ? 1 : j == other.names.length ? -1 : names[i].compareTo(other.names[j]);
            all[size] = order <= 0 ? names[i] : other.names[j];
            greatest[size] =
                    order < 0 ? numbers[i] : order > 0 ? other.numbers[j] : Math.max(numbers[i], other.numbers[j]);
            size++;
            i += order <= 0 ? 1 : 0;
            j += order >= 0 ? 1 : 0;
        }
        return new NumberMap(Arrays.copyOf(all, size), Arrays.copyOf(greatest, size));
    }

    /** Returns the total length of the names. */
    long characters() {
        long sum = 0;
        for (String name : names) {
            sum += name.length();
        }
        return sum;
    }

    /** Returns the number of names in this map that the other map lacks or maps to a smaller number. */
    int beyond(NumberMap other) {
        int more = 0;
        int j = 0;
        for (int i = 0; i < names.length; i++) {
            while (j < other.names.length && other.names[j].compareTo(names[i]) < 0) {
                j++;
            }
            boolean has = j < other.names.length && other.names[j].equals(names[i]) && other.numbers[j] >= numbers[i];
            more += has ? 0 : 1;
        }
        return more;
    }

    @Override
    public @Nullable Long get(@Nullable Object name) {
        int at = name instanceof String text ? Arrays.binarySearch(names, text) : -1;
        return at < 0 ? null : numbers[at];
    }

    @Override
    public boolean containsKey(@Nullable Object name) {
        return get(name) != null;
    }

    @Override
    public int size() {
        return names.length;
    }

    @Override
    public Set<Entry<String, Long>> entrySet() {
        return new AbstractSet<>() {
            @Override
            public int size() {
                return names.length;
            }

            @Override
            public Iterator<Entry<String, Long>> iterator() {
                return ComputedList.of(names.length, i -> Map.entry(names[i], numbers[i]))
                        .iterator();
            }
        };
    }
}
