package org.consort.aeron;

import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.YieldingIdleStrategy;
import org.consort.internal.HeapSensor;
import org.consort.internal.PlainTextLogger;
import org.consort.links.NetworkErrors;
import org.consort.links.nio.SelectorEventLoop;
import org.slf4j.Logger;

/**
 * The event loop of the Aeron transport, whose thread is the group's thread of one or more groups. Each iteration runs
 * the media driver, delivers what was received, runs the submitted tasks and sends the resulting frames. When nothing
 * has happened for a while, the thread sleeps in its selector. A task, a timer or a <em>bell</em>, which is a wake-up
 * byte that a peer sends over TCP, wakes the thread immediately. Data that arrives without a bell is found when the
 * sleep ends.
 */
final class AeronLinkEventLoop extends SelectorEventLoop {

    private static final Logger LOG = PlainTextLogger.of(AeronLinkEventLoop.class);

    /**
     * The maximum number of consecutive duty cycles of the driver before other work is done. In each duty cycle, the
     * driver transfers one datagram per socket.
     */
    private static final int DRIVER_CYCLES = 16;

    /** The interval at which control connections are checked while there is work. */
    private static final long CONTROL_POLL_NANOS = 100_000;

    private static final long REOPEN_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final long CALM_NANOS = TimeUnit.MILLISECONDS.toNanos(500);
    private static final long UNUSED_SLEEP_MILLIS = 500;

    /** The maximum time for which the event loop sleeps while it has channels to poll. */
    private static final long SLEEP_MILLIS = 10;

    /** How long a loop polls without any work before it sleeps. */
    static final long AWAKE_NANOS = 200_000;

    /** A group's channel that this event loop polls. */
    interface Part {
        /** Delivers what was received and sends what is queued. Returns the amount of work done. */
        int doWork(long nowNanos);

        /**
         * Returns true if the loop must keep polling instead of sleeping, because work is in progress for which no peer
         * will send a wake-up byte.
         */
        boolean isBusy();

        /** Called when the media driver is lost, and with it the data streams of all links. */
        void driverLost(String why);
    }

    private final TransportContext context;
    private final AeronClient client;
    private final HeapSensor heap = new HeapSensor();
    private final List<Part> parts = new ArrayList<>();
    private List<AeronOutboundLink> bells = new ArrayList<>();
    private List<AeronOutboundLink> spareBells = new ArrayList<>();
    private long nowNanos = System.nanoTime();
    private long workedAtNanos = nowNanos;
    private long controlPollNanos = nowNanos;
    private long repairAtNanos = nowNanos;

    AeronLinkEventLoop(TransportContext context, String endpoint) {
        super(context);
        this.context = context;
        this.client = new AeronClient(
                context.driver(), endpoint, context.settings().media().silenceMillis());
    }

    AeronClient client() {
        return client;
    }

    /** When the current iteration began. */
    long nowNanos() {
        return nowNanos;
    }

    /**
     * Schedules a wake-up byte (a bell) for the peer of this link. It is sent after the driver has sent the link's
     * data.
     */
    void scheduleBell(AeronOutboundLink link) {
        bells.add(link);
    }

    void add(Part part) {
        parts.add(part);
        if (!client.isOpen()) {
            reopen();
        }
    }

    void remove(Part part) {
        parts.remove(part);
    }

    @Override
    protected void iterate() throws IOException {
        if (doWork() > 0) {
            workedAtNanos = nowNanos;
        } else {
            idle();
        }
    }

    @Override
    protected void onEnd() {
        client.close();
    }

    private int doWork() throws IOException {
        invokeDriver();
        sendBells();
        nowNanos = System.nanoTime();
        int work = client.doWork();
        if (client.isLost() || !client.isOpen() && !parts.isEmpty()) {
            repair();
        }
        for (int i = parts.size() - 1; i >= 0 && !client.hasTimedOut(); i--) {
            work += parts.get(i).doWork(nowNanos);
        }
        work += runJobs();
        // Poll the control connections before the timers run, so that a response that arrived while the loop was
        // blocked does not count as a timeout.
        if (nowNanos - controlPollNanos > CONTROL_POLL_NANOS) {
            controlPollNanos = nowNanos;
            work += select(0);
        }
        work += runTimers(nowNanos);
        runEndTasks();
        return work;
    }

    /** The driver's work is not counted, because its own heartbeats would keep the loop from sleeping. */
    private void invokeDriver() {
        int turns = 0;
        while (turns < DRIVER_CYCLES && context.driver().doWork() > 0) {
            turns++;
        }
    }

    private void sendBells() {
        if (bells.isEmpty()) {
            return;
        }
        List<AeronOutboundLink> now = bells;
        bells = spareBells;
        spareBells = now;
        for (int i = 0; i < now.size(); i++) {
            now.get(i).sendBell();
        }
        now.clear();
    }

    /**
     * Replaces a lost client, once the heap has had room for a while. Aeron tries only once to close its parts, so a
     * driver that runs out of memory while it closes would keep the UDP port for good.
     */
    private void repair() {
        if (heap.hasFilledAgain()) {
            repairAtNanos = System.nanoTime() + CALM_NANOS;
        }
        if (nowNanos - repairAtNanos >= 0) {
            if (client.isLost()) {
                lose(client.whyLost());
            }
            reopen();
        }
    }

    private void lose(String why) {
        LOG.warn("CONSORT-A102 transport=aeron lost its media driver: {}", why);
        int generation = client.generation();
        parts.forEach(part -> part.driverLost(why));
        client.close();
        context.driver().renew(generation, why);
    }

    private void reopen() {
        repairAtNanos = System.nanoTime() + REOPEN_NANOS;
        try {
            client.open();
        } catch (RuntimeException e) {
            context.clientWarnings()
                    .warn("the media driver cannot be reached: " + NetworkErrors.describe(e), "this node");
        }
    }

    private void idle() throws IOException {
        if (context.settings().idleMode() == IdleMode.YIELD || nowNanos - workedAtNanos < AWAKE_NANOS || isBusy()) {
            YieldingIdleStrategy.INSTANCE.idle();
        } else {
            sleep();
        }
    }

    private boolean isBusy() {
        for (int i = 0; i < parts.size(); i++) {
            if (parts.get(i).isBusy()) {
                return true;
            }
        }
        return false;
    }

    private void sleep() throws IOException {
        long most = parts.isEmpty() ? UNUSED_SLEEP_MILLIS : SLEEP_MILLIS;
        long millis = TimeUnit.NANOSECONDS.toMillis(untilTimerNanos(TimeUnit.MILLISECONDS.toNanos(most)));
        if (millis > 0) {
            context.counters().sleeps.increment();
        }
        int events = select(millis);
        if (millis <= 0) {
            YieldingIdleStrategy.INSTANCE.idle();
        }
        controlPollNanos = System.nanoTime();
        if (events > 0) {
            workedAtNanos = controlPollNanos;
        }
        runEndTasks();
    }
}
