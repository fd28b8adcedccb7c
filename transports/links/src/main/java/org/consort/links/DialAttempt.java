package org.consort.links;

import java.net.InetSocketAddress;
import java.util.Optional;
import org.consort.MemberId;
import org.consort.spi.transport.ChannelHandler.ConnectFailure;

/**
 * One attempt to reach the node at an address: connect, send the handshake and read the response, all within one
 * timeout.
 */
public interface DialAttempt {

    /** Starts the attempt. The outcome may be called before this returns. */
    void start();

    /** Makes the attempt, before it starts, use an address that was resolved earlier. Returns this attempt. */
    default DialAttempt at(InetSocketAddress resolved) {
        return this;
    }

    /** Cancels the attempt. The outcome is not called. */
    void cancel();

    /**
     * The result of the attempt. {@link #onAccepted} or {@link #failed} is called, once and on the loop, unless the
     * attempt was cancelled.
     */
    interface Outcome {
        /** The address is resolved, and the attempt starts to connect. */
        default void connecting(InetSocketAddress to) {}

        /** The peer's kernel has accepted the connection. If the attempt is cancelled now, it sends nothing. */
        default void connected() {}

        /** A member accepted. The connection belongs to the callee from now on. */
        void onAccepted(DialedConnection connection, MemberId who);

        /** No member accepted, or not the expected one. */
        void failed(ConnectFailure refusal, Optional<MemberId> who, String why);
    }

    /** A connection to a member that accepted. One of these methods must be called, once. */
    interface DialedConnection {
        /** Turns the connection into a link, which is not started yet. */
        OutboundLink link(OutboundLink.Owner owner);

        /** Closes the connection: only the response was needed. */
        void part();
    }
}
