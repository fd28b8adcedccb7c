package org.consort.aeron;

import java.io.IOException;
import java.net.SocketOption;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.Map;
import org.consort.links.NetworkErrors;
import org.consort.links.handshake.CrashReportCodec;
import org.consort.links.handshake.HandshakeFraming;
import org.jspecify.annotations.Nullable;

/**
 * The TCP connection beside a link's data stream. It carries the handshake and then single control bytes, breaks at
 * once when the process at its other end dies, and wakes an event loop that sleeps. Belongs to the thread of the
 * selector that it is attached to.
 */
final class ControlConnection {

    /** In seconds, seconds and attempts: a machine that vanished is noticed within about half a minute. */
    private static final Map<String, Integer> KEEP_ALIVE =
            Map.of("TCP_KEEPIDLE", 15, "TCP_KEEPINTERVAL", 5, "TCP_KEEPCOUNT", 3);

    /** Receives the events of this connection. Called by {@link #ready}. */
    interface Listener {
        /** The connection is established. */
        void connected();

        /**
         * Bytes were received, from the buffer's position to its limit. Bytes that are not read are passed again, with
         * those that follow.
         */
        void onData(ByteBuffer in);

        /** The connection broke, at the other end or in between. It is closed, and no further call follows. */
        void disconnected(String why, boolean refused);
    }

    private final SocketChannel socket;
    /** Has room for the longest message, a crash report. */
    private final ByteBuffer in = ByteBuffer.allocate(HandshakeFraming.HEADER_BYTES + CrashReportCodec.BODY_LIMIT_BYTES)
            .order(ByteOrder.LITTLE_ENDIAN);

    private final ByteBuffer word = ByteBuffer.allocate(1);
    private @Nullable Listener owner;
    private @Nullable SelectionKey key;
    private boolean connecting;

    /** Wraps a connection that is established, or one that is not started yet. */
    ControlConnection(SocketChannel socket) throws IOException {
        this.socket = socket;
        socket.configureBlocking(false);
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

    SocketChannel socket() {
        return socket;
    }

    /** Attaches the connection to this selector, whose thread owns it from now on. */
    void attach(Selector selector, Listener listener, int operations) throws IOException {
        owner = listener;
        connecting = operations == SelectionKey.OP_CONNECT;
        key = socket.register(selector, operations, this);
    }

    /** Replaces the listener. The new one is called on the same thread. */
    void passTo(Listener listener) {
        owner = listener;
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
    void ready() {
        Listener listener = owner;
        if (listener == null) {
            return;
        }
        try {
            if (connecting) {
                socket.finishConnect();
                connecting = false;
                if (key != null) {
                    key.interestOps(SelectionKey.OP_READ);
                }
                listener.connected();
            } else {
                read(listener);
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
     * Sends a handshake message. Returns false if it could not be sent at once, which does not happen on an idle
     * connection.
     */
    boolean send(byte[] message) {
        return write(ByteBuffer.wrap(message));
    }

    private boolean write(ByteBuffer message) {
        try {
            socket.write(message);
            return !message.hasRemaining();
        } catch (IOException e) {
            // The reading side notices this, and reports it.
            return false;
        }
    }

    /**
     * Sends a control byte. If there is no room for it, it is dropped: the peer then has enough control bytes left to
     * read.
     */
    void send(byte one) {
        word.put(0, one).clear();
        write(word);
    }

    boolean isOpen() {
        return socket.isOpen();
    }

    /** Like {@link #close}, but discards what has not been sent, and tells the peer at once. */
    void reset() {
        try {
            socket.setOption(StandardSocketOptions.SO_LINGER, 0);
        } catch (IOException e) {
            // It is closed already.
            in.clear();
        }
        close();
    }

    /** Closes the connection without notifying the listener. */
    void close() {
        owner = null;
        try {
            socket.close();
        } catch (IOException e) {
            // The connection is closed either way.
            in.clear();
        }
    }
}
