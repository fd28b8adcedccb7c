package org.consort.host.epochs;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.VoterId;
import org.consort.spi.MalformedException;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.EpochStart;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.RecoveredLog;
import org.consort.spi.protocol.UndeliveredTail;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The boundary between the host and a protocol's code. It reports each exception that comes out of the protocol, and then rethrows it. Calls on the
 * hot path allocate nothing. Group's thread.
 */
public final class GuardedProtocol implements Protocol {

    private static final Logger LOG = LoggerFactory.getLogger(GuardedProtocol.class);

    private final Protocol protocol;
    private final Consumer<Throwable> onFailure;
    private @Nullable Throwable voteFailure;

    GuardedProtocol(Protocol protocol, Consumer<Throwable> onFailure) {
        this.protocol = protocol;
        this.onFailure = onFailure;
    }

    /** Where a thread with this stack is in a protocol's own code. Empty if it is elsewhere, or in the host or a model that the protocol has called. */
    public static Optional<StackTraceElement> locate(StackTraceElement[] stack) {
        Optional<StackTraceElement> innermost = Optional.empty();
        for (StackTraceElement frame : stack) {
            String type = frame.getClassName();
            if (type.startsWith(GuardedProtocol.class.getPackageName())) {
                return type.equals(GuardedProtocol.class.getName()) ? innermost : Optional.empty();
            }
            if (innermost.isEmpty() && !type.startsWith("java.") && !type.startsWith("jdk.")) {
                innermost = Optional.of(frame);
            }
        }
        return Optional.empty();
    }

    /** A protocol that can't release its resources must not keep its member from continuing or ending. */
    static void logCleanupFailure(Throwable e) {
        LOG.error("CONSORT-H120 a protocol failed to shut down, and may have leaked memory", e);
    }

    private void report(Throwable e) {
        onFailure.accept(e);
        if (e instanceof MalformedException) {
            // The host would take it for a bad frame, and continue.
            throw new IllegalStateException("a protocol may refuse input only in frame(): " + e.getMessage(), e);
        }
    }

    private <T> T call(Supplier<T> method) {
        try {
            return method.get();
        } catch (Exception | Error e) {
            report(e);
            throw e;
        }
    }

    private void run(Runnable method) {
        try {
            method.run();
        } catch (Exception | Error e) {
            report(e);
            throw e;
        }
    }

    @Override
    public void start(EpochStart start, long nowNanos) {
        run(() -> protocol.start(start, nowNanos));
    }

    @Override
    public boolean accepts() {
        try {
            return protocol.accepts();
        } catch (Exception | Error e) {
            report(e);
            throw e;
        }
    }

    @Override
    public void submit(Block block) {
        try {
            protocol.submit(block);
        } catch (Exception | Error e) {
            report(e);
            throw e;
        }
    }

    @Override
    public void frame(MemberId from, Slab slab, int offset, int length, long nowNanos) {
        try {
            protocol.frame(from, slab, offset, length, nowNanos);
        } catch (MalformedException e) {
            throw e;
        } catch (Exception | Error e) {
            report(e);
            throw e;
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
        run(() -> protocol.changeVoters(expected, wanted, nowNanos));
    }

    /** A model may vote while it applies an entry, which must not be interrupted. So an exception waits for the end of the burst. */
    @Override
    public boolean vote(long voteId, ByteBuffer answer) {
        try {
            return protocol.vote(voteId, answer);
        } catch (Exception | Error e) {
            voteFailure = e;
            return false;
        }
    }

    @Override
    public boolean readIndex(long token, long nowNanos) {
        return call(() -> protocol.readIndex(token, nowNanos));
    }

    @Override
    public boolean checkpoint() {
        return call(() -> protocol.checkpoint());
    }

    @Override
    public void stored(long token, long nowNanos) {
        run(() -> protocol.stored(token, nowNanos));
    }

    @Override
    public void diskFails(String why, long nowNanos) {
        run(() -> protocol.diskFails(why, nowNanos));
    }

    @Override
    public void recovered(Slab slab, int offset, int length) {
        run(() -> protocol.recovered(slab, offset, length));
    }

    @Override
    public void resume(EpochStart start, long nowNanos) {
        run(() -> protocol.resume(start, nowNanos));
    }

    @Override
    public void deliverCommitted() {
        run(() -> protocol.deliverCommitted());
    }

    @Override
    public Optional<RecoveredLog> recoveredLog() {
        return call(() -> protocol.recoveredLog());
    }

    @Override
    public void returned(Member is) {
        run(() -> protocol.returned(is));
    }

    @Override
    public void deadline(long nowNanos) {
        run(() -> protocol.deadline(nowNanos));
    }

    @Override
    public long nextDeadlineNanos() {
        try {
            return protocol.nextDeadlineNanos();
        } catch (Exception | Error e) {
            report(e);
            throw e;
        }
    }

    @Override
    public void burstEnd(long nowNanos) {
        try {
            if (voteFailure != null) {
                throw new IllegalStateException("the protocol failed to vote: " + voteFailure, voteFailure);
            }
            protocol.burstEnd(nowNanos);
        } catch (Exception | Error e) {
            report(e);
            throw e;
        }
    }

    @Override
    public List<Block> stop() {
        return call(() -> protocol.stop());
    }

    @Override
    public UndeliveredTail salvage() {
        return call(() -> protocol.salvage());
    }

    @Override
    public void close() {
        try {
            protocol.close();
        } catch (Exception | Error e) {
            logCleanupFailure(e);
        }
    }

    @Override
    public Optional<MemberId> leader(View view) {
        return call(() -> protocol.leader(view));
    }

    @Override
    public Map<String, String> statistics() {
        return call(() -> protocol.statistics());
    }
}
