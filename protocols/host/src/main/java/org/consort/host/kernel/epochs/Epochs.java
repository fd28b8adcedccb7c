package org.consort.host.kernel.epochs;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Function;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.host.base.network.FrameOrigin;
import org.consort.host.base.network.NetworkPath;
import org.consort.host.base.wire.FrameKind;
import org.consort.host.kernel.modules.GuardedProtocol;
import org.consort.host.kernel.modules.HostContext;
import org.consort.host.kernel.modules.ProtocolGuard;
import org.consort.host.kernel.modules.ProtocolStandIn;
import org.consort.host.kernel.modules.ResolvedStack;
import org.consort.internal.InvariantViolation;
import org.consort.spi.Frame;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.DurableProtocol;
import org.consort.spi.protocol.EngineProtocol;
import org.consort.spi.protocol.EpochStart;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.protocol.Tally;
import org.consort.spi.protocol.VoterSet;
import org.consort.spi.transport.Channel;
import org.jspecify.annotations.Nullable;

/**
 * Runs the sequence of protocol instances that order one log, one instance per epoch. Each instance starts at the index
 * where the previous one was stopped (Lamport, Malkhi, Zhou 2008: stoppable state machines). The instances of past
 * epochs keep answering frames, so that slower members can end these epochs too. Runs on the group's thread.
 */
public final class Epochs {

    /** One epoch with its protocol instance. It is also the context through which that instance calls the host. */
    private final class Epoch implements HostContext {
        final long number;
        final List<Block> deliveredTooLate = new ArrayList<>();
        final ResolvedStack stack;
        int ownOrdinal;
        boolean ended;

        @Nullable
        Protocol protocol;

        @Nullable
        RecordLog epochLog;

        Epoch(long number, int ownOrdinal, ResolvedStack stack) {
            this.number = number;
            this.stack = stack;
            this.ownOrdinal = ownOrdinal;
        }

        void create() {
            protocol = guard.create(stack.factory(), stack.settings(), self, this);
        }

        DurableProtocol durable() {
            return (DurableProtocol) protocol();
        }

        RecordLog log() {
            if (epochLog == null) {
                throw new IllegalStateException("the protocol declared that it stores no records");
            }
            return epochLog;
        }

        Protocol protocol() {
            return Objects.requireNonNull(
                    protocol, "the factory used the ProtocolContext before it had returned the protocol");
        }

        @Override
        public Channel.Offer send(MemberId to, Frame filled) {
            InvariantViolation.check(
                    filled == frame
                            && filled.length() >= FrameKind.HEADER
                            && filled.fields().getInt(1) == (int) number,
                    "a frame of epoch %d that did not come from ProtocolContext.newFrame(), %d bytes: do not"
                            + " clear it",
                    number,
                    filled.length());
            return listener.send(to, stack.path(), filled);
        }

        @Override
        public Frame newFrame() {
            return frame.clear().putByte(FrameKind.PROTOCOL).putInt((int) number);
        }

        @Override
        public void deliver(Block block, long firstIndex) {
            if (!ended) {
                listener.deliver(block, firstIndex, number);
            } else if (block.origin() == ownOrdinal) {
                block.slab().retain();
                deliveredTooLate.add(block);
            }
        }

        @Override
        public boolean isOver() {
            return ended;
        }

        @Override
        public void install(View view) {
            if (!ended) {
                ownOrdinal = ordinalIn(view);
                listener.installed(view);
            }
        }

        @Override
        public void voters(VoterSet reported) {
            if (!ended) {
                setVoters(reported);
            }
        }

        @Override
        public void termBegins(long term) {
            if (!ended) {
                listener.termBegins(term);
            }
        }

        @Override
        public void needsSnapshot(MemberId from) {
            if (!ended) {
                listener.needsSnapshot(from);
            }
        }

        @Override
        public void overwritten(Block block, long firstIndex) {
            listener.overwritten(block, firstIndex);
        }

        @Override
        public void excluded(String why) {
            if (!ended) {
                listener.excluded(why);
            }
        }

        @Override
        public void stalled(String why) {
            if (!ended) {
                listener.stalled(why);
            }
        }

        @Override
        public void collected(Tally tally) {
            listener.collected(tally);
        }

        @Override
        public void readable(long token, long index) {
            if (!ended) {
                listener.readable(token);
            }
        }

        @Override
        public long logBudgetBytes() {
            return listener.logBudgetBytes();
        }

        @Override
        public long responseTimeoutNanos(MemberId peer) {
            return listener.responseTimeoutNanos(peer);
        }

        @Override
        public void complain(MemberId peer, String why) {
            if (!ended) {
                listener.complain(peer, why);
            }
        }

        @Override
        public boolean recordExclusion(Collection<MemberId> members) {
            return ended || listener.recordExclusion(members);
        }

