package org.consort.aeron;

import java.net.SocketAddress;
import java.util.List;
import org.consort.links.OutboundLink;
import org.consort.links.handshake.HandshakeResponse;
import org.consort.links.nio.DialledSocket;
import org.consort.links.nio.SocketOutboundHandshake;
import org.consort.spi.transport.ChannelHandler.ConnectFailure;

/** One attempt to open an Aeron link. It dials a node and performs the handshake on the TCP control connection. */
final class AeronOutboundHandshake extends SocketOutboundHandshake {

    /** A TCP header with timestamps is this much longer than a UDP header. */
    private static final int TCP_OVERHEAD_BYTES = 24;

    private final TransportContext context;
    private final AeronLinkEventLoop loop;
    private final List<AeronOutboundLink> polled;
    private final boolean isGreeting;

    /**
     * Creates a connection attempt, without starting it.
     *
     * @param polled the list to which a link is added, so that the event loop polls it
     */
    AeronOutboundHandshake(
            TransportContext context,
            AeronLinkEventLoop loop,
            Target target,
            List<AeronOutboundLink> polled,
            Outcome outcome) {
        super(context, loop, target, outcome);
        this.context = context;
        this.loop = loop;
        this.polled = polled;
        this.isGreeting = target.request().isGreeting();
    }

    @Override
    protected void connect(SocketAddress to) {
        if (loop.client().isOpen()) {
            super.connect(to);
        } else {
            fail(ConnectFailure.SILENT, "this node's own media driver is not running");
        }
    }

    /**
     * Limits the padded handshake to the size of the link's datagrams, so that the handshake does not fail on a network
     * path that can carry those datagrams.
     */
    @Override
    protected int paddedLimitBytes() {
        return Math.max(DatagramSize.MIN_BYTES, context.settings().media().mtuBytes()) - TCP_OVERHEAD_BYTES;
    }

    @Override
    protected void check(HandshakeResponse response) {
        if (!isGreeting && response.refusal().isEmpty()) {
            DataStream.of(response);
        }
    }

    @Override
    protected AeronOutboundLink link(DialledSocket dialled, OutboundLink.Owner owner) {
        AeronOutboundLink made = new AeronOutboundLink(
                dialled, new AeronOutboundLink.LinkContext(context, loop, DataStream.of(dialled.response())), owner);
        polled.add(made);
        return made;
    }
}
