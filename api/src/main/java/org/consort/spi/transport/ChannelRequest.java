package org.consort.spi.transport;

import java.util.Optional;
import org.consort.MemberId;

/**
 * The parameters with which a group opens a channel.
 *
 * @param group name of the group
 * @param self identity of this node in the group, which every handshake contains
 * @param frameLimitBytes maximum size of a frame; a larger one from the network is invalid, and closes its link
 * @param probeNanos interval in which the channel tries to reconnect a link, in nanoseconds; the first attempt is made
 *     at once
 * @param authenticator authenticates the other end of each link; empty if there is no authentication
 */
public record ChannelRequest(
        String group, MemberId self, int frameLimitBytes, long probeNanos, Optional<LinkAuthenticator> authenticator) {

    /** Maximum size of {@link #group}, in bytes of UTF-8. */
    public static final int GROUP_LIMIT = MemberId.NAME_LIMIT;

    /** Creates a request without authentication. */
    public ChannelRequest(String group, MemberId self, int frameLimitBytes, long probeNanos) {
        this(group, self, frameLimitBytes, probeNanos, Optional.empty());
    }
}
