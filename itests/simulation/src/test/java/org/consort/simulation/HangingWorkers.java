package org.consort.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import org.consort.Group;
import org.consort.spi.Settings;
import org.consort.spi.model.Model;
import org.consort.spi.model.ModelFactory;

/**
 * Lets a worker task of a model hang while the simulation continues. A simulated thread can't block, so the tasks run
 * on a real thread while hangs are allowed. The simulation waits until each task has ended or hangs. So only one thread
 * runs at a time, and a run stays repeatable.
 */
final class HangingWorkers implements AutoCloseable {

    /** Ends the task of a process that no longer exists. */
    static final class ProcessEnded extends Error {
        private static final long serialVersionUID = 1L;
    }

    private final List<Runnable> releases = new ArrayList<>();
    private Optional<ExecutorService> thread = Optional.empty();
    private CompletableFuture<Void> taskEnded = CompletableFuture.completedFuture(null);
    private CompletableFuture<Void> taskHangs = new CompletableFuture<>();
    private boolean allowsHangs;

    /** Returns the same model, with worker tasks that may hang. */
    ModelFactory wrap(ModelFactory factory) {
        return new WrappedFactory(factory) {
            @Override
            public Model create(Settings settings, Group group) {
                Model model = wrapped.create(settings, group);
                return withMachine(
                        model,
                        context -> model.machine(new ForwardingContext(context) {
                            @Override
                            public void work(Runnable task) {
                                super.work(() -> run(task));
                            }
                        }));
            }
        };
    }

    /** Allow hangs only while they are needed, because each switch to another thread takes real time. */
    void allowHangs(boolean now) {
        allowsHangs = now;
    }

    private void run(Runnable task) {
        if (!allowsHangs) {
            task.run();
            return;
        }
        ExecutorService executor = thread.orElseGet(Executors::newSingleThreadExecutor);
        thread = Optional.of(executor);
        taskHangs = new CompletableFuture<>();
        taskEnded = new CompletableFuture<>();
        CompletableFuture<Void> ended = taskEnded;
        CompletableFuture<Object> yielded = CompletableFuture.anyOf(ended, taskHangs);
        executor.execute(() -> {
            try {
                task.run();
                ended.complete(null);
            } catch (RuntimeException | Error e) {
                ended.completeExceptionally(e);
            }
        });
        yielded.join();
    }

    /** Blocks the calling worker task until the run ends, and then throws {@link ProcessEnded}. */
    void hang() {
        if (taskEnded.isDone() || taskHangs.isDone()) {
            throw new IllegalStateException("only a worker task can hang, and only while hangs are allowed");
        }
        CompletableFuture<Void> released = new CompletableFuture<>();
        CompletableFuture<Void> ended = taskEnded;
        releases.add(() -> {
            released.complete(null);
            ended.join();
        });
        thread.orElseThrow().shutdown();
        thread = Optional.empty();
        taskHangs.complete(null);
        released.join();
        throw new ProcessEnded();
    }

    /** Ends the hanging tasks, one at a time, and all threads. */
    @Override
    public void close() {
        releases.forEach(Runnable::run);
        thread.ifPresent(ExecutorService::shutdown);
    }
}