        @Override
        public void includes(MemberId member) {
            if (!ended) {
                listener.includes(member);
            }
        }

        @Override
        public void bypassed(List<MemberId> members) {
            if (!ended) {
                listener.bypassed(members);
            }
        }

        @Override
        public void store(Frame record) {
            log().store(record);
        }

        @Override
        public long sync() {
            return log().sync();
        }

        @Override
        public void wakeUp() {
            listener.wakeUp();
        }

        @Override
        public Path createTempDirectory() throws IOException {
            return listener.createTempDirectory();
        }
    }

    private static final int PREPARE_SECONDS = 20;

    private final MemberId self;
    private final EpochListener listener;
    private final ProtocolGuard guard;
    private final Frame frame = new Frame();
    private final List<Epoch> retired = new ArrayList<>();

    /**
     * Prepared instances that are no longer needed. They are closed at the end of the burst, because no protocol may be
     * called while an entry is being applied.
     */
    private final Queue<Protocol> dropped = new ArrayDeque<>();

    private @Nullable Epoch current;
    private @Nullable Epoch prepared;
    private long prepareDeadlineNanos;
    private long firstIndex;
    private VoterSet voters = VoterSet.NONE;
    private List<Member> replicas = List.of();

    public Epochs(MemberId self, EpochListener listener, ProtocolGuard guard) {
        this.self = self;
        this.listener = listener;
        this.guard = guard;
    }

    /** Returns the fixed voters as of the last entry that was delivered. */
    public VoterSet voters() {
        return voters;
    }

    public void setVoters(VoterSet now) {
        VoterSet before = voters;
        voters = now;
        if (!now.equals(before)) {
            listener.votersChanged(before, now);
        }
    }

    /** Starts the first protocol instance that this member runs. */
    public void begin(ResolvedStack stack, EpochStart epochStart, long nowNanos) {
        InvariantViolation.check(current == null, "epoch %d begins while epoch %d runs", epochStart.epoch(), number());
        dropPrepared();
        Epoch first = newEpoch(stack, epochStart.epoch(), epochStart.view());
        current = first;
        firstIndex = epochStart.view().index();
        start(first, epochStart, false, nowNanos);
    }

    /**
     * Resumes the protocol instance of a node that has a log, and is not a member yet.
     *
     * @param open passes the log's records to the instance, and returns the log that the instance writes to
     */
    public void restart(
            ResolvedStack stack,
            EpochStart start,
            Member process,
            Function<DurableProtocol, ? extends RecordLog> open,
            long nowNanos) {
        InvariantViolation.check(current == null, "epoch %d is resumed while epoch %d runs", start.epoch(), number());
        Epoch made = newEpoch(stack, start.epoch(), start.view());
        made.create();
        made.epochLog = open.apply(made.durable());
        current = made;
        made.durable().resume(start, process, nowNanos);
        made.log().started();
        reportReplicas(made, nowNanos);
    }

    /** See {@link org.consort.spi.protocol.DurableProtocol#replicas}. */
    public void replicas(List<Member> present, long nowNanos) {
        if (!present.equals(replicas)) {
            replicas = present;
            retired.forEach(old -> reportReplicas(old, nowNanos));
            reportReplicas(current, nowNanos);
        }
    }

    private void reportReplicas(@Nullable Epoch to, long nowNanos) {
        if (current != null && to != null && to.epochLog != null) {
            to.durable().replicas(replicas, nowNanos);
        }
    }

    /** Returns the log index of the first view that this member was in. */
    public long firstIndex() {
        return firstIndex;
    }

    private void start(Epoch epoch, EpochStart epochStart, boolean continues, long nowNanos) {
        if (epoch.protocol == null) {
            epoch.create();
        }
        epoch.epochLog =
                listener.openLog(epoch.stack, epoch.protocol(), continues).orElse(null);
        if (epoch.stack.isInMemory()) {
            setVoters(VoterSet.NONE);
        }
        epoch.protocol().start(epochStart, nowNanos);
        if (epoch.epochLog != null) {
            epoch.epochLog.started();
        }
        reportReplicas(epoch, nowNanos);
    }

    private Epoch newEpoch(ResolvedStack stack, long number, View view) {
        return new Epoch(number, ordinalIn(view), stack);
    }

    /**
     * Creates the instance of the next epoch without starting it, so that any failure occurs before anything has
     * changed.
     *
     * @return false if the instance is not {@linkplain EngineProtocol#prepare ready} yet; call again with the same
     *     stack
     * @throws IOException if the instance will never be ready
     */
    public boolean prepare(ResolvedStack stack, View view, long nowNanos) throws IOException {
        Epoch next = prepared;
        if (next == null || !next.stack.equals(stack)) {
            dropPrepared();
            next = newEpoch(stack, number() + 1, view);
            next.protocol = guard.prepare(stack.factory(), stack.settings(), self, next);
            prepared = next;
            prepareDeadlineNanos = nowNanos + TimeUnit.SECONDS.toNanos(PREPARE_SECONDS);
        }
        boolean isReady = stack.factory().isDeterministic()
                || !(next.protocol() instanceof EngineProtocol engine)
                || engine.prepare();
        if (!isReady && nowNanos >= prepareDeadlineNanos) {
            throw new IOException("it was not ready within " + PREPARE_SECONDS + " s");
        }
        return isReady;
    }

