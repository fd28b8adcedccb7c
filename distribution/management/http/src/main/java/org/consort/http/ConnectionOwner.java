package org.consort.http;

import jakarta.servlet.http.HttpServletRequest;
import java.net.InetSocketAddress;
import java.util.function.Supplier;
import org.consort.commands.Problem;
import org.consort.internal.ClientConnection;
import org.consort.internal.ClientConnection.Owner;
import org.eclipse.jetty.http.HttpFields;
import org.eclipse.jetty.io.EndPoint;
import org.eclipse.jetty.server.ConnectionMetaData;
import org.eclipse.jetty.server.Request;

/**
 * Tells whether the client of a connection runs as this node's user. The system is asked only if a request needs the
 * answer, and not again once it has given one.
 */
final class ConnectionOwner {

    private static final String ATTRIBUTE = ConnectionOwner.class.getName();

    private final Supplier<Owner> system;
    private volatile Owner owner = Owner.UNKNOWN;

    ConnectionOwner(Supplier<Owner> system) {
        this.system = system;
    }

    /** Attaches the owner of its connection to a request. Jetty calls this before it handles the request. */
    static Request attach(Request request, HttpFields.Mutable responseHeaders) {
        ConnectionMetaData connection = request.getConnectionMetaData();
        if (connection.getAttribute(ATTRIBUTE) == null) {
            // Use the socket's addresses, because Jetty can be configured to take the request's from its headers.
            EndPoint socket = connection.getConnection().getEndPoint();
            connection.setAttribute(
                    ATTRIBUTE,
                    new ConnectionOwner(() -> socket.getLocalSocketAddress() instanceof InetSocketAddress server
                                    && socket.getRemoteSocketAddress() instanceof InetSocketAddress client
                            ? new ClientConnection(server, client).owner()
                            : Owner.UNKNOWN));
        }
        request.setAttribute(ATTRIBUTE, connection.getAttribute(ATTRIBUTE));
        return request;
    }

    /**
     * Returns true if this node's user, or root, has sent the request. A proxy's user says nothing about the proxy's
     * clients, so a forwarded request never counts.
     *
     * @throws Problem with status 503 if the system can't tell at the moment
     */
    static boolean isOwn(HttpServletRequest request) {
        return request.getHeader("X-Forwarded-For") == null
                && request.getHeader("Forwarded") == null
                && request.getAttribute(ATTRIBUTE) instanceof ConnectionOwner owner
                && owner.isOwn();
    }

    private boolean isOwn() {
        Owner known = owner;
        if (known == Owner.UNKNOWN) {
            known = system.get();
            if (known == Owner.UNKNOWN) {
                throw new Problem(
                                Problem.UNAVAILABLE,
                                "rejected",
                                "not executed: the system can't tell now which user the client runs as. Try again, or send a token")
                        .later();
            }
            owner = known;
        }
        return known == Owner.OWN;
    }
}
