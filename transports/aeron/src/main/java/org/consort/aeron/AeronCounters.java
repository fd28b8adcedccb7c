package org.consort.aeron;

import java.util.concurrent.atomic.LongAdder;
import org.consort.Statistics;
import org.consort.links.TransportCounters;

/** The counters that only this transport has. */
final class AeronCounters extends TransportCounters {

    final LongAdder badSetups = new LongAdder();
    final LongAdder badDatagrams = new LongAdder();
    final LongAdder bells = new LongAdder();
    final LongAdder sleeps = new LongAdder();
    final LongAdder driverStarts = new LongAdder();

    @Override
    protected void addStatistics(Statistics.Builder into) {
        into.put("setups.bad", badSetups.sum());
        into.put("datagrams.bad", badDatagrams.sum());
        into.put("bells", bells.sum());
        into.put("sleeps", sleeps.sum());
        into.put("driver.starts", driverStarts.sum());
    }
}