    /** Returns the stack of the prepared instance, if there is one. Its bundle may already be stopping. */
    public Optional<ResolvedStack> prepared() {
        return Optional.ofNullable(prepared).map(epoch -> epoch.stack);
    }

    /** Drops the prepared instance, so that the next epoch will not start with it. */
    public void dropPrepared() {
        Epoch idle = prepared;
        prepared = null;
        if (idle != null) {
            dropped.add(idle.protocol());
        }
    }

    private void closeDropped() {
        while (!dropped.isEmpty()) {
            dropped.remove().close();
        }
    }

    /**
     * Ends the current epoch, so that whatever its instance delivers from now on is ignored. Called from within the
     * delivery of the epoch's last entry; {@link #advance} follows when the call into the instance has returned.
     */
    public void end() {
        current().ended = true;
    }

    /** Returns true while the current epoch is ending, that is, after {@link #end} and before {@link #advance}. */
    public boolean isEnding() {
        Epoch now = current;
        return now != null && now.ended;
    }

    /**
     * Stops the current epoch's instance, and starts the next epoch after the given index. This member's blocks that
     * the old epoch has not delivered in time are passed to the new instance. They keep their sequence numbers, so that
     * a block which was delivered after all is removed as a duplicate.
     */
    public void advance(ResolvedStack stack, View view, long lastIndex, long nowNanos) {
        Epoch old = current();
        old.ended = true;
        List<Block> pending = new ArrayList<>(old.deliveredTooLate);
        pending.addAll(old.protocol().stop());
        old.deliveredTooLate.clear();
        retired.add(old);
        Epoch next = prepared != null ? prepared : newEpoch(stack, old.number + 1, view);
        InvariantViolation.check(next.number == old.number + 1, "epoch %d follows epoch %d", next.number, old.number);
        prepared = null;
        current = next;
        start(
                next,
                new EpochStart(next.number, view, lastIndex + 1, pending, false, voters),
                old.epochLog != null,
                nowNanos);
        pending.forEach(block -> block.slab().release());
    }

    /**
     * Replaces the stand-in of the current epoch with a real protocol instance, which starts with the initial state
     * that the stand-in had received.
     */
    public void resume(ResolvedStack stack, View view, long nowNanos) {
        Epoch standing = current();
        Epoch made = newEpoch(stack, standing.number, view);
        made.create();
        EpochStart epochStart = ((ProtocolStandIn.Instance) standing.protocol()).handOver();
        current = made;
        start(made, epochStart, retired.stream().anyMatch(old -> old.epochLog != null), nowNanos);
        epochStart.pending().forEach(block -> block.slab().release());
    }

    /** Drops a stand-in that was prepared for the next epoch, because the real protocol is available again. */
    public void dropStandIn() {
        if (prepared != null && prepared.protocol() instanceof ProtocolStandIn.Instance) {
            dropPrepared();
        }
    }

    /** Returns true if an instance of the given protocol version may still exist, for any epoch. */
    public boolean uses(ProtocolFactory factory) {
        return isRunning(factory)
                || !dropped.isEmpty()
                || prepared != null && prepared.stack.factory() == factory
                || retired.stream().anyMatch(epoch -> epoch.stack.factory() == factory);
    }

    /** Returns true if an instance of the given protocol version orders the current epoch. */
    public boolean isRunning(ProtocolFactory factory) {
        return current != null && current.stack.factory() == factory;
    }

    /** Returns the instance of the current epoch, or empty if no epoch has started. */
    public Optional<Protocol> protocol() {
        return Optional.ofNullable(current).map(Epoch::protocol);
    }

    /**
     * Returns the instance of the current epoch, or null if there is none. It does not allocate, for use on the hot
     * path.
     */
    @Nullable
    public Protocol protocolOrNull() {
        Epoch now = current;
        return now == null ? null : now.protocol;
    }

    /** Returns the number of the current epoch, or 0 if there is none. */
    public long number() {
        Epoch now = current;
        return now == null ? 0 : now.number;
    }

