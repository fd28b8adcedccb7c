package org.consort.benchmarks;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import org.consort.internal.Daemons;
import org.consort.processes.Await;

/** Sends one member's messages: as fast as its window lets it, or at a fixed rate. */
final class Sender {

    private static final long RETRY_NANOS = 1_000_000;

    private final ProductAdapter adapter;
    private final SendWindow window;
    private final int self;
    private final byte[] message;
    private final AtomicLong refused = new AtomicLong();
    private volatile boolean running = true;
    private volatile boolean done;

    Sender(ProductAdapter adapter, SendWindow window, int self, int size) {
        this.adapter = adapter;
        this.window = window;
        this.self = self;
        this.message = new byte[size];
    }

    /**
     * Starts the sender on its own thread. It sends at full speed from {@code startNanos}, and at the fixed rate from
     * {@code pacedFromNanos}. The JIT compiler has done most of its work by then; otherwise, compilation would cause a
     * backlog that persists.
     */
    void start(long startNanos, long pacedFromNanos, double perSecond) {
        Daemons.start(() -> run(startNanos, pacedFromNanos, perSecond), "sender");
    }

    /** Asks the sender to stop, without waiting. */
    void stop() {
        running = false;
    }

    /** Returns true if the sender has stopped, so that {@link SendWindow#sent} no longer changes. */
    boolean isDone() {
        return done;
    }

    /** The number of refused submissions. Each is retried. */
    long refused() {
        return refused.get();
    }

    private void run(long startNanos, long pacedFromNanos, double perSecond) {
        Await.sleepUntil(startNanos);
        long sequence = 0;
        while (running && System.nanoTime() < pacedFromNanos) {
            if (window.hasRoom()) {
                send(sequence++, System.nanoTime());
            }
        }
        for (long paced = 0; running; paced++) {
            // Latency counts from the scheduled time, however late the message is sent, to avoid coordinated omission.
            long due = pacedFromNanos + (long) (paced * (1e9 / perSecond));
            Await.sleepUntil(due);
            while (running && !window.hasRoom()) {
                Thread.onSpinWait();
            }
            send(sequence++, due);
        }
        done = true;
    }

    /** Retries until the message is accepted. Latency counts from the first attempt, so refusals are not hidden. */
    private void send(long sequence, long due) {
        byte[] next = adapter.copiesOnSubmit() ? message : new byte[message.length];
        MessageHeader.stamp(next, sequence, self, due);
        window.sent(sequence + 1);
        while (running) {
            try {
                adapter.submit(next);
                return;
            } catch (Exception e) {
                if (refused.getAndIncrement() == 0) {
                    System.err.println("submission refused: " + e);
                }
                LockSupport.parkNanos(RETRY_NANOS);
            }
        }
        window.sent(sequence);
    }
}
