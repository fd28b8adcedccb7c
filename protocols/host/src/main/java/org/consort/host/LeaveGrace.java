package org.consort.host;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.Registration;
import org.consort.host.base.runtime.Environment;
import org.consort.internal.PlainTextLogger;
import org.slf4j.Logger;

/**
 * The first phase of a graceful leave: it notifies the application, and waits for a limited time until the application
 * has finished its work. See {@link org.consort.Group#delayLeave}. Thread-safe.
 */
public final class LeaveGrace {

    private static final Logger LOG = PlainTextLogger.of(LeaveGrace.class);

    private final String refusal;
    private final Runnable onTimeout;
    private final Environment environment;
    private final Duration limit;
    private final Map<Object, Consumer<Duration>> delays = new ConcurrentHashMap<>();
    private final AtomicBoolean hasBegun = new AtomicBoolean();
    private final CompletableFuture<Void> over = new CompletableFuture<>();

    LeaveGrace(String group, Environment environment, Duration limit) {
        this(
                "this node is leaving group '" + group + "', so it starts no more work",
                environment,
                limit,
                () -> LOG.warn(
                        "CONSORT-H118 group={} this node leaves although the application still leads, holds locks or has unfinished calls after leave.grace.ms={}",
                        group,
                        limit.toMillis()));
    }

    /**
     * Creates a grace period for one user of a group, such as a bundle, that stops while the node stays in the group.
     *
     * @param refusal the error message for work that starts after the grace period has begun
     */
    public LeaveGrace(String refusal, Environment environment, Duration limit, Runnable onTimeout) {
        this.refusal = refusal;
        this.onTimeout = onTimeout;
        this.environment = environment;
        this.limit = limit;
    }

    /** See {@link org.consort.Group#delayLeave}. */
    public Registration delay(Consumer<Duration> onLeave) {
        Object key = new Object();
        Registration registration = () -> {
            delays.remove(key);
            endIfIdle();
        };
        // The delay is registered before the flag is read. So if a leave begins concurrently, either this call sees the
        // flag, or the leave sees the delay.
        delays.put(key, requireNonNull(onLeave, "onLeave"));
        if (hasBegun.get()) {
            registration.close();
            throw new NotExecutedException(Outcome.Reason.NOT_A_MEMBER, refusal);
        }
        return registration;
    }

    /**
     * Begins the grace period, unless it has already begun. The future completes when all delays are closed or the time
     * limit has passed.
     */
    public CompletableFuture<Void> begin() {
        if (hasBegun.compareAndSet(false, true)) {
            delays.values().forEach(this::call);
            endIfIdle();
            if (!over.isDone()) {
                environment.after(limit.toNanos(), this::timeOut);
            }
        }
        return over;
    }

    /** Like {@link #begin()}, but the grace period also lasts until the given work is done. */
    CompletableFuture<Void> begin(CompletableFuture<?> work) {
        delays.put(work, limit -> {});
        work.whenComplete((done, failure) -> {
            delays.remove(work);
            endIfIdle();
        });
        return begin();
    }

    private void call(Consumer<Duration> onLeave) {
        try {
            onLeave.accept(limit);
        } catch (RuntimeException | LinkageError e) {
            LOG.error("CONSORT-H102 a group listener failed; the group continues", e);
        }
    }

    private void endIfIdle() {
        // Uses an iterator, because isEmpty is only an estimate while other threads change the map.
        if (hasBegun.get() && !delays.keySet().iterator().hasNext()) {
            over.complete(null);
        }
    }

    private void timeOut() {
        if (over.complete(null)) {
            onTimeout.run();
        }
    }
}
