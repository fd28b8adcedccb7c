package org.consort.ratis;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.UUID;
import java.util.concurrent.ConcurrentHashMap;
import org.consort.Delivery;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Statistics;
import org.consort.View;
import org.consort.spi.ByteReader;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.EngineProtocol;
import org.consort.spi.protocol.EpochStart;
import org.consort.spi.protocol.GatedContext;
import org.consort.spi.protocol.ProtocolContext;
import org.consort.spi.protocol.UndeliveredTail;
import org.consort.spi.transport.Channel;
import org.jspecify.annotations.Nullable;

/**
 * The Ratis adapter of one member for one epoch.
 *
 * <p>A submitted block becomes one of the {@link PendingCommands}, and is sent to the leader's {@link RatisServer}.
 * Ratis replicates the command through {@link FrameRpc}, and commits it into each member's {@link CommitQueue}.
 * {@link #flush} takes the command from that queue, and delivers its block unless the {@link OrderingState} identifies
 * it as a duplicate.
 */
// The host calls start(), which initializes the fields, before any method that uses them.
@SuppressWarnings("NullAway.Init")
final class RatisProtocol implements EngineProtocol {

    private final RatisSettings settings;
    private final MemberId self;
    private final GatedContext context;
    private final Workers workers;
    private final Set<MemberId> suspects = new TreeSet<>();
    private final Set<MemberId> dead = new HashSet<>();

    /**
     * The members whose commands Ratis has refused, and which have not been notified yet. Any thread may add to this
     * set.
     */
    private final Set<MemberId> rejected = ConcurrentHashMap.newKeySet();

    /** The snapshots that are held back because some member has not passed them yet, by log offset. */
    private final NavigableMap<Long, LogEntry> snapshots = new TreeMap<>();

    /** The members that new blocks must wait for, each with the time at which the wait began. */
    private final Map<MemberId, Long> awaited = new HashMap<>();

    private @Nullable Preparation preparation;
    private Outbox outbox;
    private FrameRpc rpc;
    private RatisServer server;
    private DeliveryCursor cursor;
    private PendingCommands pending;
    private Reconfiguration reconfiguration;
    private RaftStatus status = RaftStatus.STARTING;
    private int ordinal;
    private long snapshotOffset;
    private long leaderSeenNanos;
    private long pollNanos;
    private boolean isLeaving;

    RatisProtocol(RatisSettings settings, MemberId self, ProtocolContext context, Workers workers) {
        this.settings = settings;
        this.self = self;
        this.context = new GatedContext(context);
        this.workers = workers;
    }

    @Override
    public boolean prepare() throws IOException {
        if (preparation == null) {
            preparation = new Preparation(settings, self, context, workers);
        }
        return preparation.isDone();
    }

    @Override
    public void start(EpochStart start, long nowNanos) {
        View view = start.view();
        ordinal = view.members().get(view.rankOf(self)).ordinal();
        leaderSeenNanos = nowNanos;
        pollNanos = nowNanos;
        outbox = new Outbox(context, view.timeline());
        rpc = new FrameRpc(outbox, settings);
        cursor = new DeliveryCursor(view, start.nextIndex(), ordinal);
        pending = new PendingCommands(ordinal, settings.requestTimeoutNanos());
        server = new RatisServer(
                settings, self, new UUID(view.timeline(), start.epoch()), context, workers.create(self));
        reconfiguration = new Reconfiguration(self, server, cursor, pending);
        if (start.joins()) {
            server.start(List.of(), rpc);
        } else {
            server.start(view.members().stream().map(Member::id).toList(), rpc);
            pending.add(new Command.Start(
                    view.number(),
                    view.nextOrdinal(),
                    view.members().stream().map(Member::ordinal).toList()));
        }
        start.pending().forEach(block -> pending.add(new Command.Deliver(block)));
    }

    // ---- input

    @Override
    public boolean canSubmit() {
        return !hasEnded() && pending.hasRoom() && awaited.isEmpty();
    }

    @Override
    public void submit(Block block) {
        pending.add(new Command.Deliver(block));
        if (block.level() == Delivery.BEST_EFFORT) {
            context.deliver(block, cursor.nextIndex() - 1);
        }
    }

    @Override
    public void admit(Member joiner, long nowNanos) {
        if (cursor.view().member(joiner.name()).isEmpty() && !pending.contains(Command.Join.class)) {
            pending.add(new Command.Join(cursor.view().number(), joiner));
        }
    }

    @Override
    public void leave(long nowNanos) {
        if (!isLeaving) {
            isLeaving = true;
            pending.add(new Command.Leave());
        }
    }

