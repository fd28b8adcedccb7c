package org.consort.aeron;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.ServerSocketChannel;
import org.consort.Statistics;
import org.consort.internal.PlainTextLogger;
import org.consort.links.Endpoint;
import org.consort.links.nio.SocketTransport;
import org.consort.links.transport.ChannelContext;
import org.consort.spi.transport.ChannelHandler;
import org.consort.spi.transport.ChannelRequest;
import org.slf4j.Logger;

/**
 * The Aeron transport of this node: one port, one media driver, a few event loops, and the groups that are distributed
 * over them.
 */
final class AeronTransport extends SocketTransport<AeronChannel, AeronLinkEventLoop> {

    static final String TYPE = "aeron";

    private static final Logger LOG = PlainTextLogger.of(AeronTransport.class);

    private final TransportContext context;
    private final String bound;
    private final String address;
    private final int dataPort;

    /**
     * Binds the port.
     *
     * @throws java.io.UncheckedIOException if the port cannot be bound; the message names the address and explains what
     *     to do
     */
    AeronTransport(AeronSettings settings) {
        this(settings, TcpListener.bind(settings.links()), new AeronCounters());
    }

    private AeronTransport(AeronSettings settings, ServerSocketChannel server, AeronCounters counters) {
        super(settings.links(), WireFormat.HANDSHAKE, counters, name(server), settings.loops());
        int port = server.socket().getLocalPort();
        this.bound = new Endpoint(settings.links().bind().host(), port).toString();
        this.address = settings.links().address(port);
        this.dataPort = Endpoint.parse(address).map(Endpoint::port).orElse(port);
        EmbeddedDriver driver = startDriver(settings, server, counters);
        ReceiveBuffers buffers = new ReceiveBuffers(settings.limits().receiveBufferBytes(), counters.receiveBuffers);
        this.context =
                new TransportContext(settings, driver, buffers, counters, channels(), resolver(), clientWarnings());
        try {
            listen(new TcpListener(server, context));
        } catch (UncheckedIOException e) {
            driver.close();
            throw e;
        }
        LOG.info(
                "transport=aeron listening port={} address={} driver={} directory={}",
                port,
                address,
                settings.media().mode(),
                driver.directory());
    }

    private static String name(ServerSocketChannel server) {
        return "consort-aeron-" + server.socket().getLocalPort();
    }

    /** Starts the media driver, and closes the server socket if the driver fails to start. */
    private static EmbeddedDriver startDriver(
            AeronSettings settings, ServerSocketChannel server, AeronCounters counters) {
        try {
            return new EmbeddedDriver(settings, server.socket().getLocalPort(), counters);
        } catch (RuntimeException | LinkageError e) {
            try {
                server.close();
            } catch (IOException closing) {
                e.addSuppressed(closing);
            }
            throw e;
        }
    }

    @Override
    public String address() {
        return address;
    }

    @Override
    protected AeronLinkEventLoop newLoop() {
        return new AeronLinkEventLoop(context, bound);
    }

    @Override
    protected AeronChannel newChannel(
            ChannelRequest request, ChannelHandler handler, AeronLinkEventLoop loop, ChannelContext shared) {
        return new AeronChannel(request, handler, loop, shared, context, dataPort);
    }

    @Override
    protected void addStatistics(Statistics.Builder into) {
        context.driver().addStatistics(into);
    }

    /** The media driver, for tests. */
    EmbeddedDriver driver() {
        return context.driver();
    }

    /**
     * Closes the media driver. This must wait until all threads have ended, because a thread that was still polling
     * would read memory that is no longer mapped.
     */
    @Override
    protected void onClosed() {
        context.driver().close();
    }
}
