package org.consort.aeron;

import io.aeron.CommonContext;
import io.aeron.driver.MediaDriver;
import io.aeron.driver.status.SystemCounterDescriptor;
import java.nio.file.Path;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicBoolean;
import org.agrona.concurrent.AgentInvoker;
import org.agrona.concurrent.status.CountersReader;
import org.consort.Statistics;
import org.consort.internal.PlainTextLogger;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Manages the Aeron media driver of a transport. Unless the driver is external, the event loops take turns running its
 * duty cycle: only one loop at a time, and no loop waits for another. A driver that has failed is replaced by a new
 * driver with the next generation number. Thread-safe.
 */
final class EmbeddedDriver implements AutoCloseable {

    private static final Logger LOG = PlainTextLogger.of(EmbeddedDriver.class);
    /** The disk space that a driver takes before there is any link. */
    private static final long DRIVER_BYTES = 16L << 20;
    /**
     * The number of term buffers in an Aeron log. Each end of a link has one log, which consists of these buffers and
     * the log's metadata.
     */
    private static final int TERMS = 3;

    private static final int DESCRIPTION_BYTES = 4096;

    private final AeronSettings.Driver settings;
    private final long limitBytes;
    private final int port;
    private final AeronCounters counters;
    private final AtomicBoolean invoking = new AtomicBoolean();
    private volatile @Nullable Running running;
    private volatile int generation;
    private volatile long invokedAtNanos;
    private boolean closed;

    /** A driver that runs in this process. */
    private record Running(MediaDriver driver, DriverDirectory directory, AtomicBoolean hasFailed) {}

    /**
     * Starts the driver, unless it is an external one.
     *
     * @throws IllegalStateException if there is not enough space for the driver's files; the message gives the
     *     available space and explains what to do
     */
    EmbeddedDriver(AeronSettings settings, int port, AeronCounters counters) {
        this.settings = settings.media();
        this.limitBytes = settings.limits().folderBytes();
        this.port = port;
        this.counters = counters;
        if (this.settings.mode() != DriverMode.EXTERNAL) {
            checkSpace();
            running = launch();
        }
    }

    private void checkSpace() {
        Path parent = DriverDirectory.parent(settings.directory());
        long needed = DRIVER_BYTES + 2 * logBytes(settings.termBytes());
        long free = parent.toFile().isDirectory() ? DriverDirectory.free(parent) : Long.MAX_VALUE;
        if (free < needed) {
            throw new IllegalStateException(
                    "transport aeron: " + parent + " has room for " + mib(free) + ", but the driver and one peer need "
                            + mib(needed) + ", and each additional peer " + mib(2 * logBytes(settings.termBytes()))
                            + ": enlarge it (docker: --shm-size), lower 'term.bytes', or change 'directory'");
        }
        if (limitBytes < needed) {
            throw new IllegalStateException("transport aeron: setting 'directory.limit.bytes' is " + mib(limitBytes)
                    + "; the driver and one peer need " + mib(needed));
        }
    }

    static long logBytes(int termBytes) {
        return (long) TERMS * termBytes + DESCRIPTION_BYTES;
    }

    private static String mib(long bytes) {
        return bytes == Long.MAX_VALUE
                ? "an unknown number of bytes"
                : String.format(Locale.ROOT, "%.1f MiB", bytes / (double) (1 << 20));
    }

    private Running launch() {
        Path parent = DriverDirectory.parent(settings.directory());
        DriverDirectory directory = DriverDirectory.make(parent, port);
        if (!directory.isMountKnown()) {
            LOG.info(
                    "transport=aeron the mount of {} cannot be found, as in a chroot: the free space is read from the"
                            + " folder itself before each link ({} now), and the driver's own check is off",
                    parent,
                    mib(DriverDirectory.free(parent)));
        }
        try {
            MediaDriver driver = MediaDriver.launch(DriverContexts.embedded(settings, directory, counters));
            counters.driverStarts.increment();
            return new Running(driver, directory, new AtomicBoolean());
        } catch (RuntimeException | Error e) {
            directory.close();
            throw e;
        }
    }

    /** Returns the Aeron directory, through which clients connect to the media driver. */
    String directory() {
        Running now = running;
        return now == null ? settings.directory() : now.directory().path().toString();
    }

    /**
     * Returns the generation number of the current driver. All resources that were opened with an earlier generation
     * are lost.
     */
    int generation() {
        return generation;
    }

    /** The context of the running driver, for tests. */
    MediaDriver.Context context() {
        return Objects.requireNonNull(running).driver().context();
    }

    /** Returns true if the event loops have to run the driver's duty cycle. */
    boolean isInvoked() {
        return settings.mode() == DriverMode.INVOKED;
    }

