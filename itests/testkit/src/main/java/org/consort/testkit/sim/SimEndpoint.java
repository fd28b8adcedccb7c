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

    /** Authenticates the other end of a link. */
    default Optional<LinkAuthenticator> guard() {
        return Optional.empty();
    }

    /** Takes a frame over: the endpoint releases the frame's slab, by {@link SimNetwork#done}. */
    void arrived(MemberId from, FrameInFlight frame);

    void linkUp(MemberId peer);

    void linkDown(MemberId peer, String why);

    default void inboundUp(MemberId peer) {}

    default void inboundDown(MemberId peer, String why) {}

    /** The peer's process is gone, and with it a link that was not up. */
    default void gone(MemberId peer) {}

    void writable(MemberId peer);
}
