package org.consort.internal;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * An immutable map from names to numbers, sorted by name. It is backed by two arrays, which take half the memory of a
 * tree. That matters because members keep large values for a long time.
 *
 * <p>The equilibrium model keeps a node's proposals in such maps. The class is in the API's bundle, so that they
 * survive an update of the model.
 */
public final class NumberMap extends AbstractMap<String, Long> {

    /** The map without names. */
    public static final NumberMap EMPTY = new NumberMap(new String[0], new long[0]);

    private final String[] names;
    private final long[] numbers;

    private NumberMap(String[] names, long[] numbers) {
        this.names = names;
        this.numbers = numbers;
    }

    /** Returns a map with the same entries. */
    public static NumberMap of(Map<String, Long> map) {
        if (map instanceof NumberMap same) {
            return same;
        }
        SortedMap<String, Long> sorted = new TreeMap<>(map);
        return new NumberMap(
                sorted.keySet().toArray(String[]::new),
                sorted.values().stream().mapToLong(Long::longValue).toArray());
    }

    /** Wraps the arrays without copying them. The names must be sorted and free of duplicates. */
    public static NumberMap ofSorted(String[] names, long[] numbers) {
        return new NumberMap(names, numbers);
    }

    /** Returns a map that shares this map's names, with one new number for each. The array is not copied. */
    public NumberMap withNumbers(long[] others) {
        return new NumberMap(names, others);
    }

    /**
     * Returns the union of both maps. A name that occurs in both gets the greater number. This map's arrays are copied
     * in bulk, so the other map should be the smaller one.
     */
    public NumberMap join(NumberMap other) {
        int added = other.namesMissingFrom(this).size();
        String[] all = added == 0 ? names : new String[names.length + added];
        long[] greatest = new long[all.length];
        int from = 0;
        int to = 0;
        for (int j = 0; j < other.names.length; j++) {
            int at = find(other.names[j], from);
            int end = at < 0 ? ~at : at + 1;
            copy(from, end, all, greatest, to);
            to += end - from;
            from = end;
            if (at < 0) {
                all[to] = other.names[j];
                greatest[to++] = other.numbers[j];
            } else {
                greatest[to - 1] = Math.max(numbers[at], other.numbers[j]);
            }
        }
        copy(from, names.length, all, greatest, to);
        return new NumberMap(all, greatest);
    }

    private void copy(int from, int end, String[] intoNames, long[] intoNumbers, int to) {
        if (intoNames != names) {
            System.arraycopy(names, from, intoNames, to, end - from);
        }
        System.arraycopy(numbers, from, intoNumbers, to, end - from);
    }

    /** Returns the names of this map that the other map lacks. */
    public List<String> namesMissingFrom(NumberMap other) {
        List<String> missing = new ArrayList<>();
        int from = 0;
        for (String name : names) {
            int at = other.find(name, from);
            if (at < 0) {
                missing.add(name);
            }
            from = at < 0 ? ~at : at + 1;
        }
        return missing;
    }

    /** Returns the total length of the names. */
    public long characters() {
        long sum = 0;
        for (String name : names) {
            sum += name.length();
        }
        return sum;
    }

    /** Returns the number of names in this map that the other map lacks or maps to a smaller number. */
    public int beyond(NumberMap other) {
        int more = 0;
        int from = 0;
        for (int i = 0; i < names.length; i++) {
            int at = names == other.names ? i : other.find(names[i], from);
            more += at < 0 || other.numbers[at] < numbers[i] ? 1 : 0;
            from = at < 0 ? ~at : at + 1;
        }
        return more;
    }

    /**
     * Searches as {@link Arrays#binarySearch} does, from an index on. It tries that index first, because maps that are
     * compared often have the same names.
     */
    private int find(String name, int from) {
        return from < names.length && names[from].equals(name)
                ? from
                : Arrays.binarySearch(names, from, names.length, name);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof NumberMap map
                ? Arrays.equals(numbers, map.numbers) && Arrays.equals(names, map.names)
                : super.equals(other);
    }

    @Override
    public int hashCode() {
        return super.hashCode();
    }

    @Override
    public void forEach(BiConsumer<? super String, ? super Long> action) {
        for (int i = 0; i < names.length; i++) {
            action.accept(names[i], numbers[i]);
        }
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
