package org.consort.tcp;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import java.nio.ByteBuffer;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLException;

/**
 * Warms up TLS by running a handshake of this node with itself, in memory. The first handshake of a process takes a
 * hundred times as long as later handshakes.
 */
final class HandshakeWarmup {

    /**
     * The maximum number of steps. A handshake takes about 20 steps, so a handshake that exceeds this limit would never
     * complete.
     */
    private static final int TURNS = 200;

    private final SSLEngine a;
    private final SSLEngine b;
    private final ByteBuffer toB;
    private final ByteBuffer toA;

    private HandshakeWarmup(SSLEngine a, SSLEngine b) {
        this.a = a;
        this.b = b;
        this.toB = ByteBuffer.allocate(4 * a.getSession().getPacketBufferSize());
        this.toA = ByteBuffer.allocate(4 * b.getSession().getPacketBufferSize());
    }

    /** Runs the handshake. Returns why it failed; empty if it succeeded. */
    static Optional<String> of(SslContext dialling, SslContext accepting) {
        HandshakeWarmup made = new HandshakeWarmup(
                dialling.newEngine(ByteBufAllocator.DEFAULT), accepting.newEngine(ByteBufAllocator.DEFAULT));
        try {
            made.run();
            return Optional.empty();
        } catch (SSLException e) {
            return Optional.of(String.valueOf(e.getMessage()));
        }
    }

    private void run() throws SSLException {
        a.beginHandshake();
        b.beginHandshake();
        for (int turn = 0; turn < TURNS && (handshakes(a) || handshakes(b)); turn++) {
            step(a, toA, toB);
            step(b, toB, toA);
        }
        if (handshakes(a) || handshakes(b)) {
            throw new SSLException("the handshake does not complete");
        }
    }

    private static boolean handshakes(SSLEngine engine) {
        return engine.getHandshakeStatus() != HandshakeStatus.NOT_HANDSHAKING;
    }

    /** Executes the next step of the TLS handshake for the given engine. */
    private static void step(SSLEngine engine, ByteBuffer in, ByteBuffer out) throws SSLException {
        switch (engine.getHandshakeStatus()) {
            case NEED_TASK -> engine.getDelegatedTask().run();
            case NEED_WRAP -> engine.wrap(ByteBuffer.allocate(0), out);
            default -> {
                in.flip();
                engine.unwrap(in, ByteBuffer.allocate(engine.getSession().getApplicationBufferSize()));
                in.compact();
            }
        }
    }
}
