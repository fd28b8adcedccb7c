package org.consort.aeron;

import java.util.Map;
import java.util.concurrent.atomic.LongAdder;
import org.consort.links.TransportCounters;

/** The counters that only this transport has. */
final class AeronCounters extends TransportCounters {

    final LongAdder badSetups = new LongAdder();
    final LongAdder badDatagrams = new LongAdder();
    final LongAdder bells = new LongAdder();
    final LongAdder sleeps = new LongAdder();
    final LongAdder driverStarts = new LongAdder();

    @Override
    protected void addStatistics(Map<String, String> into) {
        into.put("setups.bad", badSetups.toString());
        into.put("datagrams.bad", badDatagrams.toString());
        into.put("bells", bells.toString());
        into.put("sleeps", sleeps.toString());
        into.put("driver.starts", driverStarts.toString());
    }
}
