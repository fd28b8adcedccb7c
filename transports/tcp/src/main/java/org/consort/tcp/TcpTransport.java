package org.consort.tcp;

import io.netty.buffer.PoolArenaMetric;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.channel.EventLoop;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.consort.links.ChannelRegistry;
import org.consort.links.RateLimitedLog;
import org.consort.links.Resolver;
import org.consort.links.TransportCounters;
import org.consort.spi.transport.Channel;
import org.consort.spi.transport.ChannelHandler;
import org.consort.spi.transport.ChannelRequest;
import org.consort.spi.transport.Transport;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The TCP transport of this node: one port, a few event loops, and the groups that are distributed over them. */
final class TcpTransport implements Transport {

    static final String TYPE = "tcp";

    private static final Logger LOG = LoggerFactory.getLogger(TcpTransport.class);
    private static final int RENEWAL_SECONDS = 10;

    private final TcpSettings settings;
    private final ChannelRegistry<TcpChannel> channels;
    private final PooledByteBufAllocator memory;
    private final TransportContext context;
    private final EventLoops loops;
    private final TcpListener listener;
    private final String address;

    /**
     * Binds the port.
     *
     * @throws java.io.UncheckedIOException if it cannot; says which address, and what to do
     */
    TcpTransport(TcpSettings settings) {
        this.settings = settings;
        this.channels = new ChannelRegistry<>(settings.links());
        Optional<Tls> tls = settings.tls().map(Tls::new);
        this.memory = TransportAllocator.pool(settings.loops(), tls.isPresent());
        String name = "consort-tcp-" + settings.links().bind().port();
        Resolver resolver = new Resolver(name + "-names");
        this.context = new TransportContext(
                settings, memory, new TransportCounters(), channels, resolver, new RateLimitedLog(LOG), tls);
        this.loops = new EventLoops(settings, name);
        try {
            this.listener = new TcpListener(context, loops.listening());
        } catch (RuntimeException e) {
            loops.close();
            resolver.close();
            throw e;
        }

        this.address = settings.links().address(listener.port());
        tls.ifPresent(files -> loops.listening()
                .scheduleWithFixedDelay(files::renew, RENEWAL_SECONDS, RENEWAL_SECONDS, TimeUnit.SECONDS));
        LOG.info(
                "transport=tcp listening port={} address={} io={} tls={}",
                listener.port(),
                address,
                settings.io(),
                tls.isPresent());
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
        return settings.isExposed();
    }

    @Override
    public boolean verifiesNames() {
        return settings.tls().isPresent();
    }

    @Override
    public Channel open(ChannelRequest request, ChannelHandler handler) {
        context.tls().ifPresent(tls -> tls.requireName(request.self()));
        return channels.open(request, address, () -> {
            EventLoop loop = loops.acquire();
            TcpChannel channel = new TcpChannel(request, handler, context, loops, loop, address);
            channel.closeFuture().thenRun(() -> loops.release(loop));
            return channel;
        });
    }

    @Override
    public Map<String, String> statistics() {
        Map<String, String> all = new TreeMap<>(context.counters().read());
        context.tls().ifPresent(tls -> all.putAll(tls.statistics()));
        all.put("address", address);
        all.put("io", settings.io().name().toLowerCase(Locale.ROOT));
        all.put("groups", String.valueOf(channels.count()));
        all.put("memory.direct.bytes", String.valueOf(memory.metric().usedDirectMemory()));
        return all;
    }

    /** The number of buffers that were taken from the pool and not released. */
    long buffersHeld() {
        return Stream.concat(memory.metric().directArenas().stream(), memory.metric().heapArenas().stream())
                .mapToLong(PoolArenaMetric::numActiveAllocations)
                .sum();
    }

    @Override
    public void close() {
        if (loops.inEventLoop()) {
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
        LOG.info("transport=tcp closed address={}", address);
    }
}
