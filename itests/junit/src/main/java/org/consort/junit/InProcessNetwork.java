package org.consort.junit;

import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.BiPredicate;
import org.consort.spi.Blocking;
import org.consort.spi.ThreadRole;
import org.jspecify.annotations.Nullable;

/**
 * Connects the nodes of one test. A single event loop serves as the group thread of all nodes, and owns all state of
 * this class. A node's address is its name.
 *
 * <p>Connections are not retried on a timer. Instead, {@link #update} checks all links after each change of the
 * network.
 */
final class InProcessNetwork implements AutoCloseable {

    /** After this time, a test is considered to hang. */
    static final Duration TIMEOUT = Duration.ofSeconds(30);

    private final ScheduledThreadPoolExecutor loop;
    private final Map<String, InProcessTransport> nodes = new HashMap<>();
    private final List<BiPredicate<String, String>> cuts = new ArrayList<>();
    private final List<InProcessCrashReporter.Delivery> crashReports = new ArrayList<>();
    private volatile @Nullable Thread thread;

    InProcessNetwork() {
        loop = new ScheduledThreadPoolExecutor(1, this::newThread, new ThreadPoolExecutor.DiscardPolicy());
        loop.setRemoveOnCancelPolicy(true);
    }

    private Thread newThread(Runnable work) {
        Thread created = new Thread(() -> ThreadRole.EVENT_LOOP.run(work), "consort-junit-loop");
        created.setDaemon(true);
        thread = created;
        return created;
    }

    boolean isCurrentThread() {
        return Thread.currentThread().equals(thread);
    }

    /** Runs a task on the event loop. May be called from any thread. */
    void execute(Runnable task) {
        loop.execute(() -> runGuarded(task));
    }

    Future<?> schedule(Runnable task, long delayNanos) {
        return loop.schedule(() -> runGuarded(task), delayNanos, TimeUnit.NANOSECONDS);
    }

    /**
     * Runs a task, and passes any exception to the thread's uncaught exception handler, because an executor would hide
     * the exception.
     */
    static void runGuarded(Runnable task) {
        try {
            task.run();
        } catch (RuntimeException | Error e) {
            Thread.currentThread().getUncaughtExceptionHandler().uncaughtException(Thread.currentThread(), e);
        }
    }

    /**
     * Changes the network, and waits until the change is in effect, even if the calling thread is interrupted. May be
     * called from any thread except the event loop.
     */
    void change(Runnable change) {
        CompletableFuture<Void> changed = CompletableFuture.runAsync(
                () -> {
                    change.run();
                    update();
                },
                loop);
        try {
            Blocking.join(changed.orTimeout(TIMEOUT.toNanos(), TimeUnit.NANOSECONDS));
        } catch (CompletionException e) {
            if (e.getCause() instanceof TimeoutException where && thread != null) {
                where.setStackTrace(thread.getStackTrace());
                throw new AssertionError("the thread of all members is blocked; the cause shows where", where);
            }
            throw e;
        }
    }

    /** Opens and breaks links, and delivers crash reports, as far as the network now allows. */
    void update() {
        nodes.values().forEach(node -> node.channels().forEach(InProcessChannel::updateLinks));
        crashReports.removeIf(report -> report.tryDeliver(this));
    }

    void add(InProcessTransport node) {
        nodes.put(node.address(), node);
    }

    /** Returns the node that listens at this address, if there is one. */
    Optional<InProcessTransport> at(String address) {
        return Optional.ofNullable(nodes.get(address)).filter(InProcessTransport::isListening);
    }

    void cut(BiPredicate<String, String> separates) {
        cuts.add(separates);
    }

    void heal() {
        cuts.clear();
    }

    boolean isCut(String one, String other) {
        return cuts.stream().anyMatch(cut -> cut.test(one, other) || cut.test(other, one));
    }

    void send(InProcessCrashReporter.Delivery report) {
        crashReports.add(report);
    }

    @Override
    public void close() {
        loop.shutdownNow();
    }
}
