package org.consort.benchmarks;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.locks.LockSupport;

/** Changes the protocol a given number of times in a row from one member, while all members send. */
final class ProtocolChanges {

    private static final List<String> PROTOCOLS = List.of("quorum", "ring");

    private final ProductAdapter adapter;
    private final List<TimeSpan> spans = new ArrayList<>();
    private long longestNanos;

    ProtocolChanges(ProductAdapter adapter) {
        this.adapter = adapter;
    }

    /**
     * Alternates between the two protocols. The time span recorded for a change lasts from its proposal until the
     * proposal of the next change.
     *
     * @throws Exception if a change fails, which invalidates the measurement
     */
    ResultLine run(int times, long restNanos) throws Exception {
        for (int i = 0; i < times; i++) {
            long from = System.nanoTime();
            adapter.changeProtocol(PROTOCOLS.get(i % PROTOCOLS.size()));
            longestNanos = Math.max(longestNanos, System.nanoTime() - from);
            LockSupport.parkNanos(restNanos);
            spans.add(new TimeSpan(from, System.nanoTime()));
        }
        return new ResultLine()
                .add("changed", times)
                .add("longest_ms", longestNanos / 1e6, 1)
                .add("spans", TimeSpan.write(spans));
    }
}
