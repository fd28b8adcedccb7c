package org.consort.links.nio;

import java.io.IOException;
import java.nio.channels.SelectionKey;
import java.util.Optional;
import org.consort.links.Rejection;
import org.consort.links.handshake.HandshakeResponse;
import org.consort.links.transport.ChannelContext;
import org.consort.links.transport.LinkChannel;
import org.consort.spi.transport.ChannelHandler;
import org.consort.spi.transport.ChannelRequest;

/**
 * The channel of one group, whose connections are on a {@link SelectorEventLoop}. A subclass dials with a
 * {@link SocketOutboundHandshake}, and creates links from the connections that its {@link SocketListener} has accepted.
 */
public abstract class SocketGroupChannel extends LinkChannel {

    private final SelectorEventLoop loop;
    private int inboundLinks;

    /** Creates a channel that is not started. */
    protected SocketGroupChannel(
            ChannelRequest request, ChannelHandler handler, SelectorEventLoop loop, ChannelContext context) {
        super(request, handler, context);
        this.loop = loop;
    }

    /**
     * Creates a link from an accepted connection that has been moved to this channel's event loop. The link receives
     * the connection's events from now on. When the link is ready, it must answer the request and pass itself to
     * {@link #established}.
     */
    protected abstract SocketInboundLink accept(AcceptedSocket accepted);

    @Override
    public final SelectorEventLoop loop() {
        return loop;
    }

    /** Takes over an accepted connection from the listener. May be called from any thread. */
    final void handOver(AcceptedSocket accepted) {
        loop.execute(() -> admit(accepted));
    }

    private void admit(AcceptedSocket accepted) {
        Connection connection = accepted.connection();
        Optional<Rejection> refusal = refusal(inboundLinks);
        if (refusal.isPresent()) {
            counters().refusedHandshakes.increment();
            accepted.answer(HandshakeResponse.refused(refusal.get()));
            connection.close();
            return;
        }
        try {
            connection.attach(loop.selector(), SelectionKey.OP_READ);
        } catch (IOException e) {
            // The connection broke while it was being handed over. The dialling node will dial again.
            connection.close();
            return;
        }
        inboundLinks++;
        connection.whenClosed(() -> inboundLinks--);
        connection.passTo(accept(accepted));
        proveOlderIncarnations(accepted.request().from());
    }
}
