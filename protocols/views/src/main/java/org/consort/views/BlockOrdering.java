package org.consort.views;

import java.util.List;
import org.consort.View;

/**
 * The part of a protocol that orders blocks within one view, as {@link ViewAgreement} needs it to end the view.
 *
 * <p>One rule makes the agreement safe: <b>a member delivers a block only after every member of the view has
 * acknowledged that it holds it</b>. So the holdings of the members that continue contain everything that any member
 * has delivered.
 *
 * <p>Holdings are what a member holds of the current view and has not delivered, as bytes that only the protocol
 * understands. They are sent in frames, so their size is limited: {@link #HOLDINGS_LIMIT_BYTES}.
 */
public interface BlockOrdering {

    /**
     * Maximum size of holdings, in bytes. Two of this size do not fit into one frame, so a frame carries at most one.
     */
    int HOLDINGS_LIMIT_BYTES = 3 << 18;

    /**
     * Stops ordering and returns what this member holds. From now on nothing is numbered, acknowledged or delivered,
     * until {@link #begin}. May be called again, and then returns the same.
     */
    byte[] freeze();

    /**
     * Checks holdings that came from another member.
     *
     * @throws org.consort.spi.MalformedException if they are malformed
     */
    void check(byte[] holdings);

    /**
     * Merges the holdings of the members that continue, all checked before, into what is delivered before the next
     * view. The result contains everything that any of these members may have delivered.
     */
    byte[] merge(List<byte[]> holdings);

    /** The log index after the last entry of the merged holdings: the index of the next view. */
    long indexAfter(byte[] merged);

    /** Delivers the merged holdings, except what this member has delivered already. */
    void deliver(byte[] merged);

    /**
     * Starts the next view, which is installed and contains this member. Its own blocks that were not delivered are
     * submitted again.
     */
    void begin(View view, long nowNanos);

    /** True while blocks of this member are not delivered yet: it does not leave before they are. */
    boolean hasUndelivered();
}
