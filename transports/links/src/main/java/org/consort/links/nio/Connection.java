package org.consort.links.nio;

import java.io.IOException;
import java.net.SocketOption;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.consort.links.NetworkErrors;
import org.consort.links.handshake.CrashReportCodec;
import org.consort.links.handshake.HandshakeFraming;
import org.jspecify.annotations.Nullable;

/**
 * A non-blocking connection. It carries the handshake, and then whatever its link sends. It breaks at once when the
 * process at its other end dies. Belongs to the thread of the selector that it is attached to.
 */
public final class Connection {

    /** In seconds, seconds and attempts: a machine that vanished is noticed within about half a minute. */
    private static final Map<String, Integer> KEEP_ALIVE =
            Map.of("TCP_KEEPIDLE", 15, "TCP_KEEPINTERVAL", 5, "TCP_KEEPCOUNT", 3);

    /** Receives the events of a connection, never from within one of its methods. */
    public interface Listener {
        /** The connection that was dialled is established. Only a handshake gets this call. */
        default void connected() {}

        /**
         * Bytes were received, from the buffer's position to its limit. The buffer is little-endian. Bytes that are not
         * read are passed again, with those that follow.
         */
        void onData(ByteBuffer in);

        /** The socket has room again after {@link #write} has left bytes. */
        default void onWritable() {}

        /**
         * The connection broke, at the other end or in between. It is closed, and no further call follows.
         *
         * @param refused whether it was never established, because nothing listens at its address
         */
        void disconnected(String why, boolean refused);
    }

    private final SocketChannel socket;
    private final ByteBuffer word = ByteBuffer.allocate(1);
    private final CompletableFuture<Void> closed = new CompletableFuture<>();

    /** Has room for the longest message of a handshake, a crash report. */
    private ByteBuffer in = ByteBuffer.allocate(HandshakeFraming.HEADER_BYTES + CrashReportCodec.BODY_LIMIT_BYTES)
            .order(ByteOrder.LITTLE_ENDIAN);

    private @Nullable Listener owner;
    private @Nullable SelectionKey key;
    private boolean connecting;

    /** Wraps a socket that is connected, or one that is not started yet. Closes it if that fails. */
    Connection(SocketChannel socket) throws IOException {
        this.socket = socket;
        try {
            socket.configureBlocking(false);
            if (socket.supportedOptions().contains(StandardSocketOptions.TCP_NODELAY)) {
                configureTcp(socket);
            }
        } catch (IOException e) {
            socket.close();
            throw e;
        }
    }

    private static void configureTcp(SocketChannel socket) throws IOException {
        socket.setOption(StandardSocketOptions.TCP_NODELAY, true);
        socket.setOption(StandardSocketOptions.SO_KEEPALIVE, true);
        for (SocketOption<?> option : socket.supportedOptions()) {
            Integer value = KEEP_ALIVE.get(option.name());
            if (value != null) {
                @SuppressWarnings("unchecked")
                SocketOption<Integer> known = (SocketOption<Integer>) option;
                socket.setOption(known, value);
            }
        }
    }

    /** The socket, for its addresses and options. */
    public SocketChannel socket() {
        return socket;
    }

    /** Attaches the connection to this selector, whose thread owns it from now on. */
    void attach(Selector selector, int operations) throws IOException {
        connecting = operations == SelectionKey.OP_CONNECT;
        key = socket.register(selector, operations, this);
    }

    /** Sets or replaces the listener. */
    void passTo(Listener listener) {
        owner = listener;
    }

    /** Reads up to this many bytes at once from now on. Must not be called within {@link Listener#onData}. */
    public void enlargeReads(int bytes) {
        in = ByteBuffer.allocate(Math.max(bytes, in.capacity()))
                .order(ByteOrder.LITTLE_ENDIAN)
                .put(in.flip());
    }

    /**
     * Detaches the connection from its selector, so that it can go to another thread. The selector has to select once
     * more after this, which removes the connection from it.
     */
    void detach() {
        if (key != null) {
            key.cancel();
        }
        owner = null;
    }

    /** Called when the selector reports that the connection is ready. */
    void ready(SelectionKey selected) {
        Listener listener = owner;
        if (listener == null) {
            return;
        }
        try {
            int operations = selected.readyOps();
            if (connecting) {
                socket.finishConnect();
                connecting = false;
                selected.interestOps(SelectionKey.OP_READ);
                listener.connected();
                return;
            }
            if ((operations & SelectionKey.OP_READ) != 0) {
                read(listener);
            }
            if ((operations & SelectionKey.OP_WRITE) != 0 && isOpen()) {
                listener.onWritable();
            }
        } catch (IOException e) {
            fail(NetworkErrors.describe(e), NetworkErrors.refused(e));
        }
    }

    private void read(Listener listener) throws IOException {
        int count = socket.read(in);
        if (count < 0) {
            fail("closed by the peer", false);
            return;
        }
        in.flip();
        listener.onData(in);
        // A goodbye may follow the response of a handshake at once, and nothing may follow the goodbye.
        Listener next = owner;
        if (next != null && !next.equals(listener) && in.hasRemaining()) {
            next.onData(in);
        }
        in.compact();
    }

    private void fail(String why, boolean refused) {
        Listener listener = owner;
        close();
        if (listener != null) {
            listener.disconnected(why, refused);
        }
    }

    /**
     * Sends as many of the remaining bytes as the socket takes. If some are left, {@link Listener#onWritable} follows.
     * If the connection is broken, the bytes are discarded: the listener learns of that when all that the peer has sent
     * is read, which may include its goodbye.
     */
    public void write(ByteBuffer bytes) {
        try {
            socket.write(bytes);
        } catch (IOException e) {
            bytes.position(bytes.limit());
        }
        if (key != null && key.isValid()) {
            key.interestOps(SelectionKey.OP_READ | (bytes.hasRemaining() ? SelectionKey.OP_WRITE : 0));
        }
    }

    /**
     * Sends a handshake message. Returns false if it could not be sent at once, which does not happen on an idle
     * connection.
     */
    boolean send(byte[] message) {
        return tryToSend(ByteBuffer.wrap(message));
    }

    /**
     * Sends a control byte. If there is no room for it, it is dropped: the peer then has enough control bytes left to
     * read.
     */
    public void send(byte one) {
        word.put(0, one).clear();
        tryToSend(word);
    }

    private boolean tryToSend(ByteBuffer message) {
        try {
            socket.write(message);
            return !message.hasRemaining();
        } catch (IOException e) {
            // The reading side notices this, and reports it.
            return false;
        }
    }

    /** False once it is closed, or its break was reported. */
    public boolean isOpen() {
        return socket.isOpen();
    }

    /** Runs a task when the connection is closed, for any reason; at once if it is closed already. */
    public void whenClosed(Runnable task) {
        closed.thenRun(task);
    }

    /** Like {@link #close}, but discards what has not been sent, and tells the peer at once. */
    public void reset() {
        try {
            socket.setOption(StandardSocketOptions.SO_LINGER, 0);
        } catch (IOException e) {
            // It is closed already.
            in.clear();
        }
        close();
    }

    /** Closes the connection without notifying the listener. */
    public void close() {
        owner = null;
        try {
            socket.close();
        } catch (IOException e) {
            // The connection is closed either way.
            in.clear();
        }
        closed.complete(null);
    }
}
