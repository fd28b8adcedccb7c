package org.consort.database.machine;

import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.consort.Registration;
import org.consort.database.KeyRange;
import org.consort.internal.IntervalTree;

/**
 * An index of lock scopes by their key ranges. Scopes with the same keys form one queue, oldest request first, so that
 * a search can skip thousands of them at once. Accessed only on the group's thread.
 */
final class ScopeIndex {

    /** A sentinel that compares greater than all keys. */
    private static final byte[] END = new byte[0];

    private static final Comparator<LockScope> OLDEST_FIRST = Comparator.comparing(LockScope::hold);

    private record RangeQueue(NavigableSet<LockScope> scopes, Registration registration) {}

    private final NavigableMap<byte[], NavigableSet<LockScope>> points = new TreeMap<>(Arrays::compareUnsigned);
    private final IntervalTree<byte[], NavigableSet<LockScope>> ranges = new IntervalTree<>(ScopeIndex::compare);
    /**
     * The queue of scopes for each key range. Must never be iterated, because the iteration order is not deterministic.
     */
    private final Map<KeyRange, RangeQueue> rangeQueues = new HashMap<>();

    private static int compare(byte[] one, byte[] other) {
        return one == END || other == END
                ? Boolean.compare(one == END, other == END)
                : Arrays.compareUnsigned(one, other);
    }

    boolean isEmpty() {
        return points.isEmpty() && ranges.isEmpty();
    }

    /** Adds a scope. If a lock names the same keys twice, the index keeps one of the two scopes. */
    void add(LockScope scope) {
        if (scope.isPoint()) {
            points.computeIfAbsent(scope.from(), key -> new TreeSet<>(OLDEST_FIRST))
                    .add(scope);
        } else {
            rangeQueues
                    .computeIfAbsent(scope.range(), range -> newQueue(scope))
                    .scopes()
                    .add(scope);
        }
    }

    private RangeQueue newQueue(LockScope scope) {
        NavigableSet<LockScope> scopes = new TreeSet<>(OLDEST_FIRST);
        return new RangeQueue(scopes, ranges.add(scope.from(), scope.to().orElse(END), scopes));
    }

    void remove(LockScope scope) {
        if (scope.isPoint()) {
            NavigableSet<LockScope> queue = points.get(scope.from());
            if (queue != null && queue.remove(scope) && queue.isEmpty()) {
                points.remove(scope.from());
            }
            return;
        }
        KeyRange range = scope.range();
        RangeQueue queue = rangeQueues.get(range);
        if (queue != null && queue.scopes().remove(scope) && queue.scopes().isEmpty()) {
            rangeQueues.remove(range);
            queue.registration().close();
        }
    }

    /**
     * Returns true if the predicate accepts any scope that overlaps {@code with} and was requested before the lock with
     * the ID {@code before}.
     */
    boolean any(LockScope with, long before, Predicate<LockScope> such) {
        if (isEmpty()) {
            return false;
        }
        if (ranges.anyMatch(
                with.from(),
                with.to().orElse(END),
                queue -> queue.first().overlaps(with) && anyIn(queue, before, such))) {
            return true;
        }
        NavigableMap<byte[], NavigableSet<LockScope>> near = with.to().isPresent()
                ? points.subMap(with.from(), true, with.to().get(), false)
                : points.tailMap(with.from(), true);
        for (NavigableSet<LockScope> queue : near.values()) {
            if (anyIn(queue, before, such)) {
                return true;
            }
        }
        return false;
    }

    /** Returns true if the predicate accepts any scope that covers the key. */
    boolean anyOver(byte[] key, Predicate<LockScope> such) {
        if (!ranges.isEmpty() && ranges.anyMatch(key, key, queue -> anyIn(queue, Long.MAX_VALUE, such))) {
            return true;
        }
        NavigableSet<LockScope> queue = points.get(key);
        return queue != null && anyIn(queue, Long.MAX_VALUE, such);
    }

    /** Returns the oldest lock that has a scope covering all keys of the given scope. */
    Optional<LockHold> oldestCovering(LockScope scope) {
        NavigableSet<LockScope> point = scope.isPoint() ? points.get(scope.from()) : null;
        LockHold oldest = point == null ? null : point.first().hold();
        for (NavigableSet<LockScope> queue : rangesFrom(scope.from(), scope.from())) {
            LockScope first = queue.first();
            if (first.covers(scope) && (oldest == null || first.hold().lock() < oldest.lock())) {
                oldest = first.hold();
            }
        }
        return Optional.ofNullable(oldest);
    }

    private List<NavigableSet<LockScope>> rangesFrom(byte[] first, byte[] last) {
        return ranges.isEmpty() ? List.of() : ranges.find(first, last);
    }

    private static boolean anyIn(NavigableSet<LockScope> queue, long before, Predicate<LockScope> such) {
        for (LockScope scope : queue) {
            if (scope.hold().lock() >= before) {
                return false;
            }
            if (such.test(scope)) {
                return true;
            }
        }
        return false;
    }
}
