package org.consort.memory.machine;

import java.util.concurrent.atomic.LongAdder;
import org.consort.models.ModelCounters;

/** The counters that this model adds. Any thread. */
final class MemoryCounters extends ModelCounters {
    final LongAdder compacted = new LongAdder();
}
