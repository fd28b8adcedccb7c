package org.consort.host.admission.join;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.host.admission.transfer.RecentLog;
import org.consort.host.base.wire.CrashReport;
import org.consort.host.base.wire.Heartbeat;
import org.consort.host.base.wire.JoinRequest;
import org.consort.host.base.wire.LogPosition;
import org.consort.host.base.wire.ViewCodec;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.context.MembershipListener;
import org.consort.host.kernel.membership.PeerLinks;
import org.consort.host.kernel.membership.PeerSummary;
import org.consort.host.kernel.state.GroupState;
import org.consort.spi.ByteWriter;
import org.consort.spi.protocol.Block;

/**
 * Decides how much of the {@link RecentLog} this member keeps, and which joiners may rejoin by an incremental transfer
 * from it. It keeps the entries that another member, or a recently removed member, is not known to have applied. In a
 * durable group, the protocol keeps these entries instead. See {@code docs/internals/adr/0047-incremental-rejoin.md}.
 * Runs on the group's thread.
 */
public final class LogRetention implements MembershipListener {

    /** Entries are kept for a removed member for this many suspicion timeouts. */
    private static final long ABSENCE_FACTOR = 150;

    private static final int ABSENT_LIMIT = 64;
    private static final long REPORT_BYTES = 1L << 22;

    /** The progress of another member, or of a recently removed member, for which entries are kept. */
    private static final class Replica {
        /** The index up to which the node is known to have applied the log. */
        long index;

        /** The log index of the view that removed the node, or 0 while the node is a member. */
        long removedIndex;

        long removedNanos;

        /** True if, at the time of its removal, the node had reported that it retains its state. */
        boolean retains;

        /**
         * The time until which the node's next incarnation may still request the entries, even if the previous
         * incarnation is known to have ended.
         */
        long expectedUntilNanos = Long.MIN_VALUE;

        boolean isEjected;

        Replica(long index) {
            this.index = index;
        }
    }

    private final MemberContext context;
    private final GroupState state;
    private final PeerLinks peers;
    private final RecentLog log;
    private final BurstDetector bursts;
    private final Map<String, Replica> replicas = new HashMap<>();

    /** For each joiner, the time at which it was first referred to another member. */
    private final Map<MemberId, Long> referred = new HashMap<>();

    private volatile long heldBytes;
    private long unreportedBytes;
    private long joinedIndex;
    private long epochIndex;

    public LogRetention(MemberContext context, GroupState state, PeerLinks peers) {
        this.context = context;
        this.state = state;
        this.peers = peers;
        this.log = new RecentLog(this::limitBytes);
        this.bursts =
                new BurstDetector(limitBytes(), context.settings().timing().suspicionNanos(), context.now());
    }

    // ---- which entries are kept

    private long limitBytes() {
        return context.settings().bounds().recentLog().bytes(context.memory());
    }

    /**
     * Appends an atomic block that this member has applied to the recent log. During a write burst, empties the recent
     * log instead.
     */
    public void delivered(Block block) {
        if (replicas.isEmpty()) {
            return;
        }
        // Entries are kept despite a burst while a removed member may rejoin, because a burst that began before the
        // removal may still end in time.
        boolean isAnyAbsent = replicas.size() >= state.view().size();
        if (bursts.overflows(block.length(), context.now()) && !isAnyAbsent) {
            restart();
        } else {
            unreportedBytes += block.length();
            log.append(block, state.lastIndex(), state.lineage().history());
        }
    }

    @Override
    public void joined(View view) {
        joinedIndex = view.index();
        restart();
        addMembers(view);
    }

    @Override
    public void viewInstalled(View view, View before, List<String> lost) {
        if (replicas.isEmpty()) {
            restart();
        } else {
            ByteWriter bytes = new ByteWriter();
            ViewCodec.write(bytes, view);
            log.append(bytes.toBytes(), state.lastIndex(), state.lineage().history());
        }
        before.members().stream().filter(m -> !view.contains(m.id())).forEach(m -> removed(m.id(), view));
        addMembers(view);
    }

    /**
     * Empties the recent log, because an incremental transfer can't cross epochs: a joiner with state from an earlier
     * epoch would have to follow a stack change without having voted for it.
     */
    @Override
    public void epochBegan(View view, Cause cause) {
        epochIndex = state.lastIndex();
        replicas.keySet().removeIf(name -> view.member(name).isEmpty() || state.isDurable());
        restart();
        addMembers(view);
    }

    private void restart() {
        log.restart(state.lastIndex(), state.lineage().history());
    }

    private void addMembers(View view) {
        for (Member member : view.members()) {
            if (!member.id().equals(context.self()) && !state.isDurable()) {
                // A node that has rejoined may not have applied this view yet, so its previously known index is kept.
                Replica replica = replicas.computeIfAbsent(member.name(), name -> new Replica(view.index()));
                replica.isEjected &= replica.removedIndex == 0;
                replica.removedIndex = 0;
            }
        }
    }

