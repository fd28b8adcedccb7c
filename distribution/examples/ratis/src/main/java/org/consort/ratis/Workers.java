package org.consort.ratis;

import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consort.MemberId;

/** The threads that call Ratis, whose methods block. Thread-safe. */
final class Workers {

    private static final int SHUTDOWN_SECONDS = 5;

    private final Set<ExecutorService> running = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean isWarm = new AtomicBoolean();

    /** Creates an executor with one thread. It ignores tasks once it is shut down. */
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
     * Ratis's threads inherit these attributes. Without a context class loader, Ratis uses its own loader. The bundle's
     * loader would work too, but would leak: Ratis has static timers, whose threads end only when that loader is
     * collected.
     */
    private static Thread newThread(Runnable task, MemberId member) {
        Thread thread = new Thread(null, task, "consort-ratis-" + member.name(), 0, false);
        thread.setDaemon(true);
        thread.setContextClassLoader(null);
        return thread;
    }

    /** Whether a server has committed an entry, so that Ratis's classes are loaded. */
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
