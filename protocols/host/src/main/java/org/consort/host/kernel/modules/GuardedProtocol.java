package org.consort.host.kernel.modules;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.Supplier;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Statistics;
import org.consort.View;
import org.consort.VoterId;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.MalformedException;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.DurableProtocol;
import org.consort.spi.protocol.EngineProtocol;
import org.consort.spi.protocol.EpochStart;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.protocol.UndeliveredTail;
import org.consort.spi.protocol.VotingProtocol;
import org.slf4j.Logger;

/**
 * Wraps a protocol instance, so that each call from the host crosses the {@link ProtocolGuard}, which detects
 * exceptions and hangs. Calls on the hot path allocate nothing.
 */
public final class GuardedProtocol implements DurableProtocol, VotingProtocol, EngineProtocol {

    private static final Logger LOG = PlainTextLogger.of(GuardedProtocol.class);

    private final Protocol protocol;
    private final ProtocolFactory factory;
    private final ProtocolGuard guard;

    GuardedProtocol(Protocol protocol, ProtocolFactory factory, ProtocolGuard guard) {
        this.protocol = protocol;
        this.factory = factory;
        this.guard = guard;
    }

    /**
     * Logs that a protocol has failed to release its resources. Such a failure must not keep the member from continuing
     * or ending.
     */
    public static void logCleanupFailure(Throwable e) {
        LOG.error("CONSORT-H120 a protocol failed to shut down, and may have leaked memory", e);
    }

    private DurableProtocol durable() {
        return (DurableProtocol) protocol;
    }

    private void report(Throwable e) {
        guard.exit();
        guard.failed(factory, e);
        if (e instanceof MalformedException) {
            // The exception is wrapped, because the host would otherwise mistake it for a bad frame, and continue.
            throw new IllegalStateException(
                    "a protocol may refuse input only in frames and records: " + e.getMessage(), e);
        }
    }

    private <T> T call(Supplier<T> method) {
        guard.enter(factory);
        try {
            return Objects.requireNonNull(method.get(), "the protocol returned null");
        } catch (Exception | Error e) {
            report(e);
            throw e;
        } finally {
            guard.exit();
        }
    }

    private void run(Runnable method) {
        guard.enter(factory);
        try {
            method.run();
        } catch (Exception | Error e) {
            report(e);
            throw e;
        } finally {
            guard.exit();
        }
    }

    private void decode(Runnable method) {
        guard.enter(factory);
        try {
            method.run();
        } catch (MalformedException e) {
            throw e;
        } catch (Exception | Error e) {
            report(e);
            throw e;
        } finally {
            guard.exit();
        }
    }

    /**
     * Prepares the protocol's engine, if it has one. An exception does not count as a failure of the protocol, because
     * the member does not depend on the protocol yet.
     */
    @Override
    public boolean prepare() throws IOException {
        guard.enter(factory);
        try {
            return !(protocol instanceof EngineProtocol engine) || engine.prepare();
        } finally {
            guard.exit();
        }
    }

    @Override
    public void start(EpochStart start, long nowNanos) {
        run(() -> protocol.start(start, nowNanos));
    }

    @Override
    public boolean canSubmit() {
        guard.enter(factory);
        try {
            return protocol.canSubmit();
        } catch (Exception | Error e) {
            report(e);
            throw e;
        } finally {
            guard.exit();
        }
    }

    @Override
    public int blockBytes() {
        guard.enter(factory);
        try {
            return Math.max(1, protocol.blockBytes());
        } catch (Exception | Error e) {
            report(e);
            throw e;
        } finally {
            guard.exit();
        }
    }

    @Override
    public void submit(Block block) {
        guard.enter(factory);
        try {
            protocol.submit(block);
        } catch (Exception | Error e) {
            report(e);
            throw e;
        } finally {
            guard.exit();
        }
    }

    @Override
    public void onFrame(MemberId from, Slab slab, int offset, int length, long nowNanos) {
        guard.enter(factory);
        try {
            protocol.onFrame(from, slab, offset, length, nowNanos);
        } catch (MalformedException e) {
            throw e;
        } catch (Exception | Error e) {
            report(e);
            throw e;
        } finally {
            guard.exit();
        }
    }

