package org.consort.database.machine;

import java.util.concurrent.atomic.LongAdder;
import org.consort.models.ModelCounters;

/** The counters that the database adds to the common model counters. Thread-safe. */
final class DatabaseCounters extends ModelCounters {
    final LongAdder deadlocks = new LongAdder();
    final LongAdder expired = new LongAdder();
    final LongAdder retries = new LongAdder();
    final LongAdder compacted = new LongAdder();
}
