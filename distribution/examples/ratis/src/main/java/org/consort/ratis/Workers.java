package org.consort.ratis;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consort.MemberId;

/** The worker threads that call Ratis, because its methods block. This class is thread-safe. */
final class Workers {

    private static final int SHUTDOWN_SECONDS = 5;

    private final Set<ExecutorService> running = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isWarm = new AtomicBoolean();

    /** Creates an executor with one thread. The executor ignores tasks once it is shut down. */
    ExecutorService create(MemberId member) {
        running.removeIf(ExecutorService::isTerminated);
        ThreadPoolExecutor worker = new ThreadPoolExecutor(
                1,
                1,
                0,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                task -> newThread(task, member),
                new ThreadPoolExecutor.DiscardPolicy());
        running.add(worker);
        return worker;
    }

    /**
     * Creates a worker thread, whose attributes Ratis's threads inherit. The thread has no context class loader, so
     * Ratis uses its own loader. The bundle's loader would work too, but would leak: Ratis has static timers, whose
     * threads end only when that loader is garbage-collected.
     */
    private static Thread newThread(Runnable task, MemberId member) {
        Thread thread = new Thread(null, task, "consort-ratis-" + member.name(), 0, false);
        thread.setDaemon(true);
        thread.setContextClassLoader(null);
        return thread;
    }

    /**
     * Returns the flag that is set once a server has committed an entry, which means that Ratis's classes are loaded.
     */
    AtomicBoolean isWarm() {
        return isWarm;
    }

    void awaitTermination() throws InterruptedException {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(SHUTDOWN_SECONDS);
        for (ExecutorService worker : running) {
            worker.awaitTermination(deadlineNanos - System.nanoTime(), TimeUnit.NANOSECONDS);
        }
    }
}