    @Override
    public void linkUp(MemberId peer, long nowNanos) {
        run(() -> protocol.linkUp(peer, nowNanos));
    }

    @Override
    public void linkDown(MemberId peer, long nowNanos) {
        run(() -> protocol.linkDown(peer, nowNanos));
    }

    @Override
    public void suspect(MemberId peer, boolean suspected, long nowNanos) {
        run(() -> protocol.suspect(peer, suspected, nowNanos));
    }

    @Override
    public void crashed(MemberId peer, long nowNanos) {
        run(() -> protocol.crashed(peer, nowNanos));
    }

    @Override
    public void diedInContact(MemberId peer, long nowNanos) {
        run(() -> protocol.diedInContact(peer, nowNanos));
    }

    @Override
    public void neverEntered(MemberId peer, long nowNanos) {
        run(() -> protocol.neverEntered(peer, nowNanos));
    }

    @Override
    public void admit(Member joiner, long nowNanos) {
        run(() -> protocol.admit(joiner, nowNanos));
    }

    @Override
    public void leave(long nowNanos) {
        run(() -> protocol.leave(nowNanos));
    }

    @Override
    public void changeVoters(List<VoterId> expected, List<VoterId> wanted, long nowNanos) {
        run(() -> durable().changeVoters(expected, wanted, nowNanos));
    }

    @Override
    public boolean vote(long voteId, ByteBuffer answer) {
        return protocol instanceof VotingProtocol voting && call(() -> voting.vote(voteId, answer));
    }

    @Override
    public boolean readIndex(long token, long nowNanos) {
        return call(() -> protocol.readIndex(token, nowNanos));
    }

    @Override
    public boolean checkpoint() {
        return call(() -> durable().checkpoint());
    }

    @Override
    public void stored(long token, long nowNanos) {
        run(() -> durable().stored(token, nowNanos));
    }

    @Override
    public void diskFails(String why, long nowNanos) {
        run(() -> durable().diskFails(why, nowNanos));
    }

    @Override
    public void recovered(Slab slab, int offset, int length) {
        decode(() -> durable().recovered(slab, offset, length));
    }

    @Override
    public void resume(EpochStart start, Member self, long nowNanos) {
        decode(() -> durable().resume(start, self, nowNanos));
    }

    @Override
    public void replicas(List<Member> present, long nowNanos) {
        run(() -> durable().replicas(present, nowNanos));
    }

    @Override
    public Optional<byte[]> snapshotRecord() {
        return call(() -> durable().snapshotRecord());
    }

    @Override
    public List<byte[]> recordsToKeep() {
        return call(() -> durable().recordsToKeep());
    }

    @Override
    public void onDeadline(long nowNanos) {
        run(() -> protocol.onDeadline(nowNanos));
    }

    @Override
    public long nextDeadlineNanos() {
        guard.enter(factory);
        try {
            return protocol.nextDeadlineNanos();
        } catch (Exception | Error e) {
            report(e);
            throw e;
        } finally {
            guard.exit();
        }
    }

    @Override
    public void flush(long nowNanos) {
        guard.enter(factory);
        try {

            protocol.flush(nowNanos);
        } catch (Exception | Error e) {
            report(e);
            throw e;
        } finally {
            guard.exit();
        }
    }

    @Override
    public List<Block> stop() {
        return guard.isClosed() ? List.of() : call(() -> protocol.stop());
    }

    @Override
    public UndeliveredTail salvage() {
        return call(() -> protocol.salvage());
    }

    @Override
    public void close() {
        if (guard.isClosed()) {
            return;
        }
        guard.enter(factory);
        try {
            protocol.close();
        } catch (Exception | Error e) {
            logCleanupFailure(e);
        } finally {
            guard.exit();
        }
    }

    @Override
    public Optional<MemberId> leader(View view) {
        return call(() -> protocol.leader(view));
    }

    @Override
    public Statistics statistics() {
        return call(() -> protocol.statistics());
    }
}
