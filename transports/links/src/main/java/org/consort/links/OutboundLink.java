package org.consort.links;

import java.util.Optional;
import org.consort.spi.Frame;
import org.consort.spi.transport.Channel.Offer;
import org.consort.spi.transport.LinkAuthenticator;

/** The sending end of a one-way link, on which this node sends frames to another member. */
public interface OutboundLink {

    /**
     * Receives the link's events. Called on the loop and, except for {@link #established}, never from within a method
     * of the link.
     */
    interface Owner {
        /** Called when the link is up. It accepts frames from now on. */
        void established(OutboundLink link);

        /** Called when the link could not be established. */
        void failed(OutboundLink link, String why);

        /** Called when a link that was up has broken. */
        void onBroken(OutboundLink link, String why, boolean goodbye);

        /** Called when the peer reports that it has received more data. */
        void progressed(OutboundLink link);

        /** Called when the link has room again after an offer has returned BUSY. */
        void writable();
    }

    /** The exchange that authenticated the peer; empty if the channel has no {@link LinkAuthenticator}. */
    Optional<LinkAuthenticator.Dialled> exchange();

    /** Starts the link. The owner is notified when it is up, or if it could not be established. */
    void begin();

    /**
     * Offers a frame for sending. By the time this method returns, the link has copied an accepted frame's bytes or
     * retained its slabs.
     */
    Offer offer(Frame frame);

    /** Returns true if the link would accept a frame for sending now. */
    boolean isWritable();

    /** Sends the frames that the link has accepted so far. */
    void flush();

    /**
     * Sends all queued data, and runs the task when the link no longer holds any slab. The default implementation suits
     * a link that copies the frames.
     */
    default void whenDrained(Runnable done) {
        flush();
        done.run();
    }

    /**
     * Sends the queued data, followed by a goodbye message. The link closes when the peer has acknowledged the message.
     * The owner is not notified.
     */
    void sendGoodbye(Runnable whenGone);

    /** Closes the link as broken, and notifies the link's owner with the given reason. */
    void breakLink(String why);

    /**
     * Like {@link #breakLink}, but resets the connection, because an orderly close would have to wait behind the data
     * that is stuck in the connection.
     */
    default void abort(String why) {
        breakLink(why);
    }

    /** Breaks the link without notifying the owner. Offered frames that have not been sent yet are lost. */
    void drop();
}
