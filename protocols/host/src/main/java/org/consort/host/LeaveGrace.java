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
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The first phase of a graceful leave, in which the application ends its work. See
 * {@link org.consort.Group#delayLeave}. Thread-safe.
 */
public final class LeaveGrace {

    private static final Logger LOG = LoggerFactory.getLogger(LeaveGrace.class);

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
                        "CONSORT-H118 group={} this node leaves although the application still leads or holds locks after leave.grace.ms={}",
                        group,
                        limit.toMillis()));
    }

    /**
     * Creates the phase of a user that ends while its node stays.
     *
     * @param refusal the message for work that starts too late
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
        // In this order, either this call sees the leave, or the leave sees this call.
        delays.put(key, requireNonNull(onLeave, "onLeave"));
        if (hasBegun.get()) {
            registration.close();
            throw new NotExecutedException(Outcome.Reason.NOT_A_MEMBER, refusal);
        }
        return registration;
    }

    /** Begins the phase, unless it has begun. The future completes at its end. */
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

    private void call(Consumer<Duration> onLeave) {
        try {
            onLeave.accept(limit);
        } catch (RuntimeException | LinkageError e) {
            LOG.error("CONSORT-H102 a group listener failed; the group continues", e);
        }
    }

    private void endIfIdle() {
        // isEmpty is only an estimate while other threads change the map.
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
