package org.consort.services.machine;

import java.util.concurrent.atomic.LongAdder;
import org.consort.models.ModelCounters;

/** The counters that the services model adds to the common model counters. Thread-safe. */
final class ServiceCounters extends ModelCounters {
    final LongAdder calls = new LongAdder();
    final LongAdder unknown = new LongAdder();
    final LongAdder failures = new LongAdder();
    final LongAdder mismatches = new LongAdder();
    final LongAdder checkpoints = new LongAdder();
    final LongAdder created = new LongAdder();
}
