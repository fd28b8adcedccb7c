package org.consort.commands;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.consort.spi.access.Role;

/** The sender of a request, and its connection. */
public interface Caller {

    /** Whether it has proven who it is. */
    boolean isAuthenticated();

    /** Whether it is authenticated, and has this role. */
    boolean hasRole(Role role);

    /** Whether a caller without a token could read one: it runs as the user of this process, or as root. */
    boolean isOwn();

    /** Whether a web page has sent the request. */
    boolean isFromPage();

    /** Whether the server is stopping, or the caller has disconnected. Call it seldom. */
    boolean isAbandoned();

    /** Adds a record with the caller's name to the audit log. */
    void audit(String what);

    /** The body of an {@link Route.Load#UPLOAD}, as it arrives. The handler must limit how much it reads. */
    InputStream input() throws IOException;

    /** How long the request may take. */
    Duration timeout();

    /**
     * A copy of a future, which fails with a {@link TimeoutException} after this time, or just before the server stops.
     */
    <T> CompletableFuture<T> within(CompletableFuture<T> future, Duration time);
}
