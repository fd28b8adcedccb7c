package org.consort.benchmarks;

import java.time.Duration;
import java.util.BitSet;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.consort.internal.Daemons;
import org.consort.processes.Await;

/**
 * A client that writes rows one at a time, and measures how long each write takes. It retries a write that fails or
 * gets no response, because some products drop the requests that were pending at a silent leader. Each attempt uses its
 * own key, so that every acknowledged write can be verified at the end.
 */
final class RetryingClient {

    private static final long BETWEEN_WRITES_NANOS = 10_000_000;
    private static final long AFTER_FAILURE_NANOS = 10_000_000;

    /**
     * The time after which an unanswered write is retried. It is longer than Consort should need, so that Consort's
     * result does not depend on a retry.
     */
    private static final Duration RETRY = Duration.ofMillis(500);

    private static final long IDLE = Long.MAX_VALUE;

    private final ReplicatedMap map;
    private final int members;
    private final int self;
    private final int size;
    private final ExecutorService threads = Executors.newCachedThreadPool(task -> Daemons.create(task, "client"));
    private final AtomicInteger attempts = new AtomicInteger();
    private final AtomicLong longestNanos = new AtomicLong();
    private final Queue<Integer> acknowledged = new ConcurrentLinkedQueue<>();

    private volatile long waitingSinceNanos = IDLE;
    private volatile long restUntilNanos = Long.MIN_VALUE;
    private volatile boolean running = true;

    RetryingClient(ReplicatedMap map, int members, int self, int size) {
        this.map = map;
        this.members = members;
        this.self = self;
        this.size = size;
    }

    void start() {
        threads.execute(() -> {
            while (running) {
                long beganNanos = System.nanoTime();
                waitingSinceNanos = beganNanos;
                write(RETRY, Duration.ofDays(1));
                longestNanos.accumulateAndGet(System.nanoTime() - beganNanos, Math::max);
                waitingSinceNanos = IDLE;
                Await.sleepUntil(Math.max(restUntilNanos, beganNanos + BETWEEN_WRITES_NANOS));
            }
        });
    }

    /** Makes the client pause after its next write, until the given time. */
    void restUntil(long nanos) {
        restUntilNanos = nanos;
    }

    /** Asks the client to stop, without waiting. */
    void stop() {
        running = false;
    }

    /**
     * Returns the longest time that a write has taken since the last call, including a write that is still in progress.
     */
    long takeLongestNanos() {
        long sinceNanos = waitingSinceNanos;
        return Math.max(longestNanos.getAndSet(0), sinceNanos == IDLE ? 0 : System.nanoTime() - sinceNanos);
    }

    /** The keys of all acknowledged writes. */
    BitSet acknowledged() {
        BitSet keys = new BitSet();
        acknowledged.forEach(keys::set);
        return keys;
    }

    /**
     * Attempts a write, and retries at least once per {@code retry} interval until an attempt is acknowledged. Returns
     * false if no attempt is acknowledged within the limit.
     */
    boolean write(Duration retry, Duration limit) {
        AtomicBoolean done = new AtomicBoolean();
        long endNanos = System.nanoTime() + limit.toNanos();
        Semaphore answers = new Semaphore(0);
        try {
            while (running && !done.get() && System.nanoTime() < endNanos) {
                answers.drainPermits();
                threads.execute(() -> attempt(done, answers));
                if (!done.get()) {
                    answers.tryAcquire(retry.toNanos(), TimeUnit.NANOSECONDS);
                }
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return done.get();
    }

    private void attempt(AtomicBoolean done, Semaphore answers) {
        int key = attempts.getAndIncrement() * members + self;
        try {
            map.put(key, new byte[size]).await();
            acknowledged.add(key);
            done.set(true);
        } catch (Exception refused) {
            Await.sleepUntil(System.nanoTime() + AFTER_FAILURE_NANOS);
        }
        answers.release();
    }
}
