package org.consort.spi.transport;

import java.util.Optional;
import org.consort.MemberId;

/**
 * The parameters with which a group opens a channel.
 *
 * @param group name of the group; for a channel with authentication, followed by {@link #LEVEL_MARK} and the security
 *     level
 * @param self identity of this node in the group, which every handshake contains
 * @param frameLimitBytes maximum size of a frame; a larger one from the network is invalid, and closes its link
 * @param probeNanos interval in which the channel tries to reconnect a link, in nanoseconds; the first attempt is made
 *     at once
 * @param authenticator authenticates the other end of each link; empty if there is no authentication
 */
public record ChannelRequest(
        String group, MemberId self, int frameLimitBytes, long probeNanos, Optional<LinkAuthenticator> authenticator) {

    /** Separates the group's name from the security level. No name contains this character. */
    public static final String LEVEL_MARK = "+";

    /** Maximum size of {@link #group}, in bytes of UTF-8. */
    public static final int GROUP_LIMIT = 2 * MemberId.NAME_LIMIT + 32;

    /** Creates a request without authentication. */
    public ChannelRequest(String group, MemberId self, int frameLimitBytes, long probeNanos) {
        this(group, self, frameLimitBytes, probeNanos, Optional.empty());
    }

    /** The name of the group without the security level. */
    public static String plain(String group) {
        int at = group.indexOf(LEVEL_MARK);
        return at < 0 ? group : group.substring(0, at);
    }
}
