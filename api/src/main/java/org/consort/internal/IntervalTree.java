package org.consort.internal;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Predicate;
import org.consort.Registration;
import org.jspecify.annotations.Nullable;

/**
 * An index of values by key interval, used for example for watches. The cost of a search or a change depends on the
 * number of matches, and only logarithmically on the size of the tree. Thread-safe: a search sees all changes that
 * completed before it began.
 */
public final class IntervalTree<K, V> {

    /**
     * A value with its key interval, from {@code from} (inclusive) to {@code to} (exclusive). {@code number} is the
     * order of insertion.
     */
    private record Interval<K, V>(K from, K to, V value, long number) {

        /**
         * Returns the treap priority. It is pseudo-random, so that the tree is balanced, but it is the same in every
         * run.
         */
        long priority() {
            return new SplittableRandom(number).nextLong();
        }
    }

    /**
     * The root node of a subtree. Immutable.
     *
     * @param end the greatest {@link Interval#to} in this subtree
     */
    private record Node<K, V>(
            Interval<K, V> interval,
            K end,
            @Nullable Node<K, V> left,
            @Nullable Node<K, V> right) {}

    private final Comparator<? super K> order;
    private final AtomicReference<@Nullable Node<K, V>> root = new AtomicReference<>();
    private final AtomicLong numbers = new AtomicLong();

    /** Creates an empty tree with this key order. */
    public IntervalTree(Comparator<? super K> order) {
        this.order = order;
    }

    /**
     * Adds a value for the keys from {@code from} (inclusive) to {@code to} (exclusive). Closing the registration
     * removes it.
     */
    public Registration add(K from, K to, V value) {
        Interval<K, V> added = new Interval<>(from, to, value, numbers.incrementAndGet());
        root.updateAndGet(all -> join(join(before(all, added), node(added, null, null)), after(all, added)));
        return () -> root.updateAndGet(all -> join(before(all, added), after(all, added)));
    }

    /** Returns true if the tree contains no values. */
    public boolean isEmpty() {
        return root.get() == null;
    }

    /**
     * Returns all values, sorted by the start key of their interval, and then by the order in which they were added.
     */
    public List<V> values() {
        List<V> all = new ArrayList<>();
        addAll(root.get(), all);
        return all;
    }

    /**
     * The values whose intervals contain a key from {@code first} to {@code last}, both included, in the order of
     * {@link #values}.
     */
    public List<V> find(K first, K last) {
        List<V> found = new ArrayList<>();
        anyMatch(first, last, value -> !found.add(value));
        return found;
    }

    /** Tests the values that {@link #find} would return, in the same order, and stops at the first one that matches. */
    public boolean anyMatch(K first, K last, Predicate<? super V> test) {
        return anyMatch(root.get(), first, last, test);
    }

    private static <K, V> void addAll(@Nullable Node<K, V> part, List<V> all) {
        if (part != null) {
            addAll(part.left(), all);
            all.add(part.interval().value());
            addAll(part.right(), all);
        }
    }

    private boolean anyMatch(@Nullable Node<K, V> part, K first, K last, Predicate<? super V> test) {
        if (part == null || order.compare(part.end(), first) <= 0) {
            return false;
        }
        if (anyMatch(part.left(), first, last, test)) {
            return true;
        }
        Interval<K, V> interval = part.interval();
        if (order.compare(interval.from(), last) > 0) {
            return false;
        }
        return (order.compare(interval.to(), first) > 0 && test.test(interval.value()))
                || anyMatch(part.right(), first, last, test);
    }

    /** Returns a tree with the intervals of the subtree {@code part} that sort before {@code at}. */
    private @Nullable Node<K, V> before(@Nullable Node<K, V> part, Interval<K, V> at) {
        if (part == null) {
            return null;
        }
        return compare(part.interval(), at) < 0
                ? node(part.interval(), part.left(), before(part.right(), at))
                : before(part.left(), at);
    }

    /** Returns a tree with the intervals of the subtree {@code part} that sort after {@code at}. */
    private @Nullable Node<K, V> after(@Nullable Node<K, V> part, Interval<K, V> at) {
        if (part == null) {
            return null;
        }
        return compare(part.interval(), at) > 0
                ? node(part.interval(), after(part.left(), at), part.right())
                : after(part.right(), at);
    }

    /** Merges two subtrees. All intervals of {@code left} must sort before all intervals of {@code right}. */
    private @Nullable Node<K, V> join(@Nullable Node<K, V> left, @Nullable Node<K, V> right) {
        if (left == null || right == null) {
            return left == null ? right : left;
        }
        return left.interval().priority() > right.interval().priority()
                ? node(left.interval(), left.left(), join(left.right(), right))
                : node(right.interval(), join(left, right.left()), right.right());
    }

    private Node<K, V> node(Interval<K, V> interval, @Nullable Node<K, V> left, @Nullable Node<K, V> right) {
        K end = interval.to();
        if (left != null && order.compare(left.end(), end) > 0) {
            end = left.end();
        }
        if (right != null && order.compare(right.end(), end) > 0) {
            end = right.end();
        }
        return new Node<>(interval, end, left, right);
    }

    private int compare(Interval<K, V> one, Interval<K, V> other) {
        int byKey = order.compare(one.from(), other.from());
        return byKey != 0 ? byKey : Long.compare(one.number(), other.number());
    }
}
