package org.consort.control.machine;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * Runs user code outside the group's thread. Steps whose scopes conflict run one after another, in the order in which
 * they were posted; other steps run concurrently. The class is lock-free: the first thread that posts or finishes a
 * step also updates the queue on behalf of any threads that do so in the meantime.
 */
final class HandlerExecutor {

    static final CompletableFuture<?> NOW = CompletableFuture.completedFuture(true);

    private final ConcurrentLinkedQueue<Step> events = new ConcurrentLinkedQueue<>();
    private final ConcurrentLinkedQueue<Step> ready = new ConcurrentLinkedQueue<>();
    private final AtomicInteger unhandled = new AtomicInteger();
    private final AtomicInteger unfinished = new AtomicInteger();
    private final Map<Thread, String> runningTypes = new ConcurrentHashMap<>();
    private final ConflictQueue<Step> order = new ConflictQueue<>((earlier, later) -> true);

    /**
     * Posts a step. Must be called by one thread at a time, because the order of the calls determines the order of the
     * steps.
     *
     * @param workers runs a task on a worker thread
     */
    void post(ChangeScope scope, Runnable body, Consumer<Runnable> workers) {
        postAfter(NOW, scope, body, workers);
    }

    /** Posts a step that also waits for a future, without occupying a worker. */
    void postAfter(CompletableFuture<?> after, ChangeScope scope, Runnable body, Consumer<Runnable> workers) {
        unfinished.incrementAndGet();
        handle(new Step(after, scope, body, workers));
    }

    /** Returns true if the calling thread is running a step of the given change type. */
    boolean isInStepOf(String type) {
        return type.equals(runningTypes.get(Thread.currentThread()));
    }

    /** Number of steps that were posted and have not finished. */
    int unfinished() {
        return unfinished.get();
    }

    /**
     * Runs a ready step that no worker has taken yet, on the calling thread.
     *
     * @return false if there is none
     */
    boolean help() {
        Step step = ready.poll();
        if (step == null) {
            return false;
        }
        run(step);
        return true;
    }

    /** Runs ready steps until the condition is true, or no step is ready. */
    void helpUntil(Supplier<Boolean> condition) {
        boolean helped = true;
        while (helped && !condition.get()) {
            helped = help();
        }
    }

    private void handle(Step event) {
        events.add(event);
        if (unhandled.getAndIncrement() == 0) {
            do {
                handleNext();
            } while (unhandled.decrementAndGet() > 0);
        }
    }

    private void handleNext() {
        Step step = events.remove();
        if (step.finished) {
            order.remove(step).forEach(this::launch);
        } else if (order.add(step, step.scope)) {
            launch(step);
        }
    }

    private void launch(Step step) {
        if (!step.after.isDone()) {
            step.after.thenRun(() -> launch(step));
            return;
        }
        ready.add(step);
        step.workers.accept(() -> {
            // Whichever thread removes the step from the queue runs it. A thread in help() may have taken it before
            // this worker.
            if (ready.remove(step)) {
                run(step);
            }
        });
    }

    private void run(Step step) {
        runningTypes.put(Thread.currentThread(), step.scope.type());
        try {
            step.body.run();
        } finally {
            runningTypes.remove(Thread.currentThread());
            step.finished = true;
            unfinished.decrementAndGet();
            handle(step);
        }
    }

    private static final class Step {
        private final CompletableFuture<?> after;
        private final ChangeScope scope;
        private final Runnable body;
        private final Consumer<Runnable> workers;
        private volatile boolean finished;

        private Step(CompletableFuture<?> after, ChangeScope scope, Runnable body, Consumer<Runnable> workers) {
            this.after = after;
            this.scope = scope;
            this.body = body;
            this.workers = workers;
        }
    }
}
