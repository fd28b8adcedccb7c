package org.consort.aeron;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.consort.links.handshake.HandshakeRequest;
import org.consort.links.handshake.HandshakeResponse;
import org.consort.links.handshake.InboundHandshake;
import org.consort.spi.MalformedException;
import org.consort.spi.transport.LinkAuthenticator;

/** The handshake of an accepted control connection. Runs on the listener's thread. */
final class AeronInboundHandshake extends InboundHandshake<AeronChannel> implements ControlConnection.Listener {

    /**
     * A request for a link that was checked, on its way to the group's event loop.
     *
     * @param address the address from which it was dialled, for messages
     * @param exchange the exchange that authenticated the dialling node; empty if that is not needed
     */
    record CheckedRequest(
            ControlConnection control,
            HandshakeRequest request,
            String address,
            Optional<LinkAuthenticator.Accepted> exchange) {

        /**
         * The size of the terms of the link's log, so that this side can check whether it has room. It is the request's
         * extension.
         */
        int termBytes() {
            return request.extension().get(0);
        }

        /** Sends a response to the request. */
        void answer(HandshakeResponse response) {
            control.send(response.encode(WireFormat.HANDSHAKE, exchange));
        }
    }

    private final ControlConnection control;
    private final TransportContext context;
    private final String address;
    private final long deadlineNanos;
    private Runnable handOver = () -> {};
    private boolean hasRead;

    AeronInboundHandshake(ControlConnection control, TransportContext context, String address) {
        super(context, address);
        this.control = control;
        this.context = context;
        this.address = address;
        this.deadlineNanos = System.nanoTime() + context.handshakeNanos();
    }

    /**
     * Passes the connection on to its group, if it was accepted. Must not be called while the connection is being read:
     * from then on another thread reads it.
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

    /** Closes the connection, since too many have an incomplete handshake. */
    void evict() {
        context.counters().overLimit.increment();
        abort("too many handshakes in progress");
    }

    @Override
    protected void send(byte[] message) {
        control.send(message);
    }

    @Override
    protected void sendLast(byte[] message) {
        control.send(message);
        control.close();
    }

    @Override
    protected void close() {
        control.close();
    }

    @Override
    protected boolean check(HandshakeRequest request) {
        int term = request.extension().isEmpty() ? 0 : request.extension().get(0);
        boolean isValid = term >= AeronSettings.MIN_TERM_BYTES
                && term <= AeronSettings.MAX_TERM_BYTES
                && Integer.bitCount(term) == 1;
        if (!isValid && !request.isGreeting()) {
            throw new MalformedException("a log with terms of " + term + " bytes");
        }
        return true;
    }

    @Override
    protected void link(AeronChannel group, HandshakeRequest request, Optional<LinkAuthenticator.Accepted> exchange) {
        handOver = () -> {
            control.detach();
            group.awaits(new CheckedRequest(control, request, address, exchange));
        };
    }

    @Override
    public void connected() {
        throw new IllegalStateException("cannot connect an accepted connection");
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
