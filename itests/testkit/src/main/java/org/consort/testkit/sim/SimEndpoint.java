package org.consort.testkit.sim;

import java.util.Optional;
import org.consort.MemberId;
import org.consort.spi.transport.LinkAuthenticator;

/** A process as the network sees it. Calls are made on its {@link SimThread}. */
interface SimEndpoint {

    MemberId id();

    SimThread simThread();

    /** The name of the transport. Links of different transports are independent. */
    default String over() {
        return "";
    }

    /** Returns the authenticator that verifies the other end of a link, if links are authenticated. */
    default Optional<LinkAuthenticator> guard() {
        return Optional.empty();
    }

    /**
     * Receives a frame and takes ownership of it. The endpoint must release the frame's slab by calling
     * {@link SimNetwork#done}.
     */
    void arrived(MemberId from, FrameInFlight frame);

    void linkUp(MemberId peer);

    void linkDown(MemberId peer, String why);

    default void inboundUp(MemberId peer) {}

    default void inboundDown(MemberId peer, String why) {}

    /** Called when the peer's process has ended while the link to it was not up. */
    default void gone(MemberId peer) {}

    void writable(MemberId peer);
}
