package org.consort.aeron;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.BindException;
import java.net.InetSocketAddress;
import java.nio.channels.DatagramChannel;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.consort.links.Endpoint;
import org.consort.links.LinkSettings;
import org.consort.links.NetworkErrors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The listening port of the transport, and the thread that answers there. It holds the TCP port for as long as the
 * transport is open: that is why a refused connection proves a crash. Its thread also runs the media driver while
 * groups block all event loops.
 */
final class TcpListener implements Runnable {

    private static final Logger LOG = LoggerFactory.getLogger(TcpListener.class);
    private static final int BACKLOG = 1024;
    /** The maximum number of connections with an incomplete handshake. */
    private static final int PENDING_HANDSHAKE_LIMIT = 512;

    private static final int PORT_TRIES = 20;
    private static final long POLL_MILLIS = 20;
    private static final long FORGOTTEN_NANOS = TimeUnit.MILLISECONDS.toNanos(20);
    private static final long IDLE_MILLIS = 250;
    private static final long END_MILLIS = 2000;

    private final LinkSettings settings;
    private final ServerSocketChannel server;
    private final Selector selector;
    private final List<AeronInboundHandshake> handshakes = new ArrayList<>();
    private final Consumer<SelectionKey> ready = this::ready;
    private @Nullable Thread thread;
    private @Nullable TransportContext context;
    private volatile boolean stopping;

    /**
     * Binds a TCP port that is free in UDP too.
     *
     * @throws UncheckedIOException if that fails; says for which address, and what to do
     */
    TcpListener(LinkSettings settings) {
        this.settings = settings;
        try {
            server = listen(settings.bind());
            selector = Selector.open();
            server.configureBlocking(false);
            server.register(selector, SelectionKey.OP_ACCEPT);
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

    int port() {
        return server.socket().getLocalPort();
    }

    /** Starts the thread that answers. */
    void open(TransportContext shared, String name) {
        context = shared;
        Thread made = new Thread(this, name);
        made.setDaemon(true);
        thread = made;
        made.start();
    }

    /** True if the caller is on its thread. */
    boolean isCurrent() {
        return Thread.currentThread() == thread;
    }

    @Override
    public void run() {
        TransportContext shared = java.util.Objects.requireNonNull(context);
        while (!stopping) {
            try {
                boolean polls = shared.driver().isInvoked() || !handshakes.isEmpty();
                selector.select(ready, polls ? POLL_MILLIS : IDLE_MILLIS);
                runHousekeeping(shared);
            } catch (IOException | RuntimeException | Error e) {
                LOG.warn(
                        "CONSORT-A101 transport=aeron a connection at {} failed: {}",
                        settings.bind(),
                        NetworkErrors.describe(e));
            }
        }
        handshakes.forEach(AeronInboundHandshake::close);
    }

    private void runHousekeeping(TransportContext shared) {
        long now = System.nanoTime();
        for (int i = handshakes.size() - 1; i >= 0; i--) {
            AeronInboundHandshake handshake = handshakes.get(i);
            handshake.checkTimeout(now);
            if (handshake.isDone()) {
                handshakes.remove(i);
                handshake.handOver();
            }
        }
        shared.driver().invokeIfIdle(FORGOTTEN_NANOS);
    }

    private void ready(SelectionKey key) {
        if (key.attachment() instanceof ControlConnection control) {
            control.ready();
            return;
        }
        try {
            SocketChannel socket = server.accept();
            if (socket != null) {
                receive(socket);
            }
        } catch (IOException e) {
            LOG.debug("a connection broke before it was accepted", e);
        }
    }

    private void receive(SocketChannel socket) throws IOException {
        TransportContext shared = java.util.Objects.requireNonNull(context);
        String address = String.valueOf(socket.getRemoteAddress());
        if (handshakes.size() >= PENDING_HANDSHAKE_LIMIT) {
            // A member needs some milliseconds. If this refused new connections, silent ones could keep it out.
            handshakes.stream().filter(each -> !each.isDone()).findFirst().ifPresent(AeronInboundHandshake::evict);
        }
        ControlConnection control = new ControlConnection(socket);
        AeronInboundHandshake handshake = new AeronInboundHandshake(control, shared, address);
        handshakes.add(handshake);
        control.attach(selector, handshake, SelectionKey.OP_READ);
    }

    void close() {
        stopping = true;
        selector.wakeup();
        Thread last = thread;
        try {
            if (last != null) {
                last.join(END_MILLIS);
            }
            server.close();
            selector.close();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        } catch (IOException e) {
            throw new UncheckedIOException("cannot close the port of " + settings.bind(), e);
        }
    }
}
