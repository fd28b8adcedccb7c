package org.consort.database.machine;

import java.util.concurrent.atomic.LongAdder;
import org.consort.models.ModelCounters;

/** The counters that this model adds. Any thread. */
final class DatabaseCounters extends ModelCounters {
    final LongAdder deadlocks = new LongAdder();
    final LongAdder expired = new LongAdder();
    final LongAdder retries = new LongAdder();
    final LongAdder compacted = new LongAdder();
}
