package org.consort.control.machine;

import java.util.concurrent.atomic.LongAdder;
import org.consort.models.ModelCounters;

/** The counters that the control model adds to the common model counters. Thread-safe. */
final class ControlCounters extends ModelCounters {
    final LongAdder committed = new LongAdder();
    final LongAdder rolledBack = new LongAdder();
    final LongAdder expired = new LongAdder();
    final LongAdder handlerFailures = new LongAdder();
    final LongAdder checkpoints = new LongAdder();
}
