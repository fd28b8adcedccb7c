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
     * Cancels an earlier {@link #recordExclusion} for a member that has now learned of every decision that this member
     * has agreed to. A new view or epoch has the same effect, so only a protocol that makes decisions within a view
     * needs to call this method.
     */
    void includes(MemberId member);

    /**
     * Reports that the protocol has reorganized itself within the view, and now orders blocks without these members.
     * The bypassed members stay in the view, and deliver the same blocks later. Answers that were being collected for
     * {@linkplain VotingProtocol#vote votes} may be lost, as in a view change.
     *
     * @param members empty if all members take part
     */
    void bypassed(List<MemberId> members);
}
