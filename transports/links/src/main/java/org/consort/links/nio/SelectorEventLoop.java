package org.consort.links.nio;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.consort.internal.FullHeap;
import org.consort.internal.PlainTextLogger;
import org.consort.links.LinkEventLoop;
import org.consort.links.handshake.HandshakeContext;
import org.consort.spi.ThreadRole;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * An event loop that is based on an NIO selector. Each iteration serves the {@link Connection}s that are ready, runs
 * the submitted tasks and the timers, and finally runs the tasks that were scheduled for the end of the iteration. A
 * transport that also has to poll overrides {@link #iterate}.
 */
public class SelectorEventLoop implements LinkEventLoop {

    private static final Logger LOG = PlainTextLogger.of(SelectorEventLoop.class);

    /** The maximum number of tasks in a row before the links are served again. */
    private static final int JOBS_PER_TURN = 256;

    private static final long SLEEP_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final HandshakeContext<?> context;
    private final Selector selector;
    private final Queue<Runnable> jobs = new ConcurrentLinkedQueue<>();
    private final TimerQueue timers = new TimerQueue();
    private final Consumer<SelectionKey> ready = key -> ((Connection) key.attachment()).ready(key);
    private List<Runnable> endTasks = new ArrayList<>();
    private List<Runnable> spareEndTasks = new ArrayList<>();
    private volatile boolean stopping;
    private volatile boolean asleep;
    private volatile @Nullable Thread thread;

    /**
     * Creates a loop that is not started.
     *
     * @param context counts and logs the iterations that fail
     * @throws UncheckedIOException if a selector can't be opened
     */
    public SelectorEventLoop(HandshakeContext<?> context) {
        this.context = context;
        try {
            selector = Selector.open();
        } catch (IOException e) {
            throw new UncheckedIOException("the transport cannot open a selector", e);
        }
    }

    /** Starts the loop on a new thread, and returns that thread. */
    final Thread start(String name) {
        Thread made = new Thread(() -> ThreadRole.EVENT_LOOP.run(this::run), name);
        made.setDaemon(true);
        thread = made;
        made.start();
        return made;
    }

    /** Ends the loop after the current iteration, and closes its connections. Callable from any thread. */
    final void stop() {
        stopping = true;
        selector.wakeup();
    }

    final Selector selector() {
        return selector;
    }

    @Override
    public final boolean isCurrent() {
        return Thread.currentThread() == thread;
    }

    /** Runs the job soon, in the order of the calls. Callable from any thread. Ignored once the loop has ended. */
    @Override
    public final void execute(Runnable job) {
        jobs.add(job);
        if (asleep) {
            selector.wakeup();
        }
    }

    @Override
    public final ScheduledTask schedule(Runnable task, long inNanos) {
        return timers.add(System.nanoTime() + Math.max(0, inNanos), task);
    }

    @Override
    public final void atEnd(Runnable end) {
        endTasks.add(end);
    }

    private void run() {
        Runnable iteration = FullHeap.retrying(this::runOnce);
        try {
            while (!stopping) {
                iteration.run();
            }
        } finally {
            end();
        }
    }

    private void runOnce() {
        try {
            // Clear the interrupt flag. If a group's code has left it set, the next I/O operation would close its
            // socket.
            Thread.interrupted();
            iterate();
        } catch (RuntimeException | IOException | Error e) {
            context.counters().handlerErrors.increment();
            context.clientWarnings().warn("an iteration of an event loop failed, the next one continues: " + e, e);
            LOG.debug("an iteration failed", e);
        }
    }

    private void end() {
        onEnd();
        try (selector) {
            for (SelectionKey key : List.copyOf(selector.keys())) {
                key.channel().close();
            }
        } catch (IOException e) {
            LOG.debug("a selector did not close", e);
        }
    }

    /**
     * Runs one iteration. If it throws an exception, the exception is logged, and the loop continues with the next
     * iteration.
     */
    protected void iterate() throws IOException {
        long waitNanos = endTasks.isEmpty() ? untilTimerNanos(SLEEP_NANOS) : 0;
        select(waitNanos <= 0 ? 0 : TimeUnit.NANOSECONDS.toMillis(waitNanos - 1) + 1);
        // Read the time before the jobs run. Otherwise a timer could expire while a job blocks, although its response
        // has arrived in the meantime.
        long nowNanos = System.nanoTime();
        runJobs();
        runTimers(nowNanos);
        runEndTasks();
    }

    /** Called on the loop's thread when the loop has ended. */
    protected void onEnd() {}

    /**
     * Serves the connections that are ready, and returns their number.
     *
     * @param waitMillis the maximum time to wait for a connection to become ready; a submitted task ends the wait, and
     *     0 means not to wait
     */
    protected final int select(long waitMillis) throws IOException {
        if (waitMillis <= 0) {
            return selector.selectNow(ready);
        }
        asleep = true;
        try {
            return jobs.isEmpty() && !stopping ? selector.select(ready, waitMillis) : selector.selectNow(ready);
        } finally {
            asleep = false;
        }
    }

    /** The time until the next timer is due, but no more than this limit. */
    protected final long untilTimerNanos(long limitNanos) {
        long nowNanos = System.nanoTime();
        return timers.next(nowNanos, limitNanos) - nowNanos;
    }

    /** Runs some of the submitted tasks, and returns their number. */
    protected final int runJobs() {
        int ran = 0;
        Runnable job = jobs.poll();
        while (job != null) {
            job.run();
            ran++;
            job = ran < JOBS_PER_TURN ? jobs.poll() : null;
        }
        return ran;
    }

    /** Runs the timers that are due at this time, and returns their number. */
    protected final int runTimers(long nowNanos) {
        int ran = 0;
        while (timers.fire(nowNanos)) {
            ran++;
        }
        return ran;
    }

    /** Runs the tasks that were deferred to the end of the event loop's current iteration. */
    protected final void runEndTasks() {
        List<Runnable> now = endTasks;
        endTasks = spareEndTasks;
        spareEndTasks = now;
        for (int i = 0; i < now.size(); i++) {
            now.get(i).run();
        }
        now.clear();
    }
}
