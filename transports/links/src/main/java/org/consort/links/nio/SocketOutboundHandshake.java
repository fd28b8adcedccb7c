package org.consort.links.nio;

import java.io.IOException;
import java.net.SocketAddress;
import java.net.StandardProtocolFamily;
import java.net.UnixDomainSocketAddress;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.SocketChannel;
import java.nio.channels.UnresolvedAddressException;
import java.nio.channels.UnsupportedAddressTypeException;
import java.util.Objects;
import org.consort.links.NetworkErrors;
import org.consort.links.OutboundLink;
import org.consort.links.handshake.HandshakeContext;
import org.consort.links.handshake.HandshakeResponse;
import org.consort.links.handshake.OutboundHandshake;
import org.consort.spi.transport.ChannelHandler.ConnectFailure;
import org.consort.spi.transport.SocketErrors;
import org.jspecify.annotations.Nullable;

/**
 * The dialling side of the handshake for a transport that uses a {@link Connection}. A subclass creates the link from
 * the accepted connection.
 */
public abstract class SocketOutboundHandshake extends OutboundHandshake implements Connection.Listener {

    private final SelectorEventLoop loop;
    private @Nullable Connection connection;

    /** Creates a connection attempt, without starting it. */
    protected SocketOutboundHandshake(
            HandshakeContext<?> context, SelectorEventLoop loop, Target target, Outcome outcome) {
        super(context, loop, target, outcome);
        this.loop = loop;
    }

    /** Creates a link, without starting it. The link receives the connection's events from now on. */
    protected abstract SocketOutboundLink link(DialledSocket dialled, OutboundLink.Owner owner);

    /** The maximum length of a request with its padding. Only requests over IP are padded. */
    protected int paddedLimitBytes() {
        return Integer.MAX_VALUE;
    }

    @Override
    protected void check(HandshakeResponse response) {}

    @Override
    protected void connect(SocketAddress to) {
        try {
            SocketChannel socket = to instanceof UnixDomainSocketAddress
                    ? SocketChannel.open(StandardProtocolFamily.UNIX)
                    : SocketChannel.open();
            Connection made = new Connection(socket);
            connection = made;
            boolean isConnected = socket.connect(to);
            made.passTo(this);
            made.attach(loop.selector(), isConnected ? SelectionKey.OP_READ : SelectionKey.OP_CONNECT);
            if (isConnected) {
                connected();
            }
        } catch (IOException | UnresolvedAddressException | UnsupportedAddressTypeException e) {
            fail(SocketErrors.isRefused(e) ? ConnectFailure.NOBODY : ConnectFailure.SILENT, NetworkErrors.describe(e));
        }
    }

    private Connection connection() {
        return Objects.requireNonNull(connection, "not connected");
    }

    @Override
    public final void connected() {
        try {
            SocketChannel socket = connection().socket();
            if (!isDone() && established(socket.getLocalAddress(), socket.getRemoteAddress())) {
                sendRequest(socket.getLocalAddress(), paddedLimitBytes());
            }
        } catch (IOException e) {
            fail(ConnectFailure.SILENT, NetworkErrors.describe(e));
        }
    }

    @Override
    public final void onData(ByteBuffer in) {
        received(in);
    }

    @Override
    public final void disconnected(String why, boolean refused) {
        fail(
                refused ? ConnectFailure.NOBODY : ConnectFailure.SILENT,
                refused ? why : "it closed the connection without an answer: " + why);
    }

    @Override
    protected final void send(byte[] message) {
        if (!connection().send(message)) {
            fail(ConnectFailure.SILENT, "it accepts no data");
        }
    }

    @Override
    protected final void close() {
        if (connection != null) {
            connection.close();
        }
    }

    /**
     * Hands over the connection. The bytes in {@code rest} are not needed here, because the connection itself passes
     * them to its next listener.
     */
    @Override
    protected final DialedConnection accepted(HandshakeResponse response, ByteBuffer rest) {
        Connection met = connection();
        return new DialedConnection() {
            @Override
            public OutboundLink link(OutboundLink.Owner owner) {
                SocketOutboundLink link =
                        SocketOutboundHandshake.this.link(new DialledSocket(met, response, exchange()), owner);
                met.passTo(link);
                return link;
            }

            @Override
            public void part() {
                met.close();
            }
        };
    }
}
