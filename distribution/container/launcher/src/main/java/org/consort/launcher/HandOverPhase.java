package org.consort.launcher;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashSet;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consort.internal.Quantities;
import org.consort.launcher.client.HandOver;
import org.osgi.framework.BundleContext;
import org.osgi.framework.InvalidSyntaxException;
import org.osgi.framework.ServiceReference;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The first phase of a planned stop, in which bundles move their work to other nodes. All bundles are still running
 * during this phase.
 *
 * <p>A bundle takes part by registering a service {@code Function<Duration, Optional<String>>} that has the property
 * {@code consort.handover=true}. The function is called repeatedly with the time limit of the whole phase. It must not
 * block, and returns a description of what it is still waiting for. The service has this generic type because the
 * launcher shares only the JDK's types with bundles.
 */
final class HandOverPhase {

    private static final Logger LOG = LoggerFactory.getLogger(HandOverPhase.class);
    private static final String LIMIT_PROPERTY = "consort.handover.timeout.ms";
    private static final long POLL_NANOS = TimeUnit.MILLISECONDS.toNanos(10);
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final BundleContext context;
    private final Path home;
    private final Duration limit;
    private final Set<ServiceReference<?>> failed = new HashSet<>();

    /**
     * Reads the time limit, and deletes the hand-over files of an earlier run.
     *
     * @throws IllegalArgumentException if the time limit is invalid
     */
    HandOverPhase(BundleContext context, Path home) throws IOException {
        String text = Objects.requireNonNullElse(context.getProperty(LIMIT_PROPERTY), "90s")
                .strip();
        long millis = text.matches("\\d{1,8}")
                ? Long.parseLong(text)
                : Quantities.MILLIS.parse(text).orElse(0);
        if (millis < 10_000 || millis > 99_999_999) {
            throw new IllegalArgumentException(LIMIT_PROPERTY + " in etc/container.properties is '" + text
                    + "', but must be from 10000 to 99999999, or in that range " + Quantities.MILLIS.form());
        }
        this.context = context;
        this.home = home;
        this.limit = Duration.ofMillis(millis);
        Files.deleteIfExists(home.resolve(HandOver.SKIP_FILE));
        Files.deleteIfExists(home.resolve(HandOver.PROGRESS_FILE));
    }

    /** Lets {@code consort start} see that this container is about to end. */
    void announceStop() {
        report("");
    }

    /** Runs the hand-over. Returns when nothing is left to hand over, or after the time limit. */
    void run() {
        long beganNanos = System.nanoTime();
        long reportAtNanos = beganNanos + REPORT_NANOS / 4;
        String logged = "";
        while (!Files.exists(home.resolve(HandOver.SKIP_FILE))) {
            String waiting = advance();
            long leftNanos = limit.toNanos() - (System.nanoTime() - beganNanos);
            if (waiting.isEmpty()) {
                return;
            } else if (leftNanos < 0) {
                LOG.warn("the hand-over is incomplete after {}={}: {}", LIMIT_PROPERTY, limit.toMillis(), waiting);
                return;
            } else if (System.nanoTime() - reportAtNanos >= 0) {
                reportAtNanos = System.nanoTime() + REPORT_NANOS;
                if (!waiting.equals(logged)) {
                    LOG.info("handing over {}", waiting);
                    logged = waiting;
                }
                report(waiting, TimeUnit.NANOSECONDS.toSeconds(leftNanos));
            }
            LockSupport.parkNanos(POLL_NANOS);
        }
    }

    private String advance() {
        try {
            ServiceReference<?>[] parts =
                    context.getServiceReferences(Function.class.getName(), "(consort.handover=true)");
            return Stream.ofNullable(parts)
                    .flatMap(Stream::of)
                    .flatMap(reference -> advance(reference).stream())
                    .sorted()
                    .collect(Collectors.joining("; "));
        } catch (InvalidSyntaxException | IllegalStateException frameworkHasStopped) {
            return "";
        }
    }

    /**
     * Calls one bundle's hand-over function. A function that throws is logged and skipped from then on, so that it does
     * not abort the hand-over of the other bundles.
     */
    private Optional<String> advance(ServiceReference<?> reference) {
        try {
            @SuppressWarnings("unchecked") // A service with the property consort.handover has this type by contract.
            var part = (Function<Duration, Optional<String>>) context.getService(reference);
            return part == null || failed.contains(reference) ? Optional.empty() : part.apply(limit);
        } catch (RuntimeException e) {
            LOG.error("the hand-over has failed in {}, and continues without it", reference.getBundle(), e);
            failed.add(reference);
            return Optional.empty();
        }
    }

    private void report(String waiting, long leftSeconds) {
        // Round the remaining time up to 10 seconds, so that the text changes only occasionally.
        report("handing over " + waiting + " (at most " + (leftSeconds / 10 + 1) * 10 + " s more)\n");
    }

    private void report(String text) {
        try {
            Files.writeString(home.resolve(HandOver.PROGRESS_FILE), text);
        } catch (IOException e) {
            LOG.debug("the progress is only in the log", e);
        }
    }
}
