package org.consort.host.kernel.modules;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiConsumer;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.Settings;
import org.consort.spi.protocol.DurableProtocol;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.ProtocolFactory;
import org.jspecify.annotations.Nullable;

/**
 * The boundary between one member and the code of its protocols, which isolates the member from a faulty protocol.
 * Every call in either direction crosses it. So it can identify the protocol that has thrown an exception or hangs, and
 * can keep a hung thread from ever returning to the host. See {@code docs/internals/adr/0062-faulty-protocols.md}.
 *
 * <p>Used on the group's thread, except for the methods that are documented as called by the watchdog.
 */
public final class ProtocolGuard {

    private final BiConsumer<ProtocolFactory, Throwable> onFailure;

    /**
     * Counts the crossings of the boundary; it is odd while the thread is in a protocol's code. Writing it publishes
     * the member's state, and the next two fields, to the watchdog.
     */
    private final AtomicLong crossings = new AtomicLong();

    /** Counts the host's calls to protocols, and the protocols' deliveries. It stops growing if a protocol hangs. */
    private long progress;

    private @Nullable ProtocolFactory running;
    private volatile boolean isFenced;
    private boolean isClosed;
    private long sampledCrossings;
    private long sampledProgress;

    /** @param onFailure receives each exception that comes out of a running protocol, before it is rethrown */
    public ProtocolGuard(BiConsumer<ProtocolFactory, Throwable> onFailure) {
        this.onFailure = onFailure;
    }

    /**
     * Lets a factory validate its settings.
     *
     * @throws IllegalArgumentException if the factory rejects the settings, or fails in any other way
     */
    public void validate(ProtocolFactory factory, Settings settings, View view) {
        enter(factory);
        try {
            factory.validate(settings, view);
            // Called here so that an InstalledProtocol caches the answer, and no later call can fail.
            factory.isDurable(settings);
        } catch (IllegalArgumentException e) {
            throw e;
        } catch (Exception | Error e) {
            throw new IllegalArgumentException(
                    InstalledProtocol.describe(factory) + " failed to check its settings: " + e, e);
        } finally {
            exit();
        }
    }

    /** Creates a protocol that the member needs. An exception counts as a failure of the protocol. */
    public Protocol create(ProtocolFactory factory, Settings settings, MemberId self, HostContext context) {
        try {
            return prepare(factory, settings, self, context);
        } catch (Exception | Error e) {
            failed(factory, e);
            throw e;
        }
    }

    /**
     * Creates a protocol that the member does not depend on yet. An exception does not count as a failure of the
     * protocol.
     */
    public Protocol prepare(ProtocolFactory factory, Settings settings, MemberId self, HostContext context) {
        enter(factory);
        try {
            Protocol made = factory.create(settings, self, new GuardedContext(context, factory, this));
            if (!(made instanceof DurableProtocol) && factory.isDurable(settings)) {
                throw new IllegalArgumentException("its settings are durable, but it is no DurableProtocol");
            }
            return factory instanceof ProtocolStandIn ? made : new GuardedProtocol(made, factory, this);
        } finally {
            exit();
        }
    }

    boolean isClosed() {
        return isClosed;
    }

    void failed(ProtocolFactory factory, Throwable cause) {
        onFailure.accept(factory, cause);
    }

    /** Records that the host calls a protocol, or returns to it after a delivery. Both count as progress. */
    void enter(ProtocolFactory factory) {
        if (isClosed) {
            throw new IllegalStateException("the protocol has lost its thread");
        }
        progress++;
        reenter(factory);
    }

    /** Records that the host returns to a protocol, without counting that as progress. */
    void reenter(ProtocolFactory factory) {
        running = factory;
        crossings.setRelease(crossings.getPlain() | 1);
    }

    /**
     * Records that a protocol returns to the host, or calls it. Parks the thread forever if the guard is fenced. As in
     * Dekker's algorithm, either this method sees the fence, or {@link #fence} sees the crossing.
     */
    void exit() {
        crossings.set((crossings.getPlain() | 1) + 1);
        while (isFenced) {
            crossings.set(crossings.getPlain() | 1);
            Thread.interrupted();
            LockSupport.park(this);
        }
    }

    /**
     * Returns the protocol that has neither returned nor delivered anything since the last sample, unless it is waiting
     * for the host. Called by the watchdog.
     */
    public Optional<ProtocolFactory> sample() {
        long now = crossings.get();
        boolean isStuck = progress == sampledProgress && (now % 2 == 1 || now != sampledCrossings);
        sampledCrossings = now;
        sampledProgress = progress;
        return isStuck ? Optional.ofNullable(running) : Optional.empty();
    }

    /**
     * Makes the group's thread stop forever when it next leaves a protocol's code. Called by the watchdog.
     *
     * @return true if the thread is in a protocol's code now. The caller then owns the member
     */
    public boolean fence() {
        isFenced = true;
        return crossings.get() % 2 == 1;
    }

    /**
     * Rejects all further calls to protocols, because they could block the watchdog too. Called by the watchdog once it
     * owns the member.
     */
    public void close() {
        isClosed = true;
    }
}
