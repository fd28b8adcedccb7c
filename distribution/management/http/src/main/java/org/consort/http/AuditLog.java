package org.consort.http;

import jakarta.servlet.http.HttpServletRequest;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.LongSupplier;
import org.consort.commands.Problem;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.access.Role;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * Logs which client changed something over HTTP. Changes by operators are always logged, and changes of data only at
 * the level {@code DEBUG}. Also counts the requests that were denied access, and logs them at most once per second.
 * Thread-safe.
 */
final class AuditLog implements LongSupplier {

    /** The logger's name is documented, because users configure its level or send its output to a separate file. */
    private static final Logger LOG = PlainTextLogger.of("org.consort.http.audit");

    private static final long PAUSE_NANOS = 1_000_000_000L;

    private final LongAdder denied = new LongAdder();
    private final AtomicLong nextNanos = new AtomicLong(System.nanoTime());

    /** Returns the number of requests that were denied access since the server started. */
    @Override
    public long getAsLong() {
        return denied.sum();
    }

    /** Records the status of the response to a request. */
    void responded(HttpServletRequest request, Role role, int status) {
        if (status == Problem.UNAUTHORIZED || status == Problem.FORBIDDEN) {
            denied(request, status);
        } else if (!request.getMethod().equals("GET") && !request.getMethod().equals("HEAD")) {
            LOG.atLevel(role == Role.OPERATE ? Level.INFO : Level.DEBUG).log("{} status={}", describe(request), status);
        }
    }

    /** Records that a request is about to perform an action that its path does not reveal. */
    void began(HttpServletRequest request, String what) {
        LOG.info("{} {}", describe(request), what);
    }

    /** Records that a request was denied access. */
    void denied(HttpServletRequest request, int status) {
        denied.increment();
        long due = nextNanos.get();
        long now = System.nanoTime();
        if (now - due >= 0 && nextNanos.compareAndSet(due, now + PAUSE_NANOS)) {
            LOG.warn("denied {} status={} denied-since-start={}", describe(request), status, denied.sum());
        }
    }

    /** Describes a request for the log. Omits the query, which may contain data keys. */
    private static String describe(HttpServletRequest request) {
        String user = request.getRemoteUser();
        return "client=" + request.getRemoteAddr() + " user=" + (user == null ? "none" : user) + " "
                + request.getMethod() + " " + request.getRequestURI();
    }
}
