package org.consort.benchmarks;

import java.util.Arrays;
import java.util.SortedMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.consort.benchmarks.ReplicatedMap.Request;
import org.consort.benchmarks.ReplicatedMap.Row;
import org.consort.internal.Daemons;
import org.consort.processes.Await;
import org.jspecify.annotations.Nullable;

/**
 * A thread that sends requests to a map, cycling through its own keys. When the plan's maximum number of requests is in
 * flight, the thread waits for the oldest request. It remembers the last acknowledged write of each key.
 */
final class MapClient {

    private static final long RETRY_NANOS = 1_000_000;
    private static final int KEYS = 100;

    private final ReplicatedMap map;
    private final Work work;
    private final int self;
    private final int size;
    private final int firstKey;
    private final PendingRequest[] inFlight;
    private final long[] versions;
    private final long[] acknowledged;
    private final Latencies latencies = new Latencies();
    private final AtomicLong done = new AtomicLong();
    private final AtomicLong refused = new AtomicLong();
    private volatile boolean running = true;
    private volatile boolean over;

    /** A request in flight: its number, and when it began. */
    private record PendingRequest(@Nullable Request request, long number, long beganNanos) {}

    private static final PendingRequest NOTHING = new PendingRequest(null, 0, 0);

    /** Creates a client. Its number must be unique in the group. */
    MapClient(ReplicatedMap map, RunPlan plan, int self, int number) {
        this.map = map;
        this.work = plan.work();
        this.self = self;
        this.size = plan.size();
        this.inFlight = new PendingRequest[plan.window()];
        Arrays.fill(inFlight, NOTHING);
        // Use at least as many keys as the window allows requests, so that each key has at most one request in flight.
        int keys = Math.max(KEYS, plan.window());
        this.firstKey = number * keys;
        this.versions = new long[keys];
        this.acknowledged = new long[keys];
        Arrays.fill(acknowledged, -1);
    }

    /** Starts the client's thread, which begins to send requests at the given time. */
    void start(long startNanos) {
        Daemons.start(() -> run(startNanos), "client-" + firstKey / versions.length);
    }

    /** Asks the client to stop, without waiting. */
    void stop() {
        running = false;
    }

    /** Returns true if the client has stopped and all its requests have completed. */
    boolean isOver() {
        return over;
    }

    long done() {
        return done.get();
    }

    long refused() {
        return refused.get();
    }

    /** Returns the recorded latencies. Call {@link #done} first, to make the client thread's writes visible. */
    Latencies latencies() {
        return latencies;
    }

    /** Returns the number of keys that have an acknowledged write. */
    long written() {
        return Arrays.stream(acknowledged).filter(number -> number >= 0).count();
    }

    /** Returns the number of keys whose row holds the last acknowledged write of that key, or a later write. */
    long found(SortedMap<Integer, Row> rows) {
        long found = 0;
        for (int i = 0; i < acknowledged.length; i++) {
            Row row = rows.get(firstKey + i);
            boolean isThere = row != null && MessageHeader.sequence(row.value(), 0) >= acknowledged[i];
            found += acknowledged[i] >= 0 && isThere ? 1 : 0;
        }
        return found;
    }

    private void run(long startNanos) {
        Await.sleepUntil(startNanos);
        for (long number = 0; running; number++) {
            int slot = (int) (number % inFlight.length);
            finish(inFlight[slot]);
            inFlight[slot] = begin(number);
        }
        for (PendingRequest asked : inFlight) {
            finish(asked);
        }
        over = true;
    }

    private PendingRequest begin(long number) {
        int at = (int) (number % versions.length);
        long now = System.nanoTime();
        try {
            return new PendingRequest(sendRequest(number, at), number, now);
        } catch (Exception e) {
            refused(at, e);
            return NOTHING;
        }
    }

    private Request sendRequest(long number, int at) throws Exception {
        int key = firstKey + at;
        return switch (work) {
            case LOCK, HANDOVER -> map.lockAndUnlock(key);
            case READ -> number < versions.length ? map.put(key, value(number)) : map.read(key);
            case CAS -> map.replace(key, versions[at], value(number));
            case PUT_ASYNC -> map.putAsync(key, value(number));
            default -> map.put(key, value(number));
        };
    }

    private byte[] value(long number) {
        byte[] value = new byte[size];
        MessageHeader.stamp(value, number, self);
        return value;
    }

    private void finish(PendingRequest asked) {
        if (asked.request() == null) {
            return;
        }
        int at = (int) (asked.number() % versions.length);
        try {
            versions[at] = asked.request().await();
            acknowledged[at] = work.writes() ? asked.number() : -1;
            latencies.record(System.nanoTime() - asked.beganNanos());
            done.lazySet(done.get() + 1);
        } catch (Exception e) {
            refused(at, e);
        }
    }

    private void refused(int at, Exception why) {
        if (refused.getAndIncrement() == 0) {
            System.err.println("not done: " + why);
        }
        LockSupport.parkNanos(RETRY_NANOS);
        Row row = map.rows().get(firstKey + at);
        versions[at] = row == null ? 0 : row.version();
    }
}
