package org.consort.spi.protocol;

import java.util.List;
import org.consort.Provisional;
import org.consort.View;
import org.consort.VoterId;

/**
 * The voters of a durable group. They outlive views and epochs, so the host passes them from each protocol instance to
 * the next.
 *
 * @param ids empty if the group has no fixed voters, or if this member does not know them yet
 */
@Provisional
public record VoterSet(List<VoterId> ids, Stage stage) {

    /** The stage of the voter set, which determines whether the group still adds voters automatically. */
    public enum Stage {
        /**
         * The group adds voters automatically, and accepts no submissions until all of its configured members are
         * voters.
         */
        BOOTSTRAPPING,
        /** The group adds voters automatically until it has reached its initial number of voters. */
        GROWING,
        /** Only an operator changes the voters. */
        FIXED
    }

    /** No fixed voters. An epoch of a durable protocol that begins with this makes its members the voters. */
    public static final VoterSet NONE = new VoterSet(List.of(), Stage.FIXED);

    /** Copies the list. */
    public VoterSet {
        ids = List.copyOf(ids);
    }

    /**
     * Returns the configured names whose nodes automatically become voters when they join, including the names that
     * already have. The list is empty once the voters are fixed.
     */
    public List<String> awaited(View view) {
        return stage == Stage.FIXED ? List.of() : view.quorumOf();
    }
}
