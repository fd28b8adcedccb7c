package org.consort.database.machine;

import java.util.Arrays;
import java.util.IdentityHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.consort.Registration;
import org.consort.spi.model.IntervalTree;

/** The scopes of a table that are locked or waited for. Group's thread. */
final class LockScopes {

    /** Greater than all keys. */
    private static final byte[] END = new byte[0];

    private final NavigableMap<byte[], Set<LockScope>> points = new TreeMap<>(Arrays::compareUnsigned);
    private final IntervalTree<byte[], LockScope> ranges = new IntervalTree<>(LockScopes::compare);
    private final Map<LockScope, Registration> registrations = new IdentityHashMap<>();

    private static int compare(byte[] one, byte[] other) {
        return one == END || other == END
                ? Boolean.compare(one == END, other == END)
                : Arrays.compareUnsigned(one, other);
    }

    boolean isEmpty() {
        return points.isEmpty() && ranges.isEmpty();
    }

    void add(LockScope scope) {
        if (scope.isPoint()) {
            points.computeIfAbsent(scope.from(), key -> new LinkedHashSet<>(2)).add(scope);
        } else {
            registrations.put(scope, ranges.add(scope.from(), scope.to().orElse(END), scope));
        }
    }

    void remove(LockScope scope) {
        if (!scope.isPoint()) {
            Optional.ofNullable(registrations.remove(scope)).ifPresent(Registration::close);
            return;
        }
        Set<LockScope> there = points.get(scope.from());
        if (there != null && there.remove(scope) && there.isEmpty()) {
            points.remove(scope.from());
        }
    }

    /** Whether any scope that overlaps this one matches. */
    boolean any(LockScope with, Predicate<LockScope> such) {
        for (LockScope scope : ranges.find(with.from(), with.to().orElse(END))) {
            if (scope.overlaps(with) && such.test(scope)) {
                return true;
            }
        }
        if (with.isPoint()) {
            return anyAt(with.from(), such);
        }
        NavigableMap<byte[], Set<LockScope>> near = with.to().isPresent()
                ? points.subMap(with.from(), true, with.to().get(), false)
                : points.tailMap(with.from(), true);
        for (Map.Entry<byte[], Set<LockScope>> entry : near.entrySet()) {
            if (entry.getValue().stream().anyMatch(such)) {
                return true;
            }
        }
        return false;
    }

    /** Whether any scope that covers a key matches. */
    boolean anyOver(byte[] key, Predicate<LockScope> such) {
        for (LockScope scope : ranges.isEmpty() ? List.<LockScope>of() : ranges.find(key, key)) {
            if (such.test(scope)) {
                return true;
            }
        }
        return anyAt(key, such);
    }

    private boolean anyAt(byte[] key, Predicate<LockScope> such) {
        Set<LockScope> there = points.get(key);
        if (there == null) {
            return false;
        }
        for (LockScope scope : there) {
            if (such.test(scope)) {
                return true;
            }
        }
        return false;
    }
}
