package org.consort.links;

import java.util.Optional;
import org.consort.MemberId;
import org.consort.spi.Slab;
import org.consort.spi.transport.LinkAuthenticator;

/** A link from another member, which sends frames to this node. */
public interface InboundLink {

    /** Receives the frames. Called on the loop. */
    interface Owner {
        /** The link is up: frames may follow. */
        void established(InboundLink link);

        /** A frame was received. The slab is borrowed. */
        void frame(MemberId from, Slab slab, int offset, int length);

        /** All frames that were received at once have been delivered. */
        void burstEnd();

        /** The peer said goodbye; the link will break soon. */
        void goodbye(InboundLink link);

        /** The link was up, and broke. */
        void onBroken(InboundLink link, String why);
    }

    /** The exchange that authenticated the peer; empty if the channel has no {@link LinkAuthenticator}. */
    Optional<LinkAuthenticator.Accepted> exchange();

    /** The member at the other end. */
    MemberId from();

    /**
     * Counts how often data was received. If it is the same in a later iteration of the loop, nothing is left to read.
     */
    long reads();

    /**
     * Receives further data into memory that no delivered frame still holds. Must not be called within
     * {@link Owner#frame}. The default suits a link that gives each frame a slab of its own.
     */
    default void releaseSlabs() {}

    /**
     * Asks the peer to stop sending, and ignores what still arrives. The link breaks when the peer has acknowledged.
     * The owner is not notified.
     */
    void sendGoodbye(Runnable whenGone);

    /** Breaks the link without notifying the owner. */
    void drop();
}
