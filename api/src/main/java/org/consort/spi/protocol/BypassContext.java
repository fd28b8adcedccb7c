package org.consort.spi.protocol;

import java.util.List;
import org.consort.MemberId;
import org.consort.Provisional;
import org.osgi.annotation.versioning.ProviderType;

/**
 * The context of a protocol that can order blocks without some members of the view, as the ring does. Calls are on the
 * group's thread.
 */
@Provisional
@ProviderType
public interface BypassContext extends ProtocolContext {

    /**
     * Withdraws {@link #recordExclusion} for a member that has learned of every decision that this one has agreed to. A
     * new view or epoch has the same effect, so only a protocol that takes decisions within a view needs this.
     */
    void includes(MemberId member);

    /**
     * Reports that the protocol has reorganized itself within the view, and now orders blocks without these members.
     * They stay in the view, and deliver the same blocks later. Collections of {@linkplain VotingProtocol#vote votes}
     * may be lost, as in a view change.
     *
     * @param members empty if all members take part
     */
    void bypassed(List<MemberId> members);
}
