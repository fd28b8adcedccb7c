package org.consort.quorum;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.function.Predicate;
import org.consort.MemberId;
import org.jspecify.annotations.Nullable;

/** The members to which a leader replicates its log. There are few of them, so lookups are linear. */
final class ReplicationTargets implements Iterable<Progress> {

    private final List<Progress> all = new ArrayList<>();
    private long stuckAt = Long.MIN_VALUE;
    private int stuckBeats;

    /** Adds a follower, and removes any earlier process that has the same voter seat. */
    void add(Progress other) {
        all.remove(find(other.seat()));
        all.add(other);
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    @Override
    public Iterator<Progress> iterator() {
        return all.iterator();
    }

    @Nullable
    Progress find(int seat) {
        for (int i = 0; i < all.size(); i++) {
            if (all.get(i).seat() == seat) {
                return all.get(i);
            }
        }
        return null;
    }

    @Nullable
    Progress find(MemberId id) {
        for (int i = 0; i < all.size(); i++) {
            if (all.get(i).id().equals(id)) {
                return all.get(i);
            }
        }
        return null;
    }

    /**
     * Returns the slowest of the members that the group is waiting for, if the slowest position has not advanced for
     * this many consecutive heartbeats; otherwise null. Must be called at each heartbeat.
     */
    @Nullable
    Progress stuck(Predicate<Progress> areAwaited, int beats) {
        Progress slowest = null;
        for (Progress other : all) {
            if (areAwaited.test(other) && (slowest == null || other.matched() < slowest.matched())) {
                slowest = other;
            }
        }
        stuckBeats = slowest != null && slowest.matched() == stuckAt ? stuckBeats + 1 : 0;
        stuckAt = slowest == null ? Long.MIN_VALUE : slowest.matched();
        if (stuckBeats < beats) {
            return null;
        }
        stuckBeats = 0;
        return slowest;
    }
}
