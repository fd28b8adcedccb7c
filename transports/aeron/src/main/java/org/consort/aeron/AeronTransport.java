package org.consort.aeron;

import java.util.Map;
import java.util.TreeMap;
import org.consort.links.ChannelRegistry;
import org.consort.links.Endpoint;
import org.consort.links.RateLimitedLog;
import org.consort.links.Resolver;
import org.consort.spi.transport.Channel;
import org.consort.spi.transport.ChannelHandler;
import org.consort.spi.transport.ChannelRequest;
import org.consort.spi.transport.Transport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The Aeron transport of this node: one port, one media driver, a few event loops, and the groups that are distributed
 * over them.
 */
final class AeronTransport implements Transport {

    static final String TYPE = "aeron";

    private static final Logger LOG = LoggerFactory.getLogger(AeronTransport.class);

    private final ChannelRegistry<AeronChannel> channels;
    private final TransportContext context;
    private final EventLoops loops;
    private final TcpListener listener;
    private final AeronChannel.Listening listening;
    private final String address;

    /**
     * Binds the port.
     *
     * @throws java.io.UncheckedIOException if it cannot; says which address, and what to do
     */
    AeronTransport(AeronSettings settings) {
        this.channels = new ChannelRegistry<>(settings.links());
        this.listener = new TcpListener(settings.links());
        int port = listener.port();
        String name = "consort-aeron-" + port;
        AeronCounters counters = new AeronCounters();
        Resolver resolver = new Resolver(name + "-names");
        try {
            ReceiveBuffers buffers =
                    new ReceiveBuffers(settings.limits().receiveBufferBytes(), counters.receiveBuffers);
            EmbeddedDriver driver = new EmbeddedDriver(settings, port, counters);
            this.context = new TransportContext(
                    settings, driver, buffers, counters, channels, resolver, new RateLimitedLog(LOG));
        } catch (RuntimeException | LinkageError e) {
            resolver.close();
            listener.close();
            throw e;
        }
        String bound = new Endpoint(settings.links().bind().host(), port).toString();
        this.loops = new EventLoops(context, name, bound);
        this.address = settings.links().address(port);
        int dataPort = Endpoint.parse(address).map(Endpoint::port).orElse(port);
        this.listening = new AeronChannel.Listening(address, dataPort);
        listener.open(context, name + "-door");
        LOG.info(
                "transport=aeron listening port={} address={} driver={} directory={}",
                port,
                address,
                settings.media().mode(),
                context.driver().directory());
    }

    @Override
    public String type() {
        return TYPE;
    }

    @Override
    public String address() {
        return address;
    }

    @Override
    public boolean isExposed() {
        return context.settings().links().isExposed();
    }

    @Override
    public Channel open(ChannelRequest request, ChannelHandler handler) {
        return channels.open(request, address, () -> {
            AeronLinkEventLoop loop = loops.acquire();
            AeronChannel channel = new AeronChannel(request, handler, context, loops, loop, listening);
            channel.closeFuture().thenRun(() -> loops.release(loop));
            return channel;
        });
    }

    @Override
    public Map<String, String> statistics() {
        Map<String, String> all = new TreeMap<>(context.counters().read());
        all.put("address", address);
        all.put("groups", String.valueOf(channels.count()));
        context.driver().addStatistics(all);
        return all;
    }

    /** The media driver, for tests. */
    EmbeddedDriver driver() {
        return context.driver();
    }

    @Override
    public void close() {
        if (loops.inEventLoop() || listener.isCurrent()) {
            throw new IllegalStateException(
                    "a transport cannot be closed from one of its own threads: close it from another thread");
        }
        if (!channels.close()) {
            return;
        }
        channels.goodbye(address);
        listener.close();
        context.resolver().close();
        channels.stop();
        loops.close();
        context.driver().close();
        LOG.info("transport=aeron closed address={}", address);
    }
}
