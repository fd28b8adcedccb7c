package org.consort.tcp;

import io.netty.buffer.PoolArenaMetric;
import io.netty.buffer.PooledByteBufAllocator;
import io.netty.util.concurrent.FastThreadLocalThread;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.MemberId;
import org.consort.Statistics;
import org.consort.internal.FullHeap;
import org.consort.internal.PlainTextLogger;
import org.consort.links.LoopThreads;
import org.consort.links.ReplaceableTransport;
import org.consort.links.TransportCounters;
import org.consort.links.transport.ChannelContext;
import org.consort.links.transport.LinkTransport;
import org.consort.spi.Settings;
import org.consort.spi.ThreadRole;
import org.consort.spi.transport.Channel;
import org.consort.spi.transport.ChannelHandler;
import org.consort.spi.transport.ChannelRequest;
import org.slf4j.Logger;

/** The TCP transport of this node: one port, a few event loops, and the groups that are distributed over them. */
final class TcpTransport extends LinkTransport<TcpChannel, NettyLinkEventLoop> implements ReplaceableTransport {

    static final String TYPE = "tcp";

    private static final Logger LOG = PlainTextLogger.of(TcpTransport.class);
    private static final int RENEWAL_SECONDS = 10;

    private final TcpSettings settings;
    private final PooledByteBufAllocator memory;
    private final TransportContext context;
    private final List<Thread> listeningThreads = new CopyOnWriteArrayList<>();
    private final NettyLinkEventLoop listening;
    private final TcpListener listener;
    private final String address;

    /** The name of this node, once a channel has been opened. */
    private volatile Optional<MemberId> member = Optional.empty();

    /**
     * Binds the port.
     *
     * @throws java.io.UncheckedIOException if the port cannot be bound; the message names the address and explains what
     *     to do
     */
    TcpTransport(TcpSettings settings) {
        super(settings.links(), WireFormat.HANDSHAKE, new TransportCounters(), name(settings), settings.loops());
        this.settings = settings;
        Optional<Tls> tls = settings.tls().map(Tls::new);
        this.memory = TransportAllocator.pool(settings.loops(), tls.isPresent());
        this.context =
                new TransportContext(settings, memory, counters(), channels(), resolver(), clientWarnings(), tls);
        this.listening = startLoop(name(settings) + "-listen", listeningThreads::add);
        try {
            this.listener = new TcpListener(context, listening.events());
        } catch (RuntimeException e) {
            stopListeningLoop();
            throw e;
        }

        this.address = settings.links().address(listener.port());
        tls.ifPresent(files -> listening
                .events()
                .scheduleWithFixedDelay(
                        FullHeap.skipping(files::renew), RENEWAL_SECONDS, RENEWAL_SECONDS, TimeUnit.SECONDS));
        LOG.info(
                "transport=tcp listening port={} address={} io={} tls={}",
                listener.port(),
                address,
                settings.io(),
                tls.isPresent());
    }

    private static String name(TcpSettings settings) {
        return "consort-tcp-" + settings.links().bind().port();
    }

    TcpListener listener() {
        return listener;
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
    public List<Group.Condition> conditions() {
        return context.tls().map(Tls::conditions).orElse(List.of());
    }

    @Override
    public Channel open(ChannelRequest request, ChannelHandler handler) {
        member = Optional.of(request.self());
        context.tls().ifPresent(tls -> tls.requireName(request.self()));
        return super.open(request, handler);
    }

    /** A new transport reads the TLS files again, so the rule of a renewal applies to it too. */
    @Override
    public void validateSuccessor(Settings next) {
        if (context.tls().flatMap(Tls::fault).isEmpty()) {
            TcpSettings.read(next).tls().ifPresent(files -> Tls.requireUsable(files, member));
        }
    }

    /**
     * Creates a single event loop instead of one of Netty's event loop groups. A group shuts down through Netty's
     * global executor, whose thread would outlive the transport by a second. The loop's thread starts when the loop is
     * first used.
     */
    @Override
    protected NettyLinkEventLoop startLoop(String name, Consumer<Thread> started) {
        ThreadFactory threads = task -> {
            Thread thread = new FastThreadLocalThread(() -> ThreadRole.EVENT_LOOP.run(task), name);
            thread.setDaemon(true);
            started.accept(thread);
            return thread;
        };
        return new NettyLinkEventLoop(settings.io().newLoop(threads));
    }

    @Override
    protected void stopLoop(NettyLinkEventLoop loop) {
        loop.events().shutdownGracefully(0, LoopThreads.END_MILLIS, TimeUnit.MILLISECONDS);
    }

    @Override
    protected TcpChannel newChannel(
            ChannelRequest request, ChannelHandler handler, NettyLinkEventLoop loop, ChannelContext shared) {
        return new TcpChannel(request, handler, loop.events(), shared, context);
    }

    @Override
    protected void addStatistics(Statistics.Builder into) {
        context.tls().ifPresent(tls -> into.putAll(tls.statistics()));
        into.put("io", settings.io().name().toLowerCase(Locale.ROOT));
        into.put("memory.direct.bytes", memory.metric().usedDirectMemory());
    }

    /** The number of buffers that were taken from the pool and not released. */
    long buffersHeld() {
        return Stream.concat(memory.metric().directArenas().stream(), memory.metric().heapArenas().stream())
                .mapToLong(PoolArenaMetric::numActiveAllocations)
                .sum();
    }

    @Override
    protected void closeListener() {
        listener.close();
    }

    @Override
    protected void onClosed() {
        stopListeningLoop();
    }

    private void stopListeningLoop() {
        stopLoop(listening);
        // Join the thread instead of waiting for the loop's termination future, which completes a moment before the
        // thread ends.
        LoopThreads.join(listeningThreads);
    }
}
