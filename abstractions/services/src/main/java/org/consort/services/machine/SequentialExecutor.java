package org.consort.services.machine;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Runs tasks one at a time and in order on any worker threads. Thread-safe. */
final class SequentialExecutor {

    /** The number of tasks that a worker thread runs in a row before it is released for other work. */
    private static final int TURN = 64;

    private final Queue<Runnable> tasks;
    private final AtomicInteger waiting;

    SequentialExecutor() {
        tasks = new ConcurrentLinkedQueue<>();
        waiting = new AtomicInteger();
    }

    /**
     * Creates an executor that shares its queue with the object's earlier executors. Their tasks keep an old bundle
     * alive only until they have run.
     */
    SequentialExecutor(ObjectProgress progress) {
        tasks = progress.field("tasks", new ConcurrentLinkedQueue<>());
        waiting = progress.field("waiting", new AtomicInteger());
    }

    /**
     * Adds a task.
     *
     * @param task must not throw
     * @param workers runs a given task on a worker thread at some later time
     */
    void post(Runnable task, Consumer<Runnable> workers) {
        tasks.add(task);
        if (waiting.getAndIncrement() == 0) {
            workers.accept(() -> run(workers));
        }
    }

    /** Number of tasks that have not finished. */
    int size() {
        return waiting.get();
    }

    private void run(Consumer<Runnable> workers) {
        for (int i = 0; i < TURN; i++) {
            // Clear the interrupt flag, which the previous task may have left set.
            Thread.interrupted();
            tasks.remove().run();
            if (waiting.decrementAndGet() == 0) {
                return;
            }
        }
        workers.accept(() -> run(workers));
    }
}
