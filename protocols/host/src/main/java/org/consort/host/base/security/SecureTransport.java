package org.consort.host.base.security;

import java.util.Optional;
import org.consort.Statistics;
import org.consort.spi.transport.Channel;
import org.consort.spi.transport.ChannelHandler;
import org.consort.spi.transport.ChannelRequest;
import org.consort.spi.transport.Transport;

/** Wraps a transport for one group, and puts a {@link SecureChannel} in front of each channel that the group opens. */
final class SecureTransport implements Transport {

    private final String name;
    private final Transport open;
    private final GroupSecurity security;

    SecureTransport(String name, Transport open, GroupSecurity security) {
        this.name = name;
        this.open = open;
        this.security = security;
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
        SecureChannel channel = new SecureChannel(security, name, verifiesNames(), request, handler);
        KeyExchange guard = new KeyExchange(channel::policy, channel);
        ChannelRequest guarded = new ChannelRequest(
                request.group(),
                request.self(),
                request.frameLimitBytes() + FrameCipher.TAG_BYTES,
                request.probeNanos(),
                Optional.of(guard));
        // Sets the underlying channel here too, because the caller may use the channel before the handler is notified
        // that it has opened.
        return channel.over(open.open(guarded, channel));
    }

    @Override
    public boolean isExposed() {
        return open.isExposed();
    }

    @Override
    public boolean givesCrashEvidence() {
        return open.givesCrashEvidence();
    }

    @Override
    public boolean verifiesNames() {
        return open.verifiesNames();
    }

    @Override
    public Statistics statistics() {
        return open.statistics();
    }

    @Override
    public void close() {
        open.close();
    }
}
