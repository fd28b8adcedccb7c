package org.consort.simulation;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.consort.Group;
import org.consort.NotExecutedException;
import org.consort.database.Database;
import org.consort.testkit.sim.SimMachine;
import org.consort.testkit.sim.VirtualClock;

/**
 * Simulates the applications of a {@link StopRun}, and checks two rules. <em>Kept</em>: as long as no process is
 * killed, the group keeps every acknowledged write, and needs no operator. <em>Current</em>: a saved state with which
 * the group continues has every acknowledged write, whatever has happened. Each write creates a table.
 */
final class StopRules {
    private static final long WRITE_GAP_NANOS = 250 * VirtualClock.MILLI;

    /** How often each kind of event has happened, so that a test can see that the schedules reach them. */
    final Map<String, Integer> counts = new TreeMap<>();

    private final VirtualClock clock;
    private final Set<Long> timelines = new HashSet<>();
    private final Map<Group, Long> nextWriteNanos = new HashMap<>();

    /** The machines that had a saved state at the previous step, and were not members. */
    private final Set<SimMachine> withSavedState = new HashSet<>();

    /** The acknowledged writes, except for those that the group has lost in a crash. */
    private final Set<String> acknowledged = new TreeSet<>();

    private long timeline;
    private int writes;
    private boolean hasKilled;

    StopRules(VirtualClock clock) {
        this.clock = clock;
    }

    /** Permits the loss of writes until the next {@link #checkKept}. */
    void killed() {
        hasKilled = true;
    }

    /** Checks that the group may need an operator. */
    void needsOperator(String action) {
        count(action);
        if (!hasKilled) {
            throw new AssertionError("Kept: the group needs an operator, although no process was killed");
        }
    }

    /** Checks a timeline that has begun at this machine, and submits a write if one is due. */
    void step(SimMachine machine) {
        Group group = machine.group()
                .filter(each -> each.state() == Group.State.ACTIVE)
                .orElse(null);
        if (group == null) {
            if (hasSavedState(machine)) {
                withSavedState.add(machine);
            } else {
                withSavedState.remove(machine);
            }
            return;
        }
        boolean hadSavedState = withSavedState.remove(machine);
        if (timelines.add(group.view().timeline())) {
            timeline = group.view().timeline();
            checkBeginning(machine, tables(group), hadSavedState);
        }
        if (clock.nowNanos() >= nextWriteNanos.getOrDefault(group, 0L)) {
            nextWriteNanos.put(group, clock.nowNanos() + WRITE_GAP_NANOS);
            machine.execute(() -> write(group));
        }
    }

    private void checkBeginning(SimMachine machine, Set<String> served, boolean isFromSavedState) {
        count(served.isEmpty() ? "empty groups" : isFromSavedState ? "resumptions" : "continuations from memory");
        if (isFromSavedState && !served.isEmpty()) {
            require("Current", machine, served);
        } else if (hasKilled) {
            acknowledged.retainAll(served);
        }
    }

    private void write(Group group) {
        String name = "w%05d".formatted(++writes);
        try {
            group.get(Database.class).create(name).thenRun(() -> {
                if (!hasKilled || group.view().timeline() == timeline) {
                    acknowledged.add(name);
                }
            });
        } catch (NotExecutedException isNoMember) {
            // A refused write promises nothing.
        }
    }

    Set<String> acknowledged() {
        return Set.copyOf(acknowledged);
    }

    /**
     * Checks the members of a healed group.
     *
     * @param promised the writes that were acknowledged long enough ago to have reached all members
     */
    void checkKept(Collection<SimMachine> members, Set<String> promised) {
        Set<String> later = new TreeSet<>(acknowledged);
        later.removeAll(promised);
        for (SimMachine member : members) {
            Set<String> served = new TreeSet<>(tables(member.group().orElseThrow()));
            served.addAll(later);
            if (hasKilled) {
                acknowledged.retainAll(served);
            }
            require("Kept", member, served);
        }
        count(hasKilled ? "rounds with crashes" : "orderly rounds");
        hasKilled = false;
    }

    private void require(String rule, SimMachine member, Set<String> served) {
        List<String> lost =
                acknowledged.stream().filter(name -> !served.contains(name)).toList();
        if (!lost.isEmpty()) {
            throw new AssertionError(rule + ": " + member.name() + " lacks " + lost.size() + " of "
                    + acknowledged.size() + " writes, from " + lost.get(0) + " on");
        }
    }

    void count(String event) {
        counts.merge(event, 1, Integer::sum);
    }

    private static Set<String> tables(Group group) {
        return group.get(Database.class).tables().keySet();
    }

    private static boolean hasSavedState(SimMachine machine) {
        try {
            return machine.disk().names().stream().anyMatch(name -> name.startsWith("saved-"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
