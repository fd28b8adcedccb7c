package org.consort.links.nio;

import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.consort.links.handshake.HandshakeContext;
import org.consort.links.handshake.HandshakeRequest;
import org.consort.links.handshake.InboundHandshake;
import org.consort.spi.transport.LinkAuthenticator;

/** The handshake of an accepted connection. Runs on the listener's thread. */
final class SocketInboundHandshake<C extends SocketGroupChannel> extends InboundHandshake<C>
        implements Connection.Listener {

    private final Connection connection;
    private final HandshakeContext<C> context;
    private final String address;
    private final Consumer<HandshakeRequest> check;
    private final long deadlineNanos;
    private Runnable handOver = () -> {};
    private boolean hasRead;

    /** @param check see {@link SocketListener#check} */
    SocketInboundHandshake(
            Connection connection, HandshakeContext<C> context, String address, Consumer<HandshakeRequest> check) {
        super(context, address);
        this.connection = connection;
        this.context = context;
        this.address = address;
        this.check = check;
        this.deadlineNanos = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(context.handshakeMillis());
    }

    /**
     * Passes the connection to its group, if the request was accepted. Must not be called while the connection is being
     * read, because another thread reads it from then on.
     */
    void handOver() {
        handOver.run();
    }

    /** Closes the connection if the handshake took too long. */
    void checkTimeout(long nowNanos) {
        if (nowNanos - deadlineNanos > 0) {
            timedOut();
        }
    }

    /** Closes the connection, because too many connections have an incomplete handshake. */
    void evict() {
        context.counters().overLimit.increment();
        abort("too many handshakes in progress");
    }

    @Override
    protected void send(byte[] message) {
        connection.send(message);
    }

    @Override
    protected void sendLast(byte[] message) {
        connection.send(message);
        connection.close();
    }

    @Override
    protected void close() {
        connection.close();
    }

    @Override
    protected boolean check(HandshakeRequest request) {
        check.accept(request);
        return true;
    }

    @Override
    protected void link(C group, HandshakeRequest request, Optional<LinkAuthenticator.Accepted> exchange) {
        handOver = () -> {
            connection.detach();
            group.handOver(new AcceptedSocket(connection, context.framing(), request, address, exchange));
        };
    }

    @Override
    public void onData(ByteBuffer in) {
        hasRead = true;
        received(in);
    }

    @Override
    public void disconnected(String why, boolean refused) {
        disconnected(hasRead);
    }
}
