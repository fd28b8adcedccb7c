package org.consort.links.transport;

import java.util.function.Consumer;
import org.consort.Statistics;
import org.consort.internal.PlainTextLogger;
import org.consort.links.ChannelRegistry;
import org.consort.links.GroupChannel;
import org.consort.links.LinkEventLoop;
import org.consort.links.LinkSettings;
import org.consort.links.RateLimitedLog;
import org.consort.links.Resolver;
import org.consort.links.TransportCounters;
import org.consort.links.handshake.HandshakeContext;
import org.consort.links.handshake.HandshakeFraming;
import org.consort.spi.transport.Channel;
import org.consort.spi.transport.ChannelHandler;
import org.consort.spi.transport.ChannelRequest;
import org.consort.spi.transport.Transport;
import org.slf4j.Logger;

/**
 * The base class of a transport. It distributes the groups over event loops, keeps their channels, and closes
 * everything in the right order. A subclass listens at its address, and creates the loops and the channels.
 * Thread-safe.
 *
 * @param <C> the transport's channels
 * @param <L> its event loops
 */
public abstract class LinkTransport<C extends LinkChannel, L extends LinkEventLoop>
        implements Transport, HandshakeContext<C> {

    private final Logger log = PlainTextLogger.of(getClass());
    private final RateLimitedLog clientWarnings = new RateLimitedLog(log);
    private final LinkSettings settings;
    private final HandshakeFraming framing;
    private final TransportCounters counters;
    private final ChannelRegistry<C> channels;
    private final Resolver resolver;
    private final EventLoopPool<L> loops;

    /**
     * Creates a transport that has no thread yet.
     *
     * @param name the prefix for the names of its threads
     * @param loops the maximum number of event loops
     */
    protected LinkTransport(
            LinkSettings settings, HandshakeFraming framing, TransportCounters counters, String name, int loops) {
        this.settings = settings;
        this.framing = framing;
        this.counters = counters;
        this.channels = new ChannelRegistry<>(settings);
        this.resolver = new Resolver(name + "-names");
        this.loops = new EventLoopPool<>(name, loops);
    }

    /**
     * Starts an event loop.
     *
     * @param name the name for the loop's thread, which must run as {@code ThreadRole.EVENT_LOOP}
     * @param started must be called with that thread, so that {@link #close} can wait for it
     */
    protected abstract L startLoop(String name, Consumer<Thread> started);

    /** Asks an event loop to stop. Must not wait for the loop to end. */
    protected abstract void stopLoop(L loop);

    /** Creates a group's channel on this loop. Pass the context to {@link LinkChannel}. */
    protected abstract C newChannel(ChannelRequest request, ChannelHandler handler, L loop, ChannelContext context);

    /**
     * Stops listening. All peers have already been sent a goodbye message, so none of them mistakes the closed port for
     * a crash.
     */
    protected abstract void closeListener();

    /** Called when all event loops have ended, so that the resources that they have used can be released. */
    protected void onClosed() {}

    /** Adds the statistics that only this type of transport has. */
    protected void addStatistics(Statistics.Builder into) {}

    @Override
    public final String type() {
        return settings.transport();
    }

    @Override
    public boolean isExposed() {
        return settings.isExposed();
    }

    @Override
    public boolean givesCrashEvidence() {
        return settings.crashEvidence();
    }

    @Override
    public Channel open(ChannelRequest request, ChannelHandler handler) {
        return channels.open(request, address(), () -> {
            L loop = loops.acquire(this::startLoop);
            GroupChannel.Resources resources =
                    new GroupChannel.Resources(loop, settings, counters, channels, () -> loops.retire(loop));
            C channel = newChannel(request, handler, loop, new ChannelContext(this, resources));
            channel.closeFuture().thenRun(() -> loops.release(loop));
            return channel;
        });
    }

    @Override
    public final Statistics statistics() {
        Statistics.Builder all = Statistics.builder().putAll(counters.read());
        all.put("address", address());
        all.put("groups", channels.count());
        addStatistics(all);
        return all.build();
    }

    @Override
    public final void close() {
        if (loops.isCurrent()) {
            throw new IllegalStateException(
                    "a transport cannot be closed from one of its own threads: close it from another thread");
        }
        if (!channels.close()) {
            return;
        }
        channels.goodbye(address());
        closeListener();
        resolver.close();
        channels.stop();
        loops.close(this::stopLoop);
        onClosed();
        log.info("transport={} closed address={}", type(), address());
    }

    @Override
    public final HandshakeFraming framing() {
        return framing;
    }

    @Override
    public final int handshakeMillis() {
        return settings.handshakeMillis();
    }

    @Override
    public final ChannelRegistry<C> channels() {
        return channels;
    }

    @Override
    public final Resolver resolver() {
        return resolver;
    }

    @Override
    public final TransportCounters counters() {
        return counters;
    }

    @Override
    public final RateLimitedLog clientWarnings() {
        return clientWarnings;
    }
}