    /** Returns true if clients can connect to the driver. An embedded driver that has failed is restarted first. */
    boolean isAvailable() {
        if (settings.mode() != DriverMode.EXTERNAL) {
            int current = generation;
            if (hasFailed()) {
                renew(current, "it has failed");
            }
            return running != null || restartIfFailed();
        }
        Path folder = Path.of(settings.directory());
        return CommonContext.isDriverActive(folder.toFile(), settings.silenceMillis(), text -> LOG.debug("{}", text));
    }

    /** Returns true if the embedded driver has stopped by itself, or has run out of memory. */
    boolean hasFailed() {
        Running now = running;
        return now != null && now.hasFailed().get();
    }

    private synchronized boolean restartIfFailed() {
        if (running == null && !closed) {
            running = launch();
        }
        return running != null;
    }

    /**
     * Runs one duty cycle of the driver, unless another thread is doing so or the driver runs by itself. Returns the
     * amount of work done.
     */
    int doWork() {
        if (!isInvoked() || !invoking.compareAndSet(false, true)) {
            return 0;
        }
        try {
            Running now = running;
            if (now == null) {
                return 0;
            }
            invokedAtNanos = System.nanoTime();
            AgentInvoker invoker = now.driver().sharedAgentInvoker();
            try {
                return invoker.invoke();
            } catch (OutOfMemoryError e) {
                // The driver would continue, but may have half opened an endpoint that all later links share.
                now.hasFailed().set(true);
                throw e;
            } finally {
                if (!invoker.isRunning()) {
                    now.hasFailed().set(true);
                }
            }
        } finally {
            invoking.set(false);
        }
    }

    /**
     * Runs one duty cycle if no thread has done so for the given time, because all event loops may be busy with their
     * groups.
     */
    void invokeIfIdle(long nanos) {
        if (isInvoked() && System.nanoTime() - invokedAtNanos > nanos) {
            doWork();
        }
    }

    /** Replaces the driver of this generation by a new one, unless that has been done already. */
    synchronized void renew(int failed, String why) {
        if (closed || failed != generation || settings.mode() == DriverMode.EXTERNAL) {
            return;
        }
        LOG.warn("CONSORT-A103 transport=aeron restarting the media driver: {}", why);
        generation++;
        // Only stop the failed driver here. The clients of the event loops start the next driver as soon as there is
        // enough space for it.
        end();
    }

    /**
     * Returns a message if there is not enough space for this many additional logs with this term size, or empty if
     * there is enough.
     */
    Optional<String> spaceShortage(int logs, int termBytes) {
        if (settings.mode() == DriverMode.EXTERNAL) {
            return Optional.empty();
        }
        Path folder = Path.of(directory());
        long needed = logs * logBytes(termBytes);
        long used = DriverDirectory.bytes(folder);
        if (used + needed > limitBytes) {
            return Optional.of("the driver's files use " + mib(used) + ", a link needs " + mib(needed)
                    + " more, and 'directory.limit.bytes' is " + mib(limitBytes));
        }
        long free = DriverDirectory.free(folder);
        if (free < needed) {
            return Optional.of(folder.getParent() + " has room for " + mib(free) + ", and a link needs " + mib(needed)
                    + ": enlarge it, or lower 'term.bytes'");
        }
        return Optional.empty();
    }

    /** Adds the driver's counters and the size of its files. */
    synchronized void addStatistics(Statistics.Builder into) {
        into.put("driver", settings.mode().name().toLowerCase(Locale.ROOT));
        into.put("driver.directory", directory());
        Running now = running;
        if (now == null) {
            return;
        }
        into.put("driver.bytes", DriverDirectory.bytes(now.directory().path()));
        CountersReader reader = Objects.requireNonNull(now.driver().context().countersManager());
        into.put("packets.invalid", count(reader, SystemCounterDescriptor.INVALID_PACKETS));
        into.put("naks.sent", count(reader, SystemCounterDescriptor.NAK_MESSAGES_SENT));
        into.put("retransmits.sent", count(reader, SystemCounterDescriptor.RETRANSMITS_SENT));
        into.put("driver.errors", count(reader, SystemCounterDescriptor.ERRORS));
    }

    private static long count(CountersReader reader, SystemCounterDescriptor what) {
        return reader.getCounterValue(what.id());
    }

    /** Stops the driver and removes its files. No client in this process may use it any more. */
    @Override
    public synchronized void close() {
        closed = true;
        end();
    }

    private void end() {
        while (!invoking.compareAndSet(false, true)) {
            Thread.onSpinWait();
        }
        try {
            Running last = running;
            running = null;
            if (last != null) {
                last.driver().close();
                last.directory().close();
            }
        } finally {
            invoking.set(false);
        }
    }
}
