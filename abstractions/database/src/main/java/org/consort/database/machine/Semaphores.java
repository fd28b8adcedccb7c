package org.consort.database.machine;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import org.consort.database.DatabaseError;
import org.consort.database.Key;
import org.consort.models.DeclinedException;

/**
 * The semaphore permits that are held or waited for. The permits of one semaphore, which a key identifies, are granted
 * in log order. Accessed only on the group's thread.
 */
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

    /** The permits of each semaphore. Must never be iterated, because the iteration order is not deterministic. */
    private final Map<Name, Permits> all = new HashMap<>();

    /**
     * Adds a held or requested permit. When a request is granted, the caller must remove it before the grant and add it
     * again afterwards.
     */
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

    /** Refuses a request if its semaphore is in use with another number of permits. */
    void checkPermits(LockHold request) {
        Name name = Name.of(request);
        Permits permits = all.get(name);
        if (permits == null) {
            return;
        }
        int inUse = (permits.held().isEmpty() ? permits.waiting() : permits.held()).first().permits;
        if (inUse != request.permits) {
            throw new DeclinedException(
                    DatabaseError.CONFLICT,
                    "semaphore '" + name.key() + "' is in use with a count of " + inUse + ", not " + request.permits
                            + ": use the same count everywhere, or change it when no permit is held");
        }
    }

    /**
     * Returns the permits that block a request: the held permits if none is free, otherwise the earlier waiting
     * requests.
     */
    SortedSet<LockHold> blockers(LockHold request) {
        Permits permits = all.get(Name.of(request));
        if (permits == null) {
            return Collections.emptySortedSet();
        }
        return permits.held().size() >= request.permits
                ? permits.held()
                : permits.waiting().headSet(request);
    }

    /**
     * Returns the next waiting request that can be granted now, if any, for the semaphore to which the given permit
     * belongs.
     */
    Optional<LockHold> next(LockHold any) {
        return Optional.ofNullable(all.get(Name.of(any)))
                .flatMap(permits -> permits.waiting().stream().findFirst())
                .filter(first -> blockers(first).isEmpty());
    }
}
