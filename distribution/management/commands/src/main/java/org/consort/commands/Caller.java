package org.consort.commands;

import java.io.IOException;
import java.io.InputStream;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.consort.spi.access.Role;

/** The client that sent a request, together with the client's connection. */
public interface Caller {

    /** Returns true if the caller has authenticated itself. */
    boolean isAuthenticated();

    /** Returns true if the caller is authenticated and has the given role. */
    boolean hasRole(Role role);

    /**
     * Returns true if the caller could read a token file even though it presented no token, because it runs as the same
     * user as this process or as root.
     */
    boolean isOwn();

    /** Returns true if the request was sent by a web page. */
    boolean isFromPage();

    /** Returns true if the server is stopping or the caller has disconnected. Avoid calling this method frequently. */
    boolean isAbandoned();

    /** Adds a record with the caller's name to the audit log. */
    void audit(String what);

    /** Returns the body of an {@link Route.Load#UPLOAD} as a stream. The handler must limit how much it reads. */
    InputStream input() throws IOException;

    /**
     * Reserves memory for parsed JSON until the request ends. Returns false if other requests have taken it. The
     * default is for callers of which there are only a few at a time.
     */
    default boolean holdParsed(int bytes) {
        return true;
    }

    /** Returns the timeout of the request. */
    Duration timeout();

    /**
     * Returns a copy of the future that fails with a {@link TimeoutException} after the given time, or just before the
     * server stops.
     */
    <T> CompletableFuture<T> within(CompletableFuture<T> future, Duration time);
}
