package org.consort.host;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consort.Delivery;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.host.base.metrics.FlightRecorder;
import org.consort.host.base.network.FrameOrigin;
import org.consort.host.base.network.NetworkPath;
import org.consort.host.base.runtime.Environment;
import org.consort.host.base.wire.FrameKind;
import org.consort.host.kernel.epochs.EpochListener;
import org.consort.host.kernel.epochs.Epochs;
import org.consort.host.kernel.modules.GroupModules;
import org.consort.host.kernel.modules.InstalledProtocol;
import org.consort.host.kernel.modules.ProtocolGuard;
import org.consort.host.kernel.modules.ResolvedStack;
import org.consort.host.member.PeerLoss;
import org.consort.spi.Frame;
import org.consort.spi.Settings;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.EpochStart;
import org.consort.spi.protocol.Protocol;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.protocol.Tally;
import org.consort.spi.transport.Channel;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs three instances of a protocol, in memory, through the events that must be fast in a real group: an epoch ends,
 * the next begins, the oldest member dies. A JVM runs code ten to a hundred times slower the first time, so the first
 * time happens here. It has no visible effects. Confined to one thread.
 */
final class JvmWarmup {

    private static final Logger LOG = LoggerFactory.getLogger(JvmWarmup.class);

    /** Whether a protocol was warmed up in this JVM. Its code is the same for all groups. */
    private static final ClassValue<AtomicBoolean> STARTED = new ClassValue<>() {
        @Override
        protected AtomicBoolean computeValue(Class<?> factory) {
            return new AtomicBoolean();
        }
    };

    private static final int MEMBERS = 3;
    private static final int STEPS_LIMIT = 400;
    private static final long STEP_NANOS = 1_000_000;
    private static final long LINE = 1;
    private static final int BLOCK_BYTES = 64;

    /** A complete frame in flight. */
    private record Sent(int from, int to, Slab frame) {}

    private final ResolvedStack stack;
    private final WarmupMember[] warmupMembers = new WarmupMember[MEMBERS];
    private final Deque<Sent> inFlight = new ArrayDeque<>();
    private final View view;
    private long now = STEP_NANOS;
    private int dead = -1;

    /** Uses the default settings: a warm-up touches nothing that settings could name. */
    JvmWarmup(ProtocolFactory factory) {
        stack = new ResolvedStack(
                factory, new Settings("warm-up of " + factory.type(), Map.of()), NetworkPath.nowhere());
        List<Member> members = new ArrayList<>();
        for (int i = 0; i < MEMBERS; i++) {
            members.add(new Member(i, new MemberId("r" + i, 1), Map.of(), Map.of()));
        }
        view = new View(LINE, 1, 1, View.Policy.MAJORITY, List.of(), MEMBERS, members);
        for (int i = 0; i < MEMBERS; i++) {
            warmupMembers[i] = new WarmupMember(i);
        }
    }

    /**
     * Warms up a protocol on another thread, once in each JVM. More runs would keep the JIT compiler from the code that
     * the application needs.
     */
    static void start(ProtocolFactory factory, Environment environment) {
        if (!STARTED.get(InstalledProtocol.unwrap(factory).getClass()).getAndSet(true)) {
            environment.runWhenIdle(0, () -> tryRun(factory));
        }
    }

    /**
     * Warms up the other installed protocols, to which a group may change, when the application has had a second to
     * start.
     */
    static void startAll(GroupModules modules, Environment environment) {
        environment.runWhenIdle(
                1_000,
                () -> modules.protocolTypes().stream()
                        .filter(type -> !modules.isAway(type))
                        .flatMap(type -> modules.protocol(type).stream())
                        .forEach(factory -> start(factory, environment)));
    }

    /** A failure only costs time later. A bundle that is updated meanwhile causes a {@link LinkageError}. */
    static void tryRun(ProtocolFactory factory) {
        try {
            if (factory.isDeterministic()) {
                new JvmWarmup(factory).run();
            }
            PeerLoss.load();
            FlightRecorder.load();
        } catch (RuntimeException | LinkageError e) {
            LOG.debug("protocol={} can't be warmed up", factory.type(), e);
        }
    }

    /** Runs the scenario once. */
    void run() {
        try {
            for (WarmupMember member : warmupMembers) {
                member.epochs.begin(stack, new EpochStart(1, view, view.index() + 1, List.of()), now);
            }
            link();
            submit();
            runUntil(1);
            for (WarmupMember member : warmupMembers) {
                member.change();
            }
            link();
            submit();
            runUntil(2);
            kill(0);
            submit();
            runUntil(3);
        } finally {
            for (WarmupMember member : warmupMembers) {
                member.epochs.close();
            }
        }
    }

