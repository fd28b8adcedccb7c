package org.consort.links;

import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Executor;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;

/**
 * Resolves host names on a separate thread, since the system's resolver blocks and a group's thread must not. IP
 * addresses do not need that thread. Thread-safe.
 */
public final class Resolver implements AutoCloseable {

    private static final int WAITING_LIMIT = 1024;
    private static final long IDLE_SECONDS = 10;

    private static final long END_MILLIS = 1000;

    private final ThreadPoolExecutor thread;
    /** The most recently started resolver threads, which {@code close} waits for. An idle thread ends by itself. */
    private final Queue<Thread> threads = new ConcurrentLinkedQueue<>();

    /** Creates a resolver whose thread has this name. The thread starts when it is needed. */
    public Resolver(String threadName) {
        thread = new ThreadPoolExecutor(
                1, 1, IDLE_SECONDS, TimeUnit.SECONDS, new LinkedBlockingQueue<>(WAITING_LIMIT), task -> {
                    Thread made = new Thread(task, threadName);
                    made.setDaemon(true);
                    threads.removeIf(started -> !started.isAlive());
                    threads.add(made);
                    return made;
                });
        thread.allowCoreThreadTimeOut(true);
    }

    /** The callbacks that receive the result of a lookup. Both are called on the event loop. */
    public record Answer(Consumer<InetSocketAddress> found, Consumer<String> unknown) {}

    /**
     * Resolves an endpoint. The callback is called immediately if the host is an IP address or too many lookups are
     * pending, and otherwise later.
     */
    public void resolve(Endpoint endpoint, Executor loop, Answer answer) {
        Optional<InetAddress> number = endpoint.number();
        if (number.isPresent()) {
            answer.found.accept(new InetSocketAddress(number.get(), endpoint.port()));
            return;
        }
        try {
            thread.execute(() -> ask(endpoint, loop, answer));
        } catch (RejectedExecutionException e) {
            answer.unknown.accept("too many host names are being looked up");
        }
    }

    private void ask(Endpoint endpoint, Executor loop, Answer answer) {
        InetSocketAddress address = new InetSocketAddress(endpoint.host(), endpoint.port());
        try {
            if (address.isUnresolved()) {
                loop.execute(() -> answer.unknown.accept("unknown host '" + endpoint.host() + "'"));
            } else {
                loop.execute(() -> answer.found.accept(address));
            }
        } catch (RejectedExecutionException e) {
            // The transport has closed in the meantime, so nobody is waiting for the result.
            thread.purge();
        }
    }

    /**
     * Stops the thread, and waits for it to end. If a name server does not answer, this method waits only briefly,
     * which is safe because the thread is a daemon.
     */
    @Override
    public void close() {
        thread.shutdownNow();
        try {
            for (Thread started : threads) {
                started.join(END_MILLIS);
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }
}
