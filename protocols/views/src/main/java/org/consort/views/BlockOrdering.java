package org.consort.views;

import java.util.List;
import org.consort.View;

/**
 * The part of a protocol that orders blocks within one view. {@link ViewAgreement} calls this interface to end the
 * view.
 *
 * <p>One rule makes the agreement safe: <b>a member delivers a block only after every member of the view has
 * acknowledged that it holds the block</b>. So the holdings of the members that continue contain everything that any
 * member has delivered.
 *
 * <p>A member's <em>holdings</em> are the blocks of the current view that it holds but has not delivered, encoded as
 * bytes that only the protocol interprets. They are sent in frames, so their size is limited:
 * {@link #HOLDINGS_LIMIT_BYTES}.
 */
public interface BlockOrdering {

    /**
     * Maximum size of holdings, in bytes. Two of this size do not fit into one frame, so a frame carries at most one.
     */
    int HOLDINGS_LIMIT_BYTES = 3 << 18;

    /**
     * Stops ordering, and returns this member's holdings. From now on, no block is numbered, acknowledged or delivered
     * until {@link #begin} is called. This method may be called again, and then returns the same holdings.
     */
    byte[] freeze();

    /**
     * Checks holdings that came from another member.
     *
     * @throws org.consort.spi.MalformedException if they are malformed
     */
    void check(byte[] holdings);

    /**
     * Merges the holdings of the continuing members into the blocks that are delivered before the next view. All
     * holdings have already been checked. The result contains everything that any of these members may have delivered.
     */
    byte[] merge(List<byte[]> holdings);

    /** The log index after the last entry of the merged holdings: the index of the next view. */
    long indexAfter(byte[] merged);

    /** Delivers the merged holdings, except what this member has delivered already. */
    void deliver(byte[] merged);

    /**
     * Starts the next view, which has been installed and contains this member. This member's undelivered blocks are
     * submitted again.
     */
    void begin(View view, long nowNanos);

    /**
     * Returns true while this member has blocks of its own that are not delivered yet. The member does not leave until
     * they are delivered.
     */
    boolean hasUndelivered();
}
