package org.consort.links;

import java.util.Optional;
import org.consort.spi.Frame;
import org.consort.spi.transport.Channel.Offer;
import org.consort.spi.transport.LinkAuthenticator;

/** A link to another member, to which this node sends frames. */
public interface OutboundLink {

    /**
     * Receives the link's events. Called on the loop and, except for {@link #established}, never from within a method
     * of the link.
     */
    interface Owner {
        /** The link is up, and accepts frames from now on. */
        void established(OutboundLink link);

        /** The link could not be established. */
        void failed(OutboundLink link, String why);

        /** The link was up, and broke. */
        void onBroken(OutboundLink link, String why, boolean goodbye);

        /** The peer reports that it has received more data. */
        void progressed(OutboundLink link);

        /** There is room again after an offer was BUSY. */
        void writable();
    }

    /** The exchange that authenticated the peer; empty if the channel has no {@link LinkAuthenticator}. */
    Optional<LinkAuthenticator.Dialled> exchange();

    /** Starts the link. The owner is notified when it is up, or if it could not be established. */
    void begin();

    /** Accepts a frame. Its bytes are copied, or its slabs held, when this returns. */
    Offer offer(Frame frame);

    /** True if an offer would be accepted. */
    boolean isWritable();

    /** Sends everything that was offered. */
    void flush();

    /** Sends everything, and runs the task when no slab is held any more. The default suits a link that copies. */
    default void whenDrained(Runnable done) {
        flush();
        done.run();
    }

    /**
     * Sends what is queued, then goodbye. The link breaks when the peer has acknowledged. The owner is not notified.
     */
    void sendGoodbye(Runnable whenGone);

    /** Breaks the link, and notifies the owner. */
    void breakLink(String why);

    /**
     * Like {@link #breakLink}, but resets the connection: an orderly close would wait behind the data that is stuck in
     * it.
     */
    default void abort(String why) {
        breakLink(why);
    }

    /** Breaks the link without notifying the owner. Offered frames that have not been sent yet are lost. */
    void drop();
}
