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

    /** Starts the attempt. The outcome callback may be called before this method returns. */
    void start();

    /**
     * Makes the attempt use an address that was resolved earlier. Must be called before the attempt starts. Returns
     * this attempt.
     */
    default DialAttempt at(InetSocketAddress resolved) {
        return this;
    }

    /** Cancels the attempt. The outcome callback is not called. */
    void cancel();

    /**
     * The callbacks that receive the result of an attempt. Unless the attempt is cancelled, either {@link #onAccepted}
     * or {@link #failed} is called exactly once, on the event loop.
     */
    interface Outcome {
        /** Called when the address has been resolved, and the attempt starts to connect. */
        default void connecting(InetSocketAddress to) {}

        /**
         * Called when the peer's kernel has accepted the connection. If the attempt is cancelled during this call, it
         * sends nothing.
         */
        default void connected() {}

        /** Called when a member has accepted the handshake. The callee owns the connection from now on. */
        void onAccepted(DialedConnection connection, MemberId who);

        /** Called when no member has accepted the handshake, or a different member than expected has responded. */
        void failed(ConnectFailure refusal, Optional<MemberId> who, String why);
    }

    /** A connection to a member that has accepted the handshake. Exactly one of its methods must be called, once. */
    interface DialedConnection {
        /** Turns the connection into a link, which is not started yet. */
        OutboundLink link(OutboundLink.Owner owner);

        /** Closes the connection without creating a link. Used when only the handshake response was needed. */
        void part();
    }
}
