package org.consort.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;
import org.consort.Registration;
import org.junit.jupiter.api.Test;

class IntervalTreeTest {

    private static final int MANY = 20_000;

    private int comparisons;
    private final IntervalTree<Integer, Interval> tree = new IntervalTree<>((one, other) -> {
        comparisons++;
        return one.compareTo(other);
    });

    private record Interval(int from, int to, int number) {

        boolean contains(int first, int last) {
            return from <= last && to > first;
        }
    }

    @Test
    void a_search_for_any_match_does_not_visit_all_overlapping_intervals() {
        IntStream.range(0, MANY).forEach(i -> tree.add(i, 2 * MANY, new Interval(i, 2 * MANY, i)));
        comparisons = 0;

        assertTrue(tree.anyMatch(MANY, MANY, interval -> interval.number() == 2));

        assertTrue(comparisons < 100, comparisons + " comparisons");
    }

    @Test
    void find_returns_the_same_intervals_as_a_linear_search() {
        Random random = new Random(5);
        List<Interval> all = new ArrayList<>();
        List<Registration> registrations = new ArrayList<>();
        for (int step = 0; step < 5_000; step++) {
            if (all.isEmpty() || random.nextInt(5) < 3) {
                int from = random.nextInt(100);
                Interval added = new Interval(from, from + 1 + random.nextInt(1 + random.nextInt(100)), step);
                all.add(added);
                registrations.add(tree.add(added.from(), added.to(), added));
            } else {
                int removed = random.nextInt(all.size());
                all.remove(removed);
                registrations.remove(removed).close();
            }
            int first = random.nextInt(220) - 10;
            int last = first + random.nextInt(5);
            assertEquals(
                    sorted(all).stream()
                            .filter(interval -> interval.contains(first, last))
                            .toList(),
                    tree.find(first, last));
            assertEquals(all.isEmpty(), tree.isEmpty());
        }
        assertEquals(sorted(all), tree.values());
    }

    private static List<Interval> sorted(List<Interval> all) {
        return all.stream()
                .sorted(Comparator.comparing(Interval::from).thenComparing(Interval::number))
                .toList();
    }

    @Test
    void find_add_and_remove_need_few_comparisons_in_a_large_tree() {
        List<Registration> registrations = IntStream.range(0, MANY)
                .mapToObj(i -> tree.add(i, i + 1, new Interval(i, i + 1, i)))
                .toList();
        tree.add(0, MANY, new Interval(0, MANY, MANY));
        int most = 0;
        for (int i = 0; i < MANY; i += 7) {
            comparisons = 0;
            assertEquals(2, tree.find(i, i).size());
            registrations.get(i).close();
            tree.add(i, i + 1, new Interval(i, i + 1, i));
            most = Math.max(most, comparisons);
        }
        assertTrue(most < 1_000, most + " comparisons for one of " + MANY);
    }
}
