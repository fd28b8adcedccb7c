package org.consort.spi.protocol;

import java.util.List;
import org.consort.VoterId;

/**
 * The voters of a durable group. They outlive views and epochs, so the host passes them from each protocol instance to the next.
 *
 * @param ids empty if the group has no fixed voters, or if this member does not know them yet
 * @param isOpen whether joiners still get votes without an operator, because the group has not reached its initial size
 */
public record VoterSet(List<VoterId> ids, boolean isOpen) {

    /** No fixed voters. An epoch of a durable protocol that begins with this makes its members the voters. */
    public static final VoterSet NONE = new VoterSet(List.of(), false);

    /** Copies the list. */
    public VoterSet {
        ids = List.copyOf(ids);
    }
}
