package org.consort.links.nio;

import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.ServerSocketChannel;
import java.nio.channels.SocketChannel;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import org.consort.internal.FullHeap;
import org.consort.internal.PlainTextLogger;
import org.consort.links.LoopThreads;
import org.consort.links.NetworkErrors;
import org.consort.links.handshake.HandshakeContext;
import org.consort.links.handshake.HandshakeRequest;
import org.slf4j.Logger;

/**
 * Accepts the connections of a transport, on a thread of its own, so that a busy group delays no handshake. It passes
 * each checked request for a link to its group's channel.
 *
 * @param <C> the transport's channels
 */
public class SocketListener<C extends SocketGroupChannel> {

    /** The backlog with which to bind the socket. */
    public static final int BACKLOG = 1024;

    private static final Logger LOG = PlainTextLogger.of(SocketListener.class);

    /** The maximum number of connections with an incomplete handshake. */
    private static final int PENDING_HANDSHAKE_LIMIT = 512;

    private static final long POLL_MILLIS = 20;
    private static final long IDLE_MILLIS = 250;

    private final ServerSocketChannel server;
    private final HandshakeContext<C> context;
    private final Selector selector;
    private final List<SocketInboundHandshake<C>> handshakes = new ArrayList<>();
    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private volatile boolean stopping;

    /**
     * Creates a listener that is not started.
     *
     * @param server a bound socket, which the listener owns from now on. It must stay bound while the transport is
     *     open, because peers take a refused connection as evidence of a crash
     * @throws UncheckedIOException if a selector can't be opened; the socket is closed then
     */
    public SocketListener(ServerSocketChannel server, HandshakeContext<C> context) {
        this.server = server;
        this.context = context;
        try {
            server.configureBlocking(false);
            selector = Selector.open();
            server.register(selector, SelectionKey.OP_ACCEPT);
        } catch (IOException e) {
            closeOrLog(server);
            throw new UncheckedIOException("the transport cannot open a selector", e);
        }
    }

    /**
     * Performs the transport's own check of a request.
     *
     * @throws org.consort.spi.MalformedException if the request's extension is invalid
     */
    protected void check(HandshakeRequest request) {}

    /**
     * Does the transport's periodic work on the listener's thread. Returns true to be called again within 20 ms instead
     * of 250 ms.
     */
    protected boolean poll() {
        return false;
    }

    /** Starts the listener's daemon thread with the given name. */
    final void start(String name) {
        Thread thread = new Thread(FullHeap.retrying(this::run), name);
        thread.setDaemon(true);
        threads.add(thread);
        thread.start();
    }

    private void run() {
        Consumer<SelectionKey> ready = this::ready;
        boolean polls = true;
        while (!stopping) {
            try {
                selector.select(ready, polls || !handshakes.isEmpty() ? POLL_MILLIS : IDLE_MILLIS);
                finishHandshakes();
                polls = poll();
            } catch (IOException | RuntimeException | Error e) {
                context.clientWarnings().warn("a connection failed: " + NetworkErrors.describe(e), server);
            }
        }
        handshakes.forEach(SocketInboundHandshake::close);
    }

    private void finishHandshakes() {
        long nowNanos = System.nanoTime();
        for (int i = handshakes.size() - 1; i >= 0; i--) {
            SocketInboundHandshake<C> handshake = handshakes.get(i);
            handshake.checkTimeout(nowNanos);
            if (handshake.isDone()) {
                handshakes.remove(i);
                handshake.handOver();
            }
        }
    }

    private void ready(SelectionKey key) {
        if (key.attachment() instanceof Connection connection) {
            connection.ready(key);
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
        String address = String.valueOf(socket.getRemoteAddress());
        if (handshakes.size() >= PENDING_HANDSHAKE_LIMIT) {
            // Evict the oldest pending handshake instead of refusing the new connection. A real member needs only a few
            // milliseconds, and idle connections could otherwise lock it out.
            handshakes.stream().filter(each -> !each.isDone()).findFirst().ifPresent(SocketInboundHandshake::evict);
        }
        Connection connection = new Connection(socket);
        SocketInboundHandshake<C> handshake = new SocketInboundHandshake<>(connection, context, address, this::check);
        handshakes.add(handshake);
        connection.passTo(handshake);
        connection.attach(selector, SelectionKey.OP_READ);
    }

    /** Ends the thread, and closes the socket. Callable from any other thread. */
    final void close() {
        stopping = true;
        selector.wakeup();
        LoopThreads.join(threads);
        closeOrLog(server);
        closeOrLog(selector);
    }

    private static void closeOrLog(Closeable resource) {
        try {
            resource.close();
        } catch (IOException e) {
            // The file descriptor is released even if closing fails.
            LOG.debug("{} did not close cleanly", resource, e);
        }
    }
}
