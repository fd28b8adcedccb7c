package org.consort.services.machine;

import java.util.concurrent.atomic.LongAdder;

/** Counters for the statistics. Any thread may increment them. */
final class ServiceCounters {
    final LongAdder calls = new LongAdder();
    final LongAdder refused = new LongAdder();
    final LongAdder unknown = new LongAdder();
    final LongAdder malformed = new LongAdder();
    final LongAdder failures = new LongAdder();
    final LongAdder mismatches = new LongAdder();
    final LongAdder fetched = new LongAdder();
    final LongAdder founded = new LongAdder();
}
