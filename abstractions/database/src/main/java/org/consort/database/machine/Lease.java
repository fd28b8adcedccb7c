package org.consort.database.machine;

import java.time.Duration;
import java.util.Comparator;
import java.util.TreeSet;
import org.consort.database.Key;
import org.consort.database.LeaseInfo;

/** A time to live that several rows of a table share. Accessed only on the group's thread. */
final class Lease {

    /** The ID that stands for no lease. */
    static final long NONE = 0;

    static final Comparator<Lease> BY_DEADLINE = Comparator.<Lease>comparingLong(lease -> lease.deadline)
            .thenComparingLong(lease -> lease.table.created)
            .thenComparingLong(lease -> lease.id);

    final Table table;
    final long id;
    final long millis;

    /** The rows whose current version has this lease. */
    final TreeSet<RowVersions> rows = new TreeSet<>(Comparator.comparing(row -> row.key, Keyed.KEY_ORDER));

    /** The tick at which the lease expires. */
    long deadline;

    Lease(Table table, long id, long millis) {
        this.table = table;
        this.id = id;
        this.millis = millis;
    }

    LeaseInfo info(long ticks) {

        long remaining = Math.max(0, Math.min(millis, (deadline - ticks - Limits.INSTANT_TICKS) * Limits.TICK_MILLIS));
        return new LeaseInfo(
                id,
                Duration.ofMillis(millis),
                Duration.ofMillis(remaining),
                rows.stream().map(row -> Key.of(row.key)).toList());
    }
}
