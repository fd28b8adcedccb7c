package org.consort.http;

import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.ReentrantLock;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.Receipt;

/**
 * Measures the latency of a linearizable read several times a second while clients are watching. The latency is the
 * time from the request until this member has delivered everything that the group had acknowledged. It approximates the
 * time that the protocol needs to reach agreement, and can be measured even in an idle group. Thread-safe.
 */
final class ReadProbe {

    private static final long EACH_MILLIS = 200;
    private static final int MOST = 64;

    private final Group group;
    private final Executor later = CompletableFuture.delayedExecutor(EACH_MILLIS, TimeUnit.MILLISECONDS);
    private final ReentrantLock lock = new ReentrantLock();
    private final long[] micros = new long[MOST];
    private int count;
    private long wantedUntilNanos = Long.MIN_VALUE;
    private boolean running;

    ReadProbe(Group group) {
        this.group = group;
    }

    /**
     * Returns the latencies measured since the last call, or an empty map if there are none. Measuring continues for a
     * few seconds after each call.
     */
    Map<String, Object> take(long nowNanos) {
        Map<String, Object> facts = new LinkedHashMap<>();
        boolean begin;
        lock.lock();
        try {
            wantedUntilNanos = nowNanos + TimeUnit.SECONDS.toNanos(3);
            begin = !running;
            running = true;
            if (count > 0) {
                Arrays.sort(micros, 0, count);
                facts.put("medianMicros", micros[count / 2]);
                facts.put("maxMicros", micros[count - 1]);
                count = 0;
            }
        } finally {
            lock.unlock();
        }
        if (begin) {
            probe();
        }
        return facts;
    }

    private void probe() {
        long asked = System.nanoTime();
        Outcome.of(group.readPoint()).thenAccept(outcome -> onResult(outcome, System.nanoTime() - asked));
    }

    private void onResult(Outcome<Receipt> outcome, long nanos) {
        lock.lock();
        try {
            if (outcome instanceof Outcome.Done && count < MOST) {
                micros[count++] = nanos / 1000;
            }
            running = System.nanoTime() - wantedUntilNanos < 0;
            if (!running) {
                return;
            }
        } finally {
            lock.unlock();
        }
        later.execute(this::probe);
    }
}
