package org.consort.database.machine;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.consort.database.Key;

/** The permits that are held or waited for. Those of one key are granted in the order of the log. Group's thread. */
final class Semaphores {

    private record Name(long table, Key key) {

        static Name of(LockHold permit) {
            LockScope scope = permit.scopes().get(0);
            return new Name(scope.table().created, Key.of(scope.from()));
        }
    }

    private record Permits(TreeSet<LockHold> held, TreeSet<LockHold> waiting) {

        TreeSet<LockHold> setOf(LockHold permit) {
            return permit.isHeld() ? held : waiting;
        }
    }

    /** Never iterated: its order is arbitrary. */
    private final Map<Name, Permits> all = new HashMap<>();

    /** Adds a permit. It must be removed before it is granted, and then added again. */
    void add(LockHold permit) {
        all.computeIfAbsent(Name.of(permit), name -> new Permits(new TreeSet<>(), new TreeSet<>()))
                .setOf(permit)
                .add(permit);
    }

    void remove(LockHold permit) {
        all.computeIfPresent(Name.of(permit), (name, permits) -> {
            permits.setOf(permit).remove(permit);
            return permits.held().isEmpty() && permits.waiting().isEmpty() ? null : permits;
        });
    }

    /** What a request has to wait for: the holders if no permit is free, or else earlier requests. */
    SortedSet<LockHold> blockers(LockHold request) {
        Permits permits = all.get(Name.of(request));
        if (permits == null) {
            return Collections.emptySortedSet();
        }
        return permits.held().size() >= request.permits
                ? permits.held()
                : permits.waiting().headSet(request);
    }

    /** The request of the same semaphore that can be granted now. */
    Optional<LockHold> next(LockHold any) {
        return Optional.ofNullable(all.get(Name.of(any)))
                .flatMap(permits -> permits.waiting().stream().findFirst())
                .filter(first -> blockers(first).isEmpty());
    }
}
