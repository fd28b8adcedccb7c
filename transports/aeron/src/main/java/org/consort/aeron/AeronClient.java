package org.consort.aeron;

import io.aeron.Aeron;
import io.aeron.AeronCounters;
import io.aeron.ExclusivePublication;
import io.aeron.Image;
import io.aeron.Subscription;
import io.aeron.exceptions.AeronException;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.AgentInvoker;
import org.consort.internal.PlainTextLogger;
import org.consort.links.Endpoint;
import org.consort.links.NetworkErrors;
import org.consort.links.RateLimitedLog;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The connection of one event loop to the Aeron media driver. The event loop runs the client's duty cycle. If the
 * connection to the driver is lost, all publications and subscriptions that were opened through it are lost too, and
 * the client can then be opened again.
 */
final class AeronClient {

    private static final Logger LOG = PlainTextLogger.of(AeronClient.class);
    private static final long LINGER_NANOS = TimeUnit.MILLISECONDS.toNanos(50);
    /**
     * The ID of a stream on which nothing is ever sent. Its subscription keeps the UDP port open while links are opened
     * and closed.
     */
    private static final int ANCHOR_STREAM = 1;

    private static final int ANCHOR_SESSION = 1;

    private final EmbeddedDriver driver;
    private final String endpoint;
    private final int silenceMillis;
    private final RateLimitedLog errors = new RateLimitedLog(LOG);
    private @Nullable Aeron aeron;
    private @Nullable AgentInvoker conductor;
    private int generation;
    private String lastError = "";

    /**
     * Creates a client that is not open.
     *
     * @param endpoint where the data of links arrives, {@code host:port}
     */
    AeronClient(EmbeddedDriver driver, String endpoint, int silenceMillis) {
        this.driver = driver;
        this.endpoint = endpoint;
        this.silenceMillis = silenceMillis;
    }

    boolean isOpen() {
        return aeron != null;
    }

    /** Connects to the driver; does nothing if the driver is not running. */
    void open() {
        if (aeron != null || !driver.isAvailable()) {
            return;
        }
        generation = driver.generation();
        lastError = "";
        Aeron.Context context = new Aeron.Context()
                .aeronDirectoryName(driver.directory())
                .useConductorAgentInvoker(true)
                .driverTimeoutMs(silenceMillis)
                .resourceLingerDurationNs(LINGER_NANOS)
                .errorHandler(this::failed)
                .subscriberErrorHandler(this::failed);
        Aeron opened = Aeron.connect(context);
        aeron = opened;
        conductor = opened.conductorAgentInvoker();
        opened.asyncAddSubscription(receiving(ANCHOR_SESSION), ANCHOR_STREAM);
    }

    private void failed(Throwable error) {
        lastError = NetworkErrors.describe(error);
        errors.warn("error in the media driver's client: " + lastError, driver.directory());
    }

    /** Runs the client's duty cycle. Returns the amount of work done. */
    int doWork() {
        AgentInvoker due = conductor;
        return due == null ? 0 : due.invoke();
    }

    /** Returns true if the client is open, but has lost its connection to the driver. Needs no memory. */
    boolean isLost() {
        Aeron open = aeron;
        return open != null
                && (driver.generation() != generation
                        || driver.hasFailed()
                        || open.isClosed()
                        || !Objects.requireNonNull(conductor).isRunning());
    }

    /** Returns true if Aeron has closed this client, because it or the driver was silent for too long. */
    boolean hasTimedOut() {
        Aeron open = aeron;
        return open != null && open.isClosed();
    }

    String whyLost() {
        if (driver.generation() != generation) {
            return "the media driver was restarted";
        }
        return lastError.isEmpty() ? "the media driver has failed" : lastError;
    }

    int generation() {
        return generation;
    }

    /** Closes the client and everything that was opened through it. */
    void close() {
        Aeron open = aeron;
        aeron = null;
        conductor = null;
        if (open != null) {
            open.close();
        }
    }

    private Aeron live() {
        Aeron open = aeron;
        if (open == null || open.isClosed()) {
            throw new AeronException("the media driver is not running");
        }
        return open;
    }

    private String receiving(int sessionId) {
        return "aeron:udp?endpoint=" + endpoint + "|session-id=" + sessionId;
    }

    /**
     * Starts to open the receiving end of a data stream. Returns the id for {@link #received}.
     *
     * @throws AeronException if the driver is not running
     */
    long receive(DataStream stream) {
        return live().asyncAddSubscription(receiving(stream.sessionId()), stream.streamId());
    }

    /**
     * Starts to open the sending end of a data stream. Returns the id for {@link #sending}.
     *
     * @throws AeronException if the driver is not running
     */
    long send(DataStream stream, Endpoint to, int termBytes, int mtuBytes) {
        return live().asyncAddExclusivePublication(
                        "aeron:udp?endpoint=" + to + "|session-id=" + stream.sessionId() + "|term-length=" + termBytes
                                + "|mtu=" + mtuBytes + "|linger=0",
                        stream.streamId());
    }

    /**
     * Returns the receiving end of the data stream with this id, or empty until it is open.
     *
     * @throws AeronException if the driver refused to open it
     */
    Optional<Subscription> received(long id) {
        return Optional.ofNullable(live().getSubscription(id));
    }

    /**
     * Returns the sending end of the data stream with this id, or empty until it is open.
     *
     * @throws AeronException if the driver refused to open it
     */
    Optional<ExclusivePublication> sending(long id) {
        return Optional.ofNullable(live().getExclusivePublication(id));
    }

    /** Cancels the opening of the receiving end of the data stream with this id. */
    void cancelReceiving(long id) {
        Aeron open = aeron;
        if (open != null && !open.isClosed()) {
            open.asyncRemoveSubscription(id);
        }
    }

    /** Cancels the opening of the sending end of the data stream with this id. */
    void cancelSending(long id) {
        Aeron open = aeron;
        if (open != null && !open.isClosed()) {
            open.asyncRemovePublication(id);
        }
    }

    /**
     * Returns the ID of the driver's counter for the position up to which it has sent this publication, or a negative
     * number if there is no such counter.
     */
    int sentCounter(ExclusivePublication publication) {
        return live().countersReader()
                .findByTypeIdAndRegistrationId(
                        AeronCounters.DRIVER_SENDER_POSITION_TYPE_ID, publication.registrationId());
    }

    /**
     * Returns the ID of the driver's counter for the highest position at which it has received data of this image, or a
     * negative number if there is no such counter.
     */
    int arrivedCounter(Image image) {
        return live().countersReader()
                .findByTypeIdAndRegistrationId(AeronCounters.DRIVER_RECEIVER_HWM_TYPE_ID, image.correlationId());
    }

    /**
     * Returns the highest position at which the driver has received data, given the counter from
     * {@code arrivedCounter}.
     */
    long arrived(int counter) {
        Aeron open = aeron;
        return open == null || open.isClosed() || counter < 0
                ? Long.MIN_VALUE
                : open.countersReader().getCounterValue(counter);
    }

    /** Returns the position up to which the driver has sent data, given the counter from {@code sentCounter}. */
    long sent(int counter) {
        Aeron open = aeron;
        return open == null || open.isClosed() || counter < 0
                ? Long.MAX_VALUE
                : open.countersReader().getCounterValue(counter);
    }
}
