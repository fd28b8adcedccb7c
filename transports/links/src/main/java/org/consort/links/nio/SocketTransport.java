package org.consort.links.nio;

import java.util.Optional;
import java.util.function.Consumer;
import org.consort.links.LinkSettings;
import org.consort.links.TransportCounters;
import org.consort.links.handshake.HandshakeFraming;
import org.consort.links.transport.LinkTransport;

/**
 * A transport whose connections are the JDK's socket channels. A subclass binds its socket, and calls {@link #listen}.
 * Thread-safe.
 *
 * @param <C> the transport's channels
 * @param <L> its event loops
 */
public abstract class SocketTransport<C extends SocketGroupChannel, L extends SelectorEventLoop>
        extends LinkTransport<C, L> {

    private final String name;
    private volatile Optional<SocketListener<C>> listener = Optional.empty();

    /** Creates a transport. The parameters are the same as for the constructor of {@link LinkTransport}. */
    protected SocketTransport(
            LinkSettings settings, HandshakeFraming framing, TransportCounters counters, String name, int loops) {
        super(settings, framing, counters, name, loops);
        this.name = name;
    }

    /** Creates an event loop that is not started. */
    protected abstract L newLoop();

    /** Starts the listener, which is closed with the transport. Call it once, at the end of the constructor. */
    protected final void listen(SocketListener<C> bound) {
        listener = Optional.of(bound);
        bound.start(name + "-listen");
    }

    @Override
    protected final L startLoop(String threadName, Consumer<Thread> started) {
        L loop = newLoop();
        started.accept(loop.start(threadName));
        return loop;
    }

    @Override
    protected final void stopLoop(L loop) {
        loop.stop();
    }

    @Override
    protected final void closeListener() {
        listener.ifPresent(SocketListener::close);
    }
}
