package org.consort.services.machine;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;

/** Runs tasks one at a time and in order on any worker threads. Thread-safe. */
final class SequentialExecutor {

    /** After this many tasks the worker is free for others. */
    private static final int TURN = 64;

    private final Queue<Runnable> tasks;
    private final AtomicInteger waiting;

    SequentialExecutor() {
        tasks = new ConcurrentLinkedQueue<>();
        waiting = new AtomicInteger();
    }

    /**
     * Shares its queue with the object's earlier executors. Their tasks refer to an old bundle only until they have
     * run.
     */
    SequentialExecutor(ObjectProgress progress) {
        tasks = progress.field("tasks", new ConcurrentLinkedQueue<>());
        waiting = progress.field("waiting", new AtomicInteger());
    }

    /**
     * Adds a task.
     *
     * @param task must not throw
     * @param workers executes the tasks that it is given, at some time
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
            // The task before may have left its thread interrupted.
            Thread.interrupted();
            tasks.remove().run();
            if (waiting.decrementAndGet() == 0) {
                return;
            }
        }
        workers.accept(() -> run(workers));
    }
}
