package org.consort.benchmarks.features;

import java.util.List;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.function.IntConsumer;
import java.util.stream.IntStream;
import org.consort.internal.Daemons;

/** The context in which both sides of a row are set up at one size. Closing it removes what they have created. */
final class Trial implements AutoCloseable {

    private final Testbed testbed;
    private final int size;
    private final int callers;
    private final CleanUp cleanUp;

    @SuppressWarnings("UnusedVariable") // It is only written: see consume.
    private long consumed;

    Trial(Testbed testbed, int size, int callers) {
        this(testbed, size, callers, new CleanUp());
    }

    private Trial(Testbed testbed, int size, int callers, CleanUp cleanUp) {
        this.testbed = testbed;
        this.size = size;
        this.callers = callers;
        this.cleanUp = cleanUp;
    }

    /** Returns a view of this trial that has another size. */
    Trial withSize(int other) {
        return new Trial(testbed, other, callers, cleanUp);
    }

    Testbed testbed() {
        return testbed;
    }

    /** The size of the row's {@link Input} in this trial. */
    int size() {
        return size;
    }

    int callers() {
        return callers;
    }

    String newName() {
        return testbed.newName();
    }

    /** Returns a pool of threads, which are interrupted at the end of the trial. */
    ExecutorService threads(int count) {
        ExecutorService threads = Executors.newFixedThreadPool(count, task -> Daemons.create(task, "caller"));
        closeLater(threads::shutdownNow);
        return threads;
    }

    /** Runs the tasks with the numbers below the count on several threads, and waits for them. */
    void inParallel(int threads, int count, IntConsumer task) throws InterruptedException, ExecutionException {
        ExecutorService pool = threads(threads);
        List<? extends Future<?>> tasks = IntStream.range(0, count)
                .mapToObj(number -> pool.submit(() -> task.accept(number)))
                .toList();
        for (Future<?> each : tasks) {
            each.get();
        }
    }

    /** Keeps a result, so that the JIT compiler can't remove the code that computes it. */
    void consume(long result) {
        consumed = result;
    }

    /** Closes the resource at the end of the trial. */
    void closeLater(AutoCloseable resource) {
        cleanUp.add(resource);
    }

    @Override
    public void close() {
        cleanUp.run();
    }
}
