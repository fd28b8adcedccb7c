package org.consort.database.machine;

import java.util.Collection;
import java.util.TreeSet;
import org.consort.database.DatabaseError;
import org.consort.models.DeclinedException;

/**
 * The leases of all tables, in the order in which they expire. Each table also indexes its own leases by ID. Accessed
 * only on the group's thread.
 */
final class Leases {

    private final TreeSet<Lease> byDeadline = new TreeSet<>(Lease.BY_DEADLINE);

    private volatile int count;

    /** Returns the number of leases. May be called on any thread. */
    int count() {
        return count;
    }

    Collection<Lease> all() {
        return byDeadline;
    }

    /**
     * Creates a lease.
     *
     * @throws DeclinedException if the ID is in use, or there are too many leases
     */
    void grant(Lease lease, long deadline) {
        if (lease.table.leases.containsKey(lease.id)) {
            throw new DeclinedException(
                    DatabaseError.LEASE_EXISTS,
                    "table '" + lease.table.name + "' already has lease " + lease.id + ": choose another ID");
        }
        if (byDeadline.size() >= Limits.LEASES) {
            throw new DeclinedException(
                    DatabaseError.LIMIT,
                    "the limit of " + Limits.LEASES + " leases is reached: revoke leases, or let rows share one");
        }
        lease.table.leases.put(lease.id, lease);
        lease.deadline = deadline;
        byDeadline.add(lease);
        count = byDeadline.size();
    }

    void renew(Lease lease, long ticks) {
        byDeadline.remove(lease);
        lease.deadline = ticks + Limits.ticks(lease.millis);
        byDeadline.add(lease);
    }

    void remove(Lease lease) {
        byDeadline.remove(lease);
        lease.table.leases.remove(lease.id);
        count = byDeadline.size();
    }

    void forget(Table table) {
        table.leases.values().forEach(byDeadline::remove);
        count = byDeadline.size();
    }
}