    private void removed(MemberId id, View view) {
        Replica replica = replicas.get(id.name());
        if (replica != null) {
            CrashReport report =
                    peers.find(id).flatMap(PeerSummary::crashReport).orElse(null);
            replica.removedIndex = view.index();
            replica.removedNanos = context.now();
            replica.retains = report != null && report.isRetained();
        }
    }

    /**
     * Records that a model has ejected a member. That member needs a full state transfer, even if it has not noticed
     * the ejection itself.
     */
    void ejected(MemberId member) {
        Replica replica = replicas.get(member.name());
        if (replica != null) {
            replica.isEjected = true;
        }
    }

    /** Records how far the sender of a heartbeat has applied the log. */
    public void onHeartbeat(MemberId from, Heartbeat heartbeat) {
        Replica replica = replicas.get(from.name());
        if (replica != null && heartbeat.receiverIsMember() && state.view().contains(from)) {
            replica.index = Math.max(replica.index, heartbeat.copy().index());
        }
    }

    /** Discards the entries that no member or returning node needs any more. Called at every tick. */
    public void tick(long nowNanos) {
        replicas.entrySet().removeIf(each -> isGivenUp(each.getKey(), each.getValue(), nowNanos));
        long applied = Long.MAX_VALUE;
        for (Replica replica : replicas.values()) {
            applied = Math.min(applied, replica.index);
        }
        log.trim(applied);
        heldBytes = log.heldBytes();
    }

    private boolean isGivenUp(String name, Replica replica, long nowNanos) {
        if (replica.removedIndex == 0) {
            return false;
        }
        // Keeps the entries for a grace period after the node stops counting as missing, because a rejoining node
        // reports the end of its previous incarnation before it requests the entries.
        if (state.missing().names().contains(name)) {
            replica.expectedUntilNanos = nowNanos + context.settings().timing().suspicionNanos();
        }
        boolean mayHaveState = replica.retains || nowNanos < replica.expectedUntilNanos;
        return !mayHaveState
                || replica.isEjected
                || log.firstIndex() > replica.removedIndex
                || replicas.size() > state.view().size() + ABSENT_LIMIT
                || nowNanos - replica.removedNanos
                        > ABSENCE_FACTOR * context.settings().timing().suspicionNanos();
    }

    /**
     * Returns true, and resets the count, if this member has applied so many bytes that it should report its progress
     * before the next regular heartbeat.
     */
    public boolean takeReportDue() {
        boolean isDue = unreportedBytes >= REPORT_BYTES;
        if (isDue) {
            unreportedBytes = 0;
        }
        return isDue;
    }

    /** Returns the memory that the recent log used at the last tick, in bytes. May be called from any thread. */
    public long heldBytes() {
        return heldBytes;
    }

    public void close() {
        replicas.clear();
        log.restart(0, 0);
    }

    // ---- which joiners get an incremental transfer

    /**
     * Returns the reason why a joiner at the given log position needs a full state transfer, or empty if the entries
     * after that position are enough.
     */
    Optional<String> refusal(String name, LogPosition position) {
        Replica replica = replicas.get(name);
        if (!position.exists()) {
            return Optional.of("it has no state to continue from");
        }
        // The first index of an epoch is excluded too, because a node there may have applied the decision, but failed
        // to adopt the new stack.
        if (position.epoch() != state.epoch() || position.index() <= epochIndex) {
            return Optional.of(
                    "its state is from epoch " + position.epoch() + ", and the group has changed its stack since");
        }
        if (position.index() < log.firstIndex() || replica == null || replica.isEjected) {
            return Optional.of("its state ends at entry " + position.index() + ", and this member has not kept the"
                    + " entries after that for it: it was ejected or away for too long, or the group"
                    + " wrote too much or too fast for recent.log.limit.bytes");
        }
        return log.contains(position.index(), position.digest())
                ? Optional.empty()
                : Optional.of("its log up to entry " + position.index() + " differs from the group's");
    }

    /**
     * Returns the reason why a joiner should ask another member first, or empty if it need not. A joiner is referred if
     * this member joined after the joiner's log position, so that only an older member may have the missing entries. A
     * joiner that keeps asking is served anyway.
     */
    Optional<String> referral(JoinRequest request, long nowNanos) {
        LogPosition position = request.position();
        Replica replica = replicas.get(request.joiner().name());
        boolean mayBeElsewhere = position.epoch() == state.epoch()
                && position.index() < joinedIndex
                && (replica == null || !replica.isEjected)
                && state.view().oldest().ordinal() != state.ordinal();
        if (!position.exists() || !mayBeElsewhere) {
            return Optional.empty();
        }
        if (referred.size() >= ABSENT_LIMIT) {
            referred.clear();
        }
        long sinceNanos = referred.computeIfAbsent(request.joiner().id(), id -> nowNanos);
        return nowNanos - sinceNanos < 2 * context.settings().timing().joinRetryNanos()
                ? Optional.of("an older member than " + context.self() + " may have the entries that this node missed")
                : Optional.empty();
    }

    /** Returns the records of the recent log after the given position, which {@link #refusal} must have accepted. */
    List<ByteBuffer> after(LogPosition position) {
        return log.after(position.index(), position.digest());
    }
}
