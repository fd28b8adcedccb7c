package org.consort.spi.transport;

import java.util.Optional;
import org.consort.MemberId;
import org.consort.Provisional;

/** The parameters with which a group opens a channel. */
public final class ChannelRequest {

    /** Maximum size of {@link #group}, in bytes of UTF-8. */
    public static final int GROUP_LIMIT = MemberId.NAME_LIMIT;

    private final String group;
    private final MemberId self;
    private final int frameLimitBytes;
    private final long probeNanos;
    private final Optional<LinkAuthenticator> authenticator;

    /** Creates an instance with these values. */
    @Provisional
    public ChannelRequest(
            String group,
            MemberId self,
            int frameLimitBytes,
            long probeNanos,
            Optional<LinkAuthenticator> authenticator) {
        this.group = group;
        this.self = self;
        this.frameLimitBytes = frameLimitBytes;
        this.probeNanos = probeNanos;
        this.authenticator = authenticator;
    }

    /** Creates a request without authentication. */
    public ChannelRequest(String group, MemberId self, int frameLimitBytes, long probeNanos) {
        this(group, self, frameLimitBytes, probeNanos, Optional.empty());
    }

    /** Name of the group. */
    public String group() {
        return group;
    }

    /** Identity of this node in the group, which every handshake contains. */
    public MemberId self() {
        return self;
    }

    /** Maximum size of a frame; a larger one from the network is invalid, and closes its link. */
    public int frameLimitBytes() {
        return frameLimitBytes;
    }

    /**
     * Returns the interval at which the channel tries to reconnect a broken link, in nanoseconds. The first attempt is
     * made immediately.
     */
    public long probeNanos() {
        return probeNanos;
    }

    /** Authenticates the other end of each link; empty if there is no authentication. */
    public Optional<LinkAuthenticator> authenticator() {
        return authenticator;
    }
}