    @Override
    public void onFrame(MemberId from, Slab slab, int offset, int length, long nowNanos) {
        ByteReader in = new ByteReader(slab, offset, length);
        FrameKind kind = in.getEnum(FrameKind.values());
        long timeline = in.getLong();
        long number = in.getCounter();
        ByteBuffer bytes = in.getBytesView(ProtocolContext.FRAME_LIMIT_BYTES);
        in.atEnd();
        if (timeline != cursor.view().timeline() || context.isOut()) {
            return;
        }
        switch (kind) {
            case SUBMIT -> onSubmit(from, ByteReader.of(bytes).getRest(Command.LIMIT_BYTES));
            case REJECTED -> pending.rejected(nowNanos);
            case REMOVED -> onRemoved(from, number);
            case REPLY -> rpc.replied(from, number, bytes);
            default ->
                server.serve(
                        FrameRpc.parseRequest(kind, bytes),
                        length,
                        reply -> outbox.post(new Outbox.Envelope(from, FrameKind.REPLY, number, reply)));
        }
    }

    private void onSubmit(MemberId from, byte[] command) {
        int origin = Command.decode(command).origin();
        int rank = cursor.view().rankOf(from);
        if (rank >= 0 && cursor.view().members().get(rank).ordinal() == origin && !hasEnded()) {
            server.submit(command, () -> {
                rejected.add(from);
                context.wakeUp();
            });
        }
    }

    private void onRemoved(MemberId from, long view) {
        if (view > cursor.view().number() && cursor.view().contains(from)) {
            context.excluded("view " + view + " does not contain this member");
        }
    }

    @Override
    public void linkUp(MemberId peer, long nowNanos) {
        if (status.isLeader(peer)) {
            pending.rewind();
        }
    }

    @Override
    public void linkDown(MemberId peer, long nowNanos) {
        rpc.linkDown(peer);
    }

    @Override
    public void suspect(MemberId peer, boolean suspected, long nowNanos) {
        if (suspected) {
            suspects.add(peer);
        } else if (!dead.contains(peer)) {
            suspects.remove(peer);
        }
    }

    @Override
    public void crashed(MemberId peer, long nowNanos) {
        dead.add(peer);
        suspects.add(peer);
    }

    /**
     * Polls Ratis periodically, because Ratis does not report that it has lost its leader or has shut down. The flush
     * that follows this call detects both.
     */
    @Override
    public void onDeadline(long nowNanos) {
        pollNanos = nowNanos + settings.electionNanos();
        pending.deadline(nowNanos);
    }

    @Override
    public long nextDeadlineNanos() {
        return Math.min(pollNanos, pending.nextDeadlineNanos());
    }

    // ---- output

    @Override
    public void flush(long nowNanos) {
        if (context.isOut()) {
            return;
        }
        boolean accepted = canSubmit();
        updateStatus();
        List<LogEntry> entries = server.commits().drain();
        entries.forEach(this::apply);
        pending.applied(cursor.state().lastNumber(ordinal), nowNanos);
        reconfiguration.step(status, suspects, !hasEnded());
        if (!hasEnded()) {
            updateAwaited(nowNanos);
            reportStall(nowNanos);
            reportRejections(nowNanos);
            status.leader().ifPresent(leader -> pending.send(command -> sendTo(leader, command), nowNanos));
        }
        outbox.flush(lost -> rpc.linkDown(lost.to()));
        if (!entries.isEmpty() || canSubmit() && !accepted) {
            // Request another turn, because the host submits new blocks before it calls flush().
            context.wakeUp();
        }
    }

    private boolean hasEnded() {
        return context.isShut() || context.isOver();
    }

    private void updateStatus() {
        RaftStatus before = status;
        status = server.status();
        if (status.term() != before.term() || !status.leader().equals(before.leader())) {
            pending.rewind();
        }
    }

    private void apply(LogEntry entry) {
        if (hasEnded()) {
            return;
        }
        View before = cursor.view();
        long index = cursor.nextIndex();
        UndeliveredTail.Entry next = cursor.advance(entry).orElse(null);
        if (next instanceof UndeliveredTail.Ordered ordered) {
            context.deliver(ordered.block(), ordered.block().level() == Delivery.ATOMIC ? index : index - 1);
        } else if (next instanceof UndeliveredTail.Entered entered) {
            install(entered.view(), before);
        } else if (cursor.hasGap()) {
            context.excluded("the group has deleted entries that this member has not delivered");
        }
        compact(entry);
    }

    private void install(View view, View before) {
        if (!view.contains(self)) {
            context.excluded("view " + view.number() + " does not contain this member");
            return;
        }
        for (Member member : before.members()) {
            if (!view.contains(member.id())) {
                // If this frame is lost, the removed member learns of the view from the host's heartbeats.
                outbox.send(new Outbox.Envelope(member.id(), FrameKind.REMOVED, view.number(), Outbox.NO_BYTES));
                suspects.remove(member.id());
                dead.remove(member.id());
                awaited.remove(member.id());
            }
        }
        context.install(view);
    }

