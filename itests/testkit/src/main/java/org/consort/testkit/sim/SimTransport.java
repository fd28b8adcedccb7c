package org.consort.testkit.sim;

import org.consort.spi.transport.Channel;
import org.consort.spi.transport.ChannelHandler;
import org.consort.spi.transport.ChannelRequest;
import org.consort.spi.transport.Transport;

/**
 * A node's transport over the simulated network. It obeys the contract, and exercises every behaviour that the contract
 * allows.
 */
final class SimTransport implements Transport {

    /** The name of the transport that simulated groups use when they are bootstrapped. */
    static final String TYPE = "sim";

    /** The type of the additional transport that reports that it uses TLS. */
    static final String TLS = "tls";

    /** The type of the additional transport that reports that it gives no evidence of crashes. */
    static final String PROXIED = "proxied";

    private final SimProcess process;
    private final String name;
    private final String type;
    private final String address;

    SimTransport(SimProcess process, String type) {
        this(process, type, type);
    }

    SimTransport(SimProcess process, String name, String type) {
        this.process = process;
        this.name = name;
        this.type = type;
        this.address = SimContext.address(name, process.host());
        process.closedTransports().remove(name);
    }

    @Override
    public String type() {
        return type;
    }

    @Override
    public boolean isExposed() {
        return false;
    }

    @Override
    public String address() {
        return address;
    }

    @Override
    public boolean givesCrashEvidence() {
        return !type.equals(PROXIED);
    }

    @Override
    public boolean verifiesNames() {
        return type.equals(TLS);
    }

    @Override
    public Channel open(ChannelRequest request, ChannelHandler handler) {
        SimProcess.Use use = new SimProcess.Use(name, request.group());
        SimChannel channel = new SimChannel(process, use, request, handler);
        process.add(use, channel);
        channel.begin();
        return channel;
    }

    @Override
    public void close() {
        process.closedTransports().add(name);
        process.channels().stream()
                .filter(channel -> channel.path().equals(name))
                .forEach(SimChannel::close);
    }
}
