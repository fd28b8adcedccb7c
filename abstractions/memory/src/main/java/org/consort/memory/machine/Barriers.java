package org.consort.memory.machine;

import java.util.ArrayList;
import java.util.Collection;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.consort.MemberId;
import org.consort.memory.MemoryError;
import org.consort.models.DeclinedException;

/** The barriers, and the parties that wait at them. A barrier exists only while at least one party waits at it. */
final class Barriers {

    /** One barrier. */
    static final class Barrier {
        private final String name;
        private final int parties;
        private final List<BarrierArrival> arrivals = new ArrayList<>();

        Barrier(String name, int parties) {
            this.name = name;
            this.parties = parties;
        }

        String name() {
            return name;
        }

        int parties() {
            return parties;
        }

        /** The arrivals, in order. */
        List<BarrierArrival> arrivals() {
            return arrivals;
        }
    }

    private final Map<String, Barrier> byName = new TreeMap<>();
    private int waiting;

    Collection<Barrier> all() {
        return byName.values();
    }

    /** The number of parties that wait, at all barriers together. */
    int waiting() {
        return waiting;
    }

    /**
     * Registers the arrival of a party at a barrier.
     *
     * @return all parties that pass the barrier, with the new arrival last; empty if the party has to wait
     * @throws DeclinedException if the waiting parties expect a different number of parties, or too many parties are
     *     waiting
     */
    List<BarrierArrival> arrive(String name, int parties, BarrierArrival arrival) {
        Barrier barrier = byName.get(name);
        if (barrier != null && barrier.parties != parties) {
            throw new DeclinedException(
                    MemoryError.PARTIES_MISMATCH,
                    "barrier '" + name + "' has " + barrier.arrivals.size() + " arrivals that expect " + barrier.parties
                            + " parties, not " + parties);
        }
        int before = barrier == null ? 0 : barrier.arrivals.size();
        if (before + 1 == parties) {
            return pass(name, arrival);
        }
        if (waiting >= Limits.ARRIVALS) {
            throw new DeclinedException(
                    MemoryError.LIMIT,
                    Limits.ARRIVALS
                            + " parties are already waiting at barriers, which is the limit: try again when some have passed");
        }
        admit(name, parties).arrivals.add(arrival);
        waiting++;
        return List.of();
    }

    /** Returns the barrier with this name, and creates it if it does not exist. */
    private Barrier admit(String name, int parties) {
        return byName.computeIfAbsent(name, n -> new Barrier(n, parties));
    }

    /** Adds a waiting party that was read from a snapshot. */
    void adopt(String name, int parties, BarrierArrival arrival) {
        admit(name, parties).arrivals.add(arrival);
        waiting++;
    }

    private List<BarrierArrival> pass(String name, BarrierArrival last) {
        Barrier barrier = byName.remove(name);
        List<BarrierArrival> passed = new ArrayList<>();
        if (barrier != null) {
            passed.addAll(barrier.arrivals);
            waiting -= barrier.arrivals.size();
        }
        passed.add(last);
        return passed;
    }

    /** Removes and returns the parties that are waiting at the named barrier and match the predicate. */
    List<BarrierArrival> remove(String name, Predicate<BarrierArrival> who) {
        Barrier barrier = byName.get(name);
        return barrier == null ? List.of() : remove(List.of(barrier), who);
    }

    /** Removes the parties of departed members from all barriers. */
    void removeAll(Predicate<MemberId> gone) {
        remove(new ArrayList<>(byName.values()), arrival -> gone.test(arrival.member()));
    }

    private List<BarrierArrival> remove(Collection<Barrier> from, Predicate<BarrierArrival> who) {
        List<BarrierArrival> removed = new ArrayList<>();
        for (Barrier barrier : from) {
            for (Iterator<BarrierArrival> each = barrier.arrivals.iterator(); each.hasNext(); ) {
                BarrierArrival arrival = each.next();
                if (who.test(arrival)) {
                    each.remove();
                    removed.add(arrival);
                    waiting--;
                }
            }
            if (barrier.arrivals.isEmpty()) {
                byName.remove(barrier.name);
            }
        }
        return removed;
    }
}
