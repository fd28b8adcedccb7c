package org.consort.testkit.check;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableSet;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Checks fencing: only the current holder of an exclusive lock can write to the protected resource, however long a
 * previous holder was paused. No write may follow the grant of a later token in the log. Not thread-safe.
 */
public final class LockSafety {

    private record Write(String what, long token, long index) {}

    private final Map<String, NavigableSet<Long>> grants = new HashMap<>();
    private final List<Write> writes = new ArrayList<>();

    /**
     * Records that a lock was granted.
     *
     * @param token the fencing token, which is the index of the entry that granted the lock
     */
    public void granted(String what, long token) {
        grants.computeIfAbsent(what, w -> new TreeSet<>()).add(token);
    }

    /**
     * Records a successful write under a lock.
     *
     * @param token the fencing token of the lock
     * @param index the log index of the write
     */
    public void wrote(String what, long token, long index) {
        writes.add(new Write(what, token, index));
    }

    /** Returns the number of recorded writes. */
    public int size() {
        return writes.size();
    }

    /** Returns a description of the first violation, or empty if there is none. */
    public Optional<String> violation() {
        for (Write write : writes) {
            Long latest = grants.getOrDefault(write.what(), new TreeSet<>()).lower(write.index());
            if (latest == null || latest != write.token()) {
                return Optional.of(write + " is ordered after the grant of " + latest);
            }
        }
        return Optional.empty();
    }
}
