package org.consort.testkit.check;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;

/**
 * Checks the calls of a replicated service that appends to a list. An acknowledged call must appear exactly once in
 * every later read, at the position that was returned to its caller. A call with an unknown outcome appears at most
 * once, and a call that was not executed never appears. All reads must be prefixes of one list, unless the service lost
 * its state and was bootstrapped again. Not thread-safe.
 */
public final class CallsExactlyOnce {

    /**
     * The result that a caller received.
     *
     * @param lineage identifies one life of the service's state; it changes when the service is bootstrapped again
     * @param place the position in the list, starting at 1
     * @param as the list element: the call's ID, then {@code @} and a value that only the executing object knew
     */
    public record Told(String lineage, int place, String as) {}

    private enum Status {
        OPEN,
        ACKNOWLEDGED,
        UNKNOWN,
        NOT_EXECUTED
    }

    private static final class Call {
        Status status = Status.OPEN;
        Told told = new Told("", 0, "");
        long ended = Long.MAX_VALUE;
    }

    private record Seen(String who, String lineage, List<String> list, long called, boolean replied) {}

    private final Map<String, Call> calls = new HashMap<>();
    private final List<Seen> all = new ArrayList<>();

    /** Records the start of a call that appends this ID. */
    public void called(String id) {
        calls.put(id, new Call());
    }

    /** Records that a call succeeded with this result. */
    public void acknowledged(String id, Told told, long now) {
        Call call = end(id, Status.ACKNOWLEDGED);
        call.told = told;
        call.ended = now;
    }

    /** Records that the outcome of a call is unknown. */
    public void unknown(String id) {
        end(id, Status.UNKNOWN);
    }

    /** Records that a call was certainly not executed. */
    public void notExecuted(String id) {
        end(id, Status.NOT_EXECUTED);
    }

    private Call end(String id, Status status) {
        Call call = calls.get(id);
        if (call == null || call.status != Status.OPEN) {
            throw new IllegalStateException(id + " completed twice, or was never called");
        }
        call.status = status;
        return call;
    }

    /**
     * Records a read of the list.
     *
     * @param called the time at which the read started
     */
    public void read(String who, String lineage, List<String> list, long called) {
        all.add(new Seen(who, lineage, List.copyOf(list), called, true));
    }

    /** Records the contents of a member's local replica, which may be stale. */
    public void holds(String who, String lineage, List<String> list) {
        all.add(new Seen(who, lineage, List.copyOf(list), 0, false));
    }

    /** Returns the number of acknowledged calls. */
    public long size() {
        return calls.values().stream()
                .filter(call -> call.status == Status.ACKNOWLEDGED)
                .count();
    }

    /** Returns the number of recorded reads and local copies. */
    public int reads() {
        return all.size();
    }

    /** Returns how many times the service was bootstrapped, as far as the reads show. */
    public int lineages() {
        return longest().size();
    }

    private Map<String, List<String>> longest() {
        Map<String, List<String>> longest = new TreeMap<>();
        for (Seen seen : all) {
            longest.merge(seen.lineage(), seen.list(), (a, b) -> a.size() >= b.size() ? a : b);
        }
        return longest;
    }

    /** Returns a description of the first violation, or empty if there is none. */
    public Optional<String> violation() {
        Map<String, List<String>> truth = longest();
        return prefixes(truth)
                .or(() -> truth.values().stream()
                        .flatMap(list -> repeated(list).stream())
                        .findFirst())
                .or(() -> places(truth))
                .or(this::missed);
    }

    private Optional<String> prefixes(Map<String, List<String>> truth) {
        for (Seen seen : all) {
            List<String> whole = truth.getOrDefault(seen.lineage(), List.of());
            if (!whole.subList(0, seen.list().size()).equals(seen.list())) {
                return Optional.of("diverged: " + seen.who() + " has " + seen.list() + ", others " + whole);
            }
        }
        return Optional.empty();
    }

    private Optional<String> repeated(List<String> list) {
        Set<String> once = new HashSet<>();
        for (String as : list) {
            String id = as.substring(0, (as + "@").indexOf('@'));
            Call call = calls.get(id);
            if (!once.add(id)) {
                return Optional.of("twice: " + id + " in " + list);
            } else if (call == null || call.status == Status.NOT_EXECUTED) {
                return Optional.of("executed: " + id + ", although the caller was told that it was not");
            }
        }
        return Optional.empty();
    }

    private Optional<String> places(Map<String, List<String>> truth) {
        for (Map.Entry<String, Call> each : calls.entrySet()) {
            Call call = each.getValue();
            List<String> list = truth.getOrDefault(call.told.lineage(), List.of());
            if (call.status == Status.ACKNOWLEDGED
                    && list.size() >= call.told.place()
                    && !list.get(call.told.place() - 1).equals(call.told.as())) {
                return Optional.of("misplaced: " + call.told + " was acknowledged, where "
                        + list.get(call.told.place() - 1) + " is");
            }
        }
        return Optional.empty();
    }

    private Optional<String> missed() {
        for (Seen seen : all) {
            for (Map.Entry<String, Call> each : calls.entrySet()) {
                Call call = each.getValue();
                if (seen.replied()
                        && call.ended < seen.called()
                        && call.told.lineage().equals(seen.lineage())
                        && call.told.place() > seen.list().size()) {
                    return Optional.of("lost: " + each.getKey() + " was acknowledged before " + seen.who() + " read "
                            + seen.list());
                }
            }
        }
        return Optional.empty();
    }
}