    /**
     * Returns the instance that a frame is for. Returns null if the frame's epoch has not started here or is closed, or
     * if the frame arrived over a different network path than the epoch's, because frames are ordered only within one
     * path. Called on the hot path.
     */
    @Nullable
    public Protocol protocolFor(FrameOrigin frame) {
        Epoch now = current;
        if (now == null) {
            return null;
        }
        if (frame.epoch() == (int) now.number) {
            return frame.path() == now.stack.path() ? now.protocol() : null;
        }
        for (Epoch old : retired) {
            if (frame.epoch() == (int) old.number && frame.path() == old.stack.path()) {
                return old.protocol();
            }
        }
        return null;
    }

    /** Returns true if the epoch whose number has the given low 32 bits has already started at this member. */
    public boolean hasBegun(int epoch) {
        Epoch now = current;
        return now != null && epoch - (int) now.number <= 0;
    }

    /** Flushes the current and the retired protocol instances. Called at the end of a burst of events. */
    public void flush(long nowNanos) {
        closeDropped();
        for (Epoch old : retired) {
            old.protocol().flush(nowNanos);
        }
        Epoch now = current;
        if (now != null) {
            now.protocol().flush(nowNanos);
        }
    }

    /** Calls {@code onDeadline} on each protocol instance whose deadline has passed. */
    public void onDeadline(long nowNanos) {
        for (Epoch old : retired) {
            if (old.protocol().nextDeadlineNanos() <= nowNanos) {
                old.protocol().onDeadline(nowNanos);
            }
        }
        Epoch now = current;
        if (now != null && now.protocol().nextDeadlineNanos() <= nowNanos) {
            now.protocol().onDeadline(nowNanos);
        }
    }

    /** Returns the earliest deadline of all instances, at which {@link #onDeadline} has to be called. */
    public long nextDeadlineNanos() {
        Epoch now = current;
        long next = now == null ? Long.MAX_VALUE : now.protocol().nextDeadlineNanos();
        for (Epoch old : retired) {
            next = Math.min(next, old.protocol().nextDeadlineNanos());
        }
        return next;
    }

    /**
     * Notifies all instances that use the given network path that the link to a member has come up or broken. That
     * includes the instances of past epochs, because members that have not ended those epochs still need them.
     */
    public void link(MemberId peer, NetworkPath path, boolean up, long nowNanos) {
        for (Epoch old : retired) {
            if (old.stack.path() == path) {
                link(old.protocol(), peer, up, nowNanos);
            }
        }
        if (current().stack.path() == path) {
            link(current().protocol(), peer, up, nowNanos);
        }
    }

    /**
     * Like {@link #link}, for a path that no longer connects the members of the current view. It matters only to the
     * instances of past epochs, if there are any.
     */
    public void otherLink(MemberId peer, NetworkPath path, boolean up, long nowNanos) {
        if (!retired.isEmpty()) {
            link(peer, path, up, nowNanos);
        }
    }

    private static void link(Protocol protocol, MemberId peer, boolean up, long nowNanos) {
        if (up) {
            protocol.linkUp(peer, nowNanos);
        } else {
            protocol.linkDown(peer, nowNanos);
        }
    }

    /** Notifies all instances that a member is suspected, or is no longer suspected. */
    public void suspect(MemberId peer, boolean suspected, long nowNanos) {
        each(protocol -> protocol.suspect(peer, suspected, nowNanos));
    }

    private void each(Consumer<Protocol> what) {
        retired.forEach(old -> what.accept(old.protocol()));
        what.accept(current().protocol());
    }

    /** Notifies all protocol instances that a member is proven dead. */
    public void crashed(MemberId peer, long nowNanos) {
        each(protocol -> protocol.crashed(peer, nowNanos));
    }

    /** Notifies all instances that a dead member did not take part in any decision without this member. */
    public void diedInContact(MemberId peer, long nowNanos) {
        each(protocol -> protocol.diedInContact(peer, nowNanos));
    }

    /** Notifies all instances that a dead member never entered the view that lists it. */
    public void neverEntered(MemberId peer, long nowNanos) {
        each(protocol -> protocol.neverEntered(peer, nowNanos));
    }

    /** Returns how many instances of past epochs are still running, for members that have not ended those epochs. */
    public int retired() {
        return retired.size();
    }

    /** Closes the instances of past epochs. Called when every member of the view has entered the current epoch. */
    public void closeRetired() {
        retired.forEach(epoch -> epoch.protocol().close());
        retired.clear();
    }

    /** Closes all protocol instances. */
    public void close() {
        closeRetired();
        dropPrepared();
        closeDropped();
        Epoch now = current;
        current = null;
        if (now != null && now.protocol != null) {
            try {
                now.protocol().stop().forEach(block -> block.slab().release());
            } catch (Exception | Error e) {
                GuardedProtocol.logCleanupFailure(e);
            }
            now.protocol().close();
        }
    }

    private Epoch current() {
        return Objects.requireNonNull(current, "no epoch has started");
    }

    private int ordinalIn(View view) {
        int rank = view.rankOf(self);
        return rank < 0 ? -1 : view.members().get(rank).ordinal();
    }
}
