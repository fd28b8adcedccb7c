package org.consort.host.base.security;

import java.util.Map;
import java.util.Optional;
import org.consort.spi.transport.Channel;
import org.consort.spi.transport.ChannelHandler;
import org.consort.spi.transport.ChannelRequest;
import org.consort.spi.transport.Transport;

/**
 * A transport at a security level, for one group: it uses the same port, but separate links, on which every frame is
 * sealed.
 */
public final class SecureTransport implements Transport {

    private final Transport open;
    private final SecurityLevel level;
    private final Credentials credentials;
    private final Runnable forged;

    SecureTransport(Transport open, SecurityLevel level, Credentials credentials, Runnable forged) {
        this.open = open;
        this.level = level;
        this.credentials = credentials;
        this.forged = forged;
    }

    @Override
    public String type() {
        return open.type();
    }

    @Override
    public String address() {
        return open.address();
    }

    @Override
    public Channel open(ChannelRequest request, ChannelHandler handler) {
        SecureChannel channel = new SecureChannel(request, level, credentials, handler, forged);
        KeyExchange guard = new KeyExchange(credentials, channel);
        ChannelRequest guarded = new ChannelRequest(
                request.group() + ChannelRequest.LEVEL_MARK + level,
                request.self(),
                request.frameLimitBytes() + FrameCipher.TAG_BYTES,
                request.probeNanos(),
                Optional.of(guard));
        // The handler may not have been called yet, but the caller can use the channel already.
        return channel.over(open.open(guarded, channel));
    }

    @Override
    public boolean isExposed() {
        return open.isExposed();
    }

    @Override
    public Map<String, String> statistics() {
        return open.statistics();
    }

    @Override
    public void close() {
        open.close();
    }
}
