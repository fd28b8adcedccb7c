package org.consort.aeron;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnresolvedAddressException;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.List;
import java.util.Objects;
import org.consort.links.NetworkErrors;
import org.consort.links.OutboundLink;
import org.consort.links.handshake.HandshakeResponse;
import org.consort.links.handshake.OutboundHandshake;
import org.consort.spi.transport.ChannelHandler.ConnectFailure;
import org.jspecify.annotations.Nullable;

/** Dials a node on a control connection. */
final class AeronOutboundHandshake extends OutboundHandshake implements ControlConnection.Listener {

    /** A TCP header with timestamps is this much longer than a UDP header. */
    private static final int TCP_OVERHEAD_BYTES = 24;

    private final TransportContext context;
    private final AeronLinkEventLoop loop;
    private final List<AeronOutboundLink> polled;
    private final boolean isGreeting;
    private @Nullable ControlConnection control;

    /**
     * Creates an attempt that is not started.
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
    protected void connect(InetSocketAddress to) {
        if (!loop.client().isOpen()) {
            fail(ConnectFailure.SILENT, "this node's own media driver is not running");
            return;
        }
        try {
            SocketChannel socket = SocketChannel.open();
            ControlConnection made = new ControlConnection(socket);
            control = made;
            boolean stands = socket.connect(to);
            made.attach(loop.selector(), this, stands ? SelectionKey.OP_READ : SelectionKey.OP_CONNECT);
            if (stands) {
                connected();
            }
        } catch (IOException | UnresolvedAddressException | UnsupportedAddressTypeException e) {
            fail(NetworkErrors.refused(e) ? ConnectFailure.NOBODY : ConnectFailure.SILENT, NetworkErrors.describe(e));
        }
    }

    private ControlConnection control() {
        return Objects.requireNonNull(control, "not connected");
    }

    @Override
    public void connected() {
        try {
            SocketChannel socket = control().socket();
            if (!isDone() && established(socket.getLocalAddress(), socket.getRemoteAddress())) {
                // No larger than the link's datagrams: a path that carries those must not fail the handshake.
                int datagramBytes = Math.max(
                        DatagramSize.MIN_BYTES, context.settings().media().mtuBytes());
                sendRequest(socket.getLocalAddress(), datagramBytes - TCP_OVERHEAD_BYTES);
            }
        } catch (IOException e) {
            fail(ConnectFailure.SILENT, NetworkErrors.describe(e));
        }
    }

    @Override
    public void onData(ByteBuffer in) {
        received(in);
    }

    @Override
    public void disconnected(String why, boolean refused) {
        fail(
                refused ? ConnectFailure.NOBODY : ConnectFailure.SILENT,
                refused ? why : "it closed the connection without an answer: " + why);
    }

    @Override
    protected void send(byte[] message) {
        if (!control().send(message)) {
            fail(ConnectFailure.SILENT, "it accepts no data");
        }
    }

    @Override
    protected void close() {
        if (control != null) {
            control.close();
        }
    }

    @Override
    protected void check(HandshakeResponse response) {
        if (!isGreeting && response.refusal().isEmpty()) {
            DataStream.of(response);
        }
    }

    /** The rest stays in the connection's buffer. */
    @Override
    protected DialedConnection accepted(HandshakeResponse response, ByteBuffer rest) {
        ControlConnection met = control();
        return new DialedConnection() {
            @Override
            public OutboundLink link(OutboundLink.Owner owner) {
                AeronOutboundLink made = new AeronOutboundLink(
                        met,
                        new AeronOutboundLink.LinkContext(context, loop, DataStream.of(response), exchange()),
                        owner);
                polled.add(made);
                return made;
            }

            @Override
            public void part() {
                met.close();
            }
        };
    }
}
