package org.consort.spi.protocol;

import org.consort.Provisional;
import org.osgi.annotation.versioning.ProviderType;

/** The context of a {@link VotingProtocol}. All methods must be called on the group's thread. */
@Provisional
@ProviderType
public interface VotingContext extends ProtocolContext {

    /**
     * Reports the collected answers to a {@linkplain VotingProtocol#vote vote}. This member's host writes them to the
     * log.
     */
    void collected(Tally tally);
}
