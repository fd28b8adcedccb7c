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

    /** Whether the group still gives out votes by itself. */
    public enum Stage {
        /** It does, and accepts no submissions until all its configured members have one. */
        BOOTSTRAPPING,
        /** It does, until it has reached its initial size. */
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

    /** The configured names that still get a vote when their nodes join, or have got one that way. */
    public List<String> awaited(View view) {
        return stage == Stage.FIXED ? List.of() : view.quorumOf();
    }
}
