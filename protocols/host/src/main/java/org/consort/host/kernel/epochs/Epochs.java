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
import org.consort.host.base.runtime.InvariantViolation;
import org.consort.host.base.wire.FrameKind;
import org.consort.host.kernel.modules.GuardedProtocol;
import org.consort.host.kernel.modules.HostContext;
import org.consort.host.kernel.modules.ProtocolGuard;
import org.consort.host.kernel.modules.ProtocolStandIn;
import org.consort.host.kernel.modules.ResolvedStack;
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
 * The sequence of protocol instances that order one log. Each starts where the one before it was stopped (Lamport,
 * Malkhi, Zhou 2008: stoppable state machines). The old instances keep answering frames, so that slower members can end
 * their epoch too. Group's thread.
 */
public final class Epochs {

    /** One instance and its epoch. */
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

    /** Closed at the end of the burst: no protocol is called while an entry is being applied. */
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

    /** The fixed voters after the last entry that was delivered. */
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

    /** Starts this member's first instance. */
    public void begin(ResolvedStack stack, EpochStart epochStart, long nowNanos) {
        dropPrepared();
        Epoch first = newEpoch(stack, epochStart.epoch(), epochStart.view());
        current = first;
        firstIndex = epochStart.view().index();
        start(first, epochStart, false, nowNanos);
    }

    /**
     * Starts the instance of a node that has a log, and is not a member yet.
     *
     * @param open passes the records to the instance, and returns its log
     */
    public void restart(
            ResolvedStack stack,
            EpochStart start,
            Member process,
            Function<DurableProtocol, ? extends RecordLog> open,
            long nowNanos) {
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

    /** The index of this member's first view. */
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
     * Creates the instance of the next epoch, idle: any failure then occurs before anything has changed.
     *
     * @return false if the instance is not {@linkplain EngineProtocol#prepare ready} yet; call again with the same
     *     stack
     * @throws IOException if it never will be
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

    /** The stack of the prepared instance, whose bundle may already be stopping. */
    public Optional<ResolvedStack> prepared() {
        return Optional.ofNullable(prepared).map(epoch -> epoch.stack);
    }

    /** Drops the prepared instance: the next epoch will not start with it. */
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
     * The entry that ends the current epoch was delivered: whatever its instance delivers from now on does not count.
     * Called from within a delivery; {@link #advance} follows when the instance has returned.
     */
    public void end() {
        current().ended = true;
    }

    /** True between {@link #end} and {@link #advance}. */
    public boolean isEnding() {
        Epoch now = current;
        return now != null && now.ended;
    }

    /**
     * Ends the current epoch and starts the next one after this index, with those blocks of this member that the old
     * epoch did not count. They keep their identity, so that a block that did count is removed as a duplicate.
     */
    public void advance(ResolvedStack stack, View view, long lastIndex, long nowNanos) {
        Epoch old = current();
        old.ended = true;
        List<Block> pending = new ArrayList<>(old.deliveredTooLate);
        pending.addAll(old.protocol().stop());
        old.deliveredTooLate.clear();
        retired.add(old);
        Epoch next = prepared != null ? prepared : newEpoch(stack, old.number + 1, view);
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
     * Creates the instance of the current epoch only now: it starts with the initial state that its stand-in received.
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

    /** Drops a stand-in that was prepared for the next epoch: the protocol is available again. */
    public void dropStandIn() {
        if (prepared != null && prepared.protocol() instanceof ProtocolStandIn.Instance) {
            dropPrepared();
        }
    }

    /** Whether there is a protocol instance of this version, for any epoch. */
    public boolean uses(ProtocolFactory factory) {
        return isRunning(factory)
                || !dropped.isEmpty()
                || prepared != null && prepared.stack.factory() == factory
                || retired.stream().anyMatch(epoch -> epoch.stack.factory() == factory);
    }

    /** Whether a protocol instance of this version orders the current epoch. */
    public boolean isRunning(ProtocolFactory factory) {
        return current != null && current.stack.factory() == factory;
    }

    /** The current instance, if the member is in a view. */
    public Optional<Protocol> protocol() {
        return Optional.ofNullable(current).map(Epoch::protocol);
    }

    /** The current instance; null if there is none. For the hot path. */
    @Nullable
    public Protocol protocolOrNull() {
        Epoch now = current;
        return now == null ? null : now.protocol;
    }

    /** The current epoch; 0 if there is none. */
    public long number() {
        Epoch now = current;
        return now == null ? 0 : now.number;
    }

    /**
     * The instance that a frame is for. Null if its epoch has not started here or is closed, or if the frame came over
     * another network path than the epoch's: frames are in order on one path only. For the hot path.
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

    /** True unless the epoch with this low half has yet to start here. */
    public boolean hasBegun(int epoch) {
        Epoch now = current;
        return now != null && epoch - (int) now.number <= 0;
    }

    /** Ends the burst in all instances. */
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

    /** Calls the deadlines that are due. */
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

    /** When {@link #onDeadline} is to be called. */
    public long nextDeadlineNanos() {
        Epoch now = current;
        long next = now == null ? Long.MAX_VALUE : now.protocol().nextDeadlineNanos();
        for (Epoch old : retired) {
            next = Math.min(next, old.protocol().nextDeadlineNanos());
        }
        return next;
    }

    /**
     * The link to a member came up or broke on a network path. Notifies all instances that use this path: members that
     * have yet to end an old epoch need the old ones too.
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
     * Like {@link #link}, for a path that no longer connects the members of the current view: for instances of past
     * epochs, if there are any.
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

    /** A member is suspected, or no longer. */
    public void suspect(MemberId peer, boolean suspected, long nowNanos) {
        each(protocol -> protocol.suspect(peer, suspected, nowNanos));
    }

    private void each(Consumer<Protocol> what) {
        retired.forEach(old -> what.accept(old.protocol()));
        what.accept(current().protocol());
    }

    /** A member is proven dead. */
    public void crashed(MemberId peer, long nowNanos) {
        each(protocol -> protocol.crashed(peer, nowNanos));
    }

    /** A dead member did not take part in any decision without this member. */
    public void diedInContact(MemberId peer, long nowNanos) {
        each(protocol -> protocol.diedInContact(peer, nowNanos));
    }

    /** A dead member never entered the view that lists it. */
    public void neverEntered(MemberId peer, long nowNanos) {
        each(protocol -> protocol.neverEntered(peer, nowNanos));
    }

    /** How many instances of past epochs run, for members that have not ended theirs. */
    public int retired() {
        return retired.size();
    }

    /** Closes the instances of past epochs: every member of the view has entered the current one. */
    public void closeRetired() {
        retired.forEach(epoch -> epoch.protocol().close());
        retired.clear();
    }

    /** Closes all instances. */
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
