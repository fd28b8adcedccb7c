package org.consort.aeron;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.nio.channels.ServerSocketChannel;
import java.util.concurrent.TimeUnit;
import org.consort.links.Endpoint;
import org.consort.links.LinkSettings;
import org.consort.links.NetworkErrors;
import org.consort.links.handshake.HandshakeRequest;
import org.consort.links.nio.SocketListener;
import org.consort.spi.MalformedException;

/**
 * Accepts the TCP control connections of the Aeron transport. Its thread also runs the media driver while all event
 * loops are blocked by their groups.
 */
final class TcpListener extends SocketListener<AeronChannel> {

    private static final int PORT_TRIES = 20;
    private static final long FORGOTTEN_NANOS = TimeUnit.MILLISECONDS.toNanos(20);

    private final TransportContext context;

    TcpListener(ServerSocketChannel server, TransportContext context) {
        super(server, context);
        this.context = context;
    }

    /**
     * Binds a TCP port whose number is also free for UDP.
     *
     * @throws UncheckedIOException if that fails; the message names the address and explains what to do
     */
    static ServerSocketChannel bind(LinkSettings settings) {
        try {
            return listen(settings.bind());
        } catch (IOException e) {
            throw new UncheckedIOException(settings.cannotListen(e), e);
        }
    }

    private static ServerSocketChannel listen(Endpoint bind) throws IOException {
        IOException last = new BindException("no port is free in both TCP and UDP");
        for (int i = 0; i < (bind.port() == 0 ? PORT_TRIES : 1); i++) {
            ServerSocketChannel made = ServerSocketChannel.open();
            try {
                made.bind(new InetSocketAddress(bind.host(), bind.port()), BACKLOG);
                probe(new InetSocketAddress(bind.host(), made.socket().getLocalPort()));
                return made;
            } catch (IOException e) {
                made.close();
                last = e;
            }
        }
        throw last;
    }

    private static void probe(InetSocketAddress address) throws IOException {
        try (DatagramChannel data = DatagramChannel.open()) {
            data.bind(address);
        } catch (BindException e) {
            throw new BindException("UDP: " + NetworkErrors.describe(e));
        }
    }

    /**
     * Returns the term buffer size that the dialling node requests for the link's log, so that this node can check
     * whether it has enough space.
     */
    static int termBytes(HandshakeRequest request) {
        return request.extension().isEmpty() ? 0 : request.extension().get(0);
    }

    @Override
    protected void check(HandshakeRequest request) {
        int term = termBytes(request);
        boolean isValid = term >= AeronSettings.MIN_TERM_BYTES
                && term <= AeronSettings.MAX_TERM_BYTES
                && Integer.bitCount(term) == 1;
        if (!isValid && !request.isGreeting()) {
            throw new MalformedException("a log with terms of " + term + " bytes");
        }
    }

    @Override
    protected boolean poll() {
        context.driver().invokeIfIdle(FORGOTTEN_NANOS);
        return context.driver().isInvoked();
    }
}
