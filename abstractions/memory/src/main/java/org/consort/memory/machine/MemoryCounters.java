package org.consort.memory.machine;

import java.util.concurrent.atomic.LongAdder;
import org.consort.models.ModelCounters;

/** The counters that the memory model adds to the common model counters. Thread-safe. */
final class MemoryCounters extends ModelCounters {
    final LongAdder compacted = new LongAdder();
}