    private void link() {
        each((member, other) -> member.epochs.link(other.id, stack.path(), true, now));
    }

    private void submit() {
        for (WarmupMember member : warmupMembers) {
            Protocol protocol = member.epochs.protocolOrNull();
            if (member.index != dead && protocol != null && protocol.canSubmit()) {
                Slab slab = Slab.of(ByteBuffer.allocate(BLOCK_BYTES));
                protocol.submit(new Block(member.index, Delivery.ATOMIC, 1, slab, 0, BLOCK_BYTES));
                slab.release();
            }
        }
    }

    private void kill(int index) {
        dead = index;
        each((member, other) -> {
            if (other.index == dead) {
                member.epochs.link(other.id, stack.path(), false, now);
                member.epochs.crashed(other.id, now);
            }
        });
    }

    /** Runs until every live member has delivered something in this phase, or the limit of steps is reached. */
    private void runUntil(int phase) {
        for (int step = 0; step < STEPS_LIMIT && !isOver(phase); step++) {
            now += STEP_NANOS;
            for (WarmupMember member : warmupMembers) {
                if (member.index != dead) {
                    member.epochs.onDeadline(now);
                    member.epochs.flush(now);
                }
            }
            for (int i = inFlight.size(); i > 0; i--) {
                receive(inFlight.removeFirst());
            }
        }
        for (WarmupMember member : warmupMembers) {
            member.delivered = 0;
        }
    }

    private boolean isOver(int phase) {
        boolean over = true;
        for (WarmupMember member : warmupMembers) {
            int wanted = MEMBERS - (phase == MEMBERS ? 1 : 0);
            over &= member.index == dead || member.delivered >= wanted;
        }
        return over;
    }

    private void receive(Sent sent) {
        Slab frame = sent.frame();
        MemberId from = warmupMembers[sent.from()].id;
        Protocol to = warmupMembers[sent.to()].epochs.protocolFor(
                new FrameOrigin(from, frame.bytes().getInt(1), stack.path()));
        if (to != null && sent.to() != dead) {
            int length = frame.bytes().capacity() - FrameKind.HEADER;
            to.onFrame(from, frame, FrameKind.HEADER, length, now);
        }
        frame.release();
    }

    private void each(PairAction what) {
        for (WarmupMember member : warmupMembers) {
            for (WarmupMember other : warmupMembers) {
                if (member != other && member.index != dead) {
                    what.accept(member, other);
                }
            }
        }
    }

    private interface PairAction {
        void accept(WarmupMember member, WarmupMember other);
    }

    /** One member. */
    private final class WarmupMember implements EpochListener {
        final int index;
        final MemberId id;
        final Epochs epochs;
        long lastIndex = 1;
        int delivered;

        WarmupMember(int index) {
            this.index = index;
            this.id = view.members().get(index).id();
            this.epochs = new Epochs(id, this, new ProtocolGuard((factory, cause) -> {}));
        }

        /** All members end their epoch at the same index: nothing is in flight. */
        void change() {
            try {
                epochs.prepare(stack, view, now);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            epochs.end();
            epochs.advance(stack, view, lastIndex, now);
        }

        @Override
        public Channel.Offer send(MemberId to, NetworkPath path, Frame frame) {
            ByteBuffer copy = ByteBuffer.allocate(frame.length()).order(ByteOrder.LITTLE_ENDIAN);
            frame.writeTo(copy);
            inFlight.add(new Sent(index, view.rankOf(to), Slab.of(copy)));
            return Channel.Offer.ACCEPTED;
        }

        @Override
        public void deliver(Block block, long firstIndex, long epoch) {
            delivered++;
            lastIndex += block.entries();
        }

        @Override
        public void installed(View next) {
            lastIndex = next.index();
        }

        @Override
        public void excluded(String why) {}

        @Override
        public void stalled(String why) {}

        @Override
        public void collected(Tally tally) {}

        @Override
        public boolean recordExclusion(Collection<MemberId> members) {
            return true;
        }

        @Override
        public void readable(long token) {}

        @Override
        public void complain(MemberId peer, String why) {}

        @Override
        public long logBudgetBytes() {
            return Long.MAX_VALUE;
        }

        @Override
        public long responseTimeoutNanos(MemberId peer) {
            return 150_000_000L;
        }
    }
}
