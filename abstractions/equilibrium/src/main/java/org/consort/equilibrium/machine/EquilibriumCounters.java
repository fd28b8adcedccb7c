package org.consort.equilibrium.machine;

import java.util.concurrent.atomic.LongAdder;
import org.consort.models.ModelCounters;

/** The counters that the equilibrium model adds to the common model counters. Thread-safe. */
final class EquilibriumCounters extends ModelCounters {
    final LongAdder sent = new LongAdder();
    final LongAdder reported = new LongAdder();
    final LongAdder settled = new LongAdder();
    final LongAdder early = new LongAdder();
}
