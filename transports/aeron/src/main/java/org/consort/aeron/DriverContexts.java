package org.consort.aeron;

import io.aeron.driver.MediaDriver;
import io.aeron.driver.ThreadingMode;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.StandardSocketOptions;
import java.nio.channels.DatagramChannel;
import java.util.concurrent.TimeUnit;
import org.agrona.concurrent.BackoffIdleStrategy;
import org.consort.internal.PlainTextLogger;
import org.consort.links.NetworkErrors;
import org.consort.links.RateLimitedLog;
import org.slf4j.Logger;

/** Configures embedded media drivers. */
final class DriverContexts {

    private static final Logger LOG = PlainTextLogger.of(DriverContexts.class);

    private static final int SOCKET_BYTES = 4 << 20;
    private static final int COUNTER_BYTES = 1 << 20;
    private static final long TIMER_MILLIS = 50;
    private static final long PARK_MIN_NANOS = 1_000;
    private static final long PARK_MAX_NANOS = 1_000_000;

    private DriverContexts() {}

    static MediaDriver.Context embedded(
            AeronSettings.Driver settings, DriverDirectory driverDirectory, AeronCounters counters) {
        String directory = driverDirectory.path().toString();
        long silence = TimeUnit.MILLISECONDS.toNanos(settings.silenceMillis());
        RateLimitedLog errors = new RateLimitedLog(LOG);
        int buffer = granted();
        int window = Math.min(buffer, settings.termBytes() / 2);
        int mtu = Math.min(DatagramSize.MAX_BYTES, window / DatagramSize.HEADER_BYTES * DatagramSize.HEADER_BYTES);
        return new MediaDriver.Context()
                .aeronDirectoryName(directory)
                .dirDeleteOnStart(true)
                .dirDeleteOnShutdown(true)
                .warnIfDirectoryExists(false)
                .threadingMode(ThreadingMode.INVOKER)
                .sharedIdleStrategy(new BackoffIdleStrategy(10, 20, PARK_MIN_NANOS, PARK_MAX_NANOS))
                .asyncExecutorEnabled(false)
                .termBufferSparseFile(false)
                .performStorageChecks(driverDirectory.isMountKnown())
                .publicationTermBufferLength(settings.termBytes())
                .mtuLength(Math.max(DatagramSize.MIN_BYTES, mtu))
                .socketSndbufLength(buffer)
                .socketRcvbufLength(buffer)
                .initialWindowLength(window)
                .congestControlSupplier(
                        (id, channel, stream, session, termBytes, mtuBytes, control, source, clock, context, all) ->
                                new CongestionWindow(Math.min(window, termBytes / 2), mtuBytes))
                .counterValuesBufferLength(COUNTER_BYTES)
                .clientLivenessTimeoutNs(silence)
                .publicationUnblockTimeoutNs(2 * silence)
                .imageLivenessTimeoutNs(silence)
                .publicationConnectionTimeoutNs(silence)
                .publicationLingerTimeoutNs(0)
                .timerIntervalNs(TimeUnit.MILLISECONDS.toNanos(TIMER_MILLIS))
                .driverTimeoutMs(settings.silenceMillis())
                .sendChannelEndpointSupplier(SendEndpoint::new)
                .receiveChannelEndpointSupplier((channel, dispatcher, status, context) -> new SetupFrameFilter(
                        new SetupFrameFilter.DriverParts(channel, dispatcher, status, context),
                        AeronSettings.MAX_TERM_BYTES,
                        counters))
                .errorHandler(
                        error -> errors.warn("error in the media driver: " + NetworkErrors.describe(error), directory));
    }

    /**
     * Returns the size of the socket buffers that the operating system grants. A receiver must not advertise a window
     * that is larger than these buffers.
     */
    private static int granted() {
        try (DatagramChannel probe = DatagramChannel.open()) {
            probe.setOption(StandardSocketOptions.SO_RCVBUF, SOCKET_BYTES);
            probe.setOption(StandardSocketOptions.SO_SNDBUF, SOCKET_BYTES);
            return Math.min(
                    SOCKET_BYTES,
                    Math.min(
                            probe.getOption(StandardSocketOptions.SO_RCVBUF),
                            probe.getOption(StandardSocketOptions.SO_SNDBUF)));
        } catch (IOException e) {
            throw new UncheckedIOException("transport aeron: cannot open a UDP socket", e);
        }
    }
}
