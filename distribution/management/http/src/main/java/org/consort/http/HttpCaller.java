package org.consort.http;

import jakarta.servlet.ServletRequest;
import jakarta.servlet.http.HttpServletRequest;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.consort.commands.Caller;
import org.consort.internal.ClientConnection;
import org.consort.spi.access.Role;

/** A client whose request has passed the {@link AccessFilter}. Its JSON counts against {@code parsed}. */
record HttpCaller(HttpServletRequest request, Duration timeout, AuditLog log, Exchanges exchanges, BodyMemory parsed)
        implements Caller {

    /**
     * Returns the connection on which a request has arrived. The server does not read from it while it processes the
     * request, so the server does not notice by itself if the client disconnects.
     */
    static ClientConnection connectionOf(ServletRequest request) {
        return new ClientConnection(
                new InetSocketAddress(request.getLocalAddr(), request.getLocalPort()),
                new InetSocketAddress(request.getRemoteAddr(), request.getRemotePort()));
    }

    @Override
    public boolean isAuthenticated() {
        return request.getRemoteUser() != null;
    }

    @Override
    public boolean hasRole(Role role) {
        return isAuthenticated() && request.isUserInRole(role.label());
    }

    @Override
    public boolean isOwn() {
        return !isAuthenticated() && ConnectionOwner.isOwn(request);
    }

    /** Browsers send an {@code Origin} header with every request that may change something. */
    @Override
    public boolean isFromPage() {
        return request.getHeader("Origin") != null;
    }

    @Override
    public boolean isAbandoned() {
        return exchanges.isStopping() || connectionOf(request).isClosed();
    }

    @Override
    public void audit(String what) {
        log.began(request, what);
    }

    @Override
    public boolean holdParsed(int bytes) {
        return parsed.hold(bytes);
    }

    @Override
    public InputStream input() throws IOException {
        return request.getInputStream();
    }

    @Override
    public <T> CompletableFuture<T> within(CompletableFuture<T> future, Duration time) {
        return exchanges.within(future, time);
    }
}
