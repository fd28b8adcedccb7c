package org.consort.links;

import java.util.Optional;
import org.consort.MemberId;
import org.consort.spi.Slab;
import org.consort.spi.transport.LinkAuthenticator;

/** The receiving end of a one-way link, on which another member sends frames to this node. */
public interface InboundLink {

    /** Receives the frames and events of an inbound link. All methods are called on the event loop. */
    interface Owner {
        /** Called when the link is up. Frames may follow. */
        void established(InboundLink link);

        /** Called when a frame has been received. The slab is borrowed for the call. */
        void frame(MemberId from, Slab slab, int offset, int length);

        /**
         * Called when all frames of one read have been delivered. The group's burst ends when the loop has served all
         * links that are ready.
         */
        void burstEnd();

        /** Called when the peer has sent a goodbye message. The link will close soon. */
        void goodbye(InboundLink link);

        /** Called when a link that was up has broken. */
        void onBroken(InboundLink link, String why);
    }

    /** The exchange that authenticated the peer; empty if the channel has no {@link LinkAuthenticator}. */
    Optional<LinkAuthenticator.Accepted> exchange();

    /** The member at the other end. */
    MemberId from();

    /**
     * Returns the number of reads that have returned data. If the number is unchanged in a later iteration of the loop,
     * nothing is left to read.
     */
    long reads();

    /**
     * Switches to new memory for further data, so that the link no longer shares a slab with any delivered frame. Must
     * not be called within {@link Owner#frame}. The default implementation does nothing, which suits a link that gives
     * each frame its own slab.
     */
    default void releaseSlabs() {}

    /**
     * Sends a goodbye message that asks the peer to stop sending, and ignores any frames that still arrive. The link
     * closes when the peer has acknowledged the message. The owner is not notified.
     */
    void sendGoodbye(Runnable whenGone);

    /** Closes the link abruptly, without notifying the link's owner. */
    void drop();
}