    /**
     * Takes a snapshot after each segment, and passes it to Ratis only when all members have reported that they are
     * past it. A snapshot cannot replace the blocks that a member still has to deliver.
     */
    private void compact(LogEntry last) {
        OrderingState state = cursor.state();
        if (state.offset() - snapshotOffset >= settings.segmentBytes()) {
            snapshotOffset = state.offset();
            snapshots.put(snapshotOffset, new LogEntry(last.term(), last.index(), state.snapshot(), true));
        }
        while (!snapshots.isEmpty() && snapshots.firstKey() < state.offsetOfSlowest()) {
            server.commits().compact(snapshots.pollFirstEntry().getValue());
        }
    }

    /**
     * Updates the members that new blocks must wait for. Blocks wait for a member that is too far behind, which bounds
     * the log. They also wait until a joiner is a voter, because until then a committed entry has fewer copies than the
     * view suggests.
     */
    private void updateAwaited(long nowNanos) {
        OrderingState state = cursor.state();
        if (state.lagBytes(ordinal) >= settings.segmentBytes() && !pending.contains(Command.Progress.class)) {
            pending.add(new Command.Progress(state.offset()));
        }
        for (Member member : cursor.view().members()) {
            MemberId id = member.id();
            boolean lacksVote = !status.voters().contains(id) && !suspects.contains(id) && status.term() > 0;
            if (!lacksVote && state.lagBytes(member.ordinal()) < settings.logBytes()) {
                awaited.remove(id);
            } else if (!awaited.containsKey(id) || !status.isLeader(self) || id.equals(self)) {
                awaited.put(id, nowNanos);
            } else if (nowNanos - awaited.get(id) > settings.stallNanos()) {
                awaited.put(id, nowNanos);
                context.complain(id, "it does not catch up with the log of Ratis");
            }
        }
    }

    private void reportStall(long nowNanos) {
        boolean hasLeader =
                status.leader().filter(leader -> !suspects.contains(leader)).isPresent();
        if (!status.hasQuorumWithout(suspects) && (!hasLeader || status.isLeader(self))) {
            context.stalled("Ratis needs a majority of " + status.voters() + ", and waits for " + suspects);
        } else if (hasLeader) {
            leaderSeenNanos = nowNanos;
            context.stalled("");
        } else if (nowNanos - leaderSeenNanos > settings.stallNanos()) {
            context.stalled(
                    "Ratis has no leader that this member can reach; check the links and disks of " + status.voters());
        }
    }

    private void reportRejections(long nowNanos) {
        for (MemberId origin : rejected) {
            rejected.remove(origin);
            if (origin.equals(self)) {
                pending.rejected(nowNanos);
            } else {
                outbox.send(new Outbox.Envelope(origin, FrameKind.REJECTED, 0, Outbox.NO_BYTES));
            }
        }
    }

    private boolean sendTo(MemberId leader, byte[] command) {
        if (leader.equals(self)) {
            onSubmit(self, command);
            return true;
        }
        return outbox.send(new Outbox.Envelope(leader, FrameKind.SUBMIT, 0, command)) == Channel.Offer.ACCEPTED;
    }

    // ---- stopping

    @Override
    public List<Block> stop() {
        context.shut();
        return pending.takeBlocks();
    }

    /**
     * Returns the entries in this member's log that it has not delivered. A leader may have acknowledged such an entry,
     * and died before this member learned of the commit.
     */
    @Override
    public UndeliveredTail salvage() {
        DeliveryCursor ahead = cursor.copy();
        List<UndeliveredTail.Entry> entries = new ArrayList<>();
        server.readAfter(cursor.raftIndex())
                .forEach(entry -> ahead.advance(entry).ifPresent(entries::add));
        return new UndeliveredTail(server.lastPosition(), entries);
    }

    @Override
    public void close() {
        context.end();
        if (preparation != null) {
            preparation.close();
        }
        if (server != null) {
            server.close();
            pending.takeBlocks().forEach(block -> block.slab().release());
        }
    }

    @Override
    public Optional<MemberId> leader(View view) {
        return status.leader().filter(view::contains);
    }

    @Override
    public Statistics statistics() {
        OrderingState state = cursor.state();
        return Statistics.builder()
                .put("ratis.leader", status.leader().map(MemberId::toString).orElse("none"))
                .put("ratis.term", status.term())
                .put("ratis.voters", names(status.voters()))
                .put("ratis.voters.former", names(status.oldVoters()))
                .put("ratis.applied", cursor.raftIndex())
                .put("ratis.lag.bytes", state.offset() - state.offsetOfSlowest())
                .build();
    }

    private static List<String> names(Set<MemberId> members) {
        return members.stream().map(MemberId::toString).toList();
    }
}
