package org.consort.host.admission.join;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.consort.Delivery;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.host.admission.transfer.ChunkReceiver;
import org.consort.host.admission.transfer.Credit;
import org.consort.host.admission.transfer.LogTail;
import org.consort.host.base.metrics.GroupCounters.Count;
import org.consort.host.base.network.EarlyFrames;
import org.consort.host.base.network.FrameOrigin;
import org.consort.host.base.runtime.Callbacks;
import org.consort.host.base.wire.Chunk;
import org.consort.host.base.wire.FrameKind;
import org.consort.host.base.wire.ViewCodec;
import org.consort.host.kernel.context.HostSettings;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.log.GroupSnapshot;
import org.consort.host.kernel.log.StateMachineLookup;
import org.consort.host.kernel.membership.PeerLinks;
import org.consort.host.kernel.membership.PeerSummary;
import org.consort.host.kernel.models.MemberModels;
import org.consort.host.kernel.state.GroupState;
import org.consort.host.retained.LocalSnapshot;
import org.consort.host.retained.RetainedState;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.ProtocolContext;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The joiner's end of a state transfer from one sponsor. It restores the snapshot, applies the log entries that follow
 * it, opens links with all members, and reports to the sponsor that it is ready. The joiner becomes a member when it
 * applies the view that contains it. Runs on the group's thread, except for restoring the models.
 */
public final class StateReceiver implements ChunkReceiver.Owner {

    private static final Logger LOG = PlainTextLogger.of(StateReceiver.class);

    private static final int READY_LAG_BYTES = 1 << 18;
    /** The transfer number that is used before a transfer has started. */
    static final long NO_TRANSFER = 0;

    private static final long EARLY_LIMIT_BYTES = 1L << 26;

    /** A transfer is reported as stalled after this many silence limits without progress. */
    private static final int REPORT_FACTOR = 2;
    /**
     * A stalled transfer is restarted after this many silence limits. Each restart doubles that time, because a large
     * state may simply take long to write.
     */
    private static final long RESTART_FACTOR = 8;

    private static final int DOUBLINGS_LIMIT = 8;

    final MemberId sponsor;

    /**
     * True if the transfer replaces a durable log that is too old. The node then enters the view through its protocol,
     * and not through the sponsor.
     */
    private final boolean isCatchUp;

    private final MemberContext context;
    private final GroupState state;
    private final RetainedState retained;
    private final MemberModels models;
    private final PeerLinks peers;
    private final Joiner joiner;
    private final Callbacks callbacks;
    private final long silenceLimitNanos;
    private final EarlyFrames early = new EarlyFrames(EARLY_LIMIT_BYTES);

    /**
     * The members that were asked to open a link to this node in the current heartbeat interval. Asking at every tick
     * would flood a group that many nodes are joining.
     */
    private final Set<MemberId> approached = new HashSet<>();

    private long approachAgainNanos = Long.MIN_VALUE;
    private @Nullable ChunkReceiver stream;
    private long transfer = NO_TRANSFER;
    private long heardNanos;
    private long receivedBytes;
    private long progressNanos;
    private boolean reportedStall;
    private Optional<GroupSnapshot.Head> head = Optional.empty();
    private boolean isIncremental;
    private boolean restoring;
    /** The action that restarts the join once the aborted restore has ended, or null if no restore was aborted. */
    private @Nullable Runnable restart;

    private boolean closed;
    private boolean hasSentReady;
    private boolean isWakeUpQueued;

    StateReceiver(
            MemberContext context,
            GroupState state,
            RetainedState retained,
            MemberModels models,
            PeerLinks peers,
            Joiner joiner,
            MemberId sponsor,
            boolean isCatchUp) {
        this.isCatchUp = isCatchUp;
        this.context = context;
        this.state = state;
        this.retained = retained;
        this.models = models;
        this.peers = peers;
        this.joiner = joiner;
        this.callbacks = context.executors().callbacks();
        this.sponsor = sponsor;
        this.heardNanos = context.now();
        this.progressNanos = heardNanos;
        this.silenceLimitNanos = 2 * context.settings().timing().suspicionNanos();
    }

    /** Records that the sponsor is still alive. */
    void onHeartbeat(long nowNanos) {
        heardNanos = nowNanos;
    }

    /** Handles the sponsor's announcement that the transfer begins. */
    public void begin(ByteReader in) {
        long number = in.getLong();
        long windowBytes = in.getLong(HostSettings.MIN_WINDOW_BYTES, HostSettings.MAX_WINDOW_BYTES);
        boolean hasNoSnapshot = in.getFlag();
        in.atEnd();
        heardNanos = context.now();
        if (stream == null) {
            transfer = number;
            isIncremental = hasNoSnapshot;
            if (!isIncremental) {
                retained.makeRoom();
            }
            models.renew();
            stream = new ChunkReceiver(
                    context::execute, this, windowBytes, context.environment().mayBlock());
        } else if (number != transfer) {
            failed("the sponsor started another transfer");
        }
    }

    /** Handles the sponsor's notice that it has ended the transfer, or never started it. */
    public void ended(ByteReader in) {
        long number = in.getLong();
        in.atEnd();
        if (number == transfer) {
            failed(sponsor + " has aborted the state transfer to this node");
        }
    }

    /** Handles a chunk of the state transfer that the sponsor has sent. */
    public void chunk(ByteReader in, Slab slab) {
        long number = in.getLong();
        long offset = in.getLong();
        long end = in.getLong();
        long snapshotBytes = in.getLong();
        int followed = in.getInt();
        ChunkReceiver into = stream;
        if (into == null || number != transfer) {
            return;
        }
        in.check(!isIncremental || snapshotBytes == 0, "a snapshot in an incremental transfer");
        heardNanos = context.now();
        context.counters().add(Count.TRANSFER_RECEIVED_BYTES, in.remaining());
        into.chunk(new Chunk(offset, end, snapshotBytes, followed, slab.slice(in.position(), in.remaining())));
        follow();
        into.credit();
    }

    @Override
    public void credit(Credit credit) {
        if (context.hasEnded()) {
            // An entry in the chunk that is being credited has ended this member.
            return;
        }
        ByteWriter body = new ByteWriter()
                .putLong(transfer)
                .putLong(credit.received())
                .putLong(credit.processed())
                .putInt(credit.repeats())
                .putLong(credit.repeatFrom());
        peers.send(sponsor, FrameKind.CREDIT, body, context.now());
    }

    private void failed(String why) {
        abort(() -> joiner.restart(why, hasSentReady));
    }

    /**
     * Restarts the join, but not while another thread is restoring the models. A restore that still waits for parts of
     * the snapshot is aborted first. A restore that has the whole snapshot continues, because this node may be the last
     * one with the state; a later tick then detects the reason for the restart again.
     */
    private void abort(Runnable restartJoin) {
        ChunkReceiver from = stream;
        if (!restoring) {
            restartJoin.run();
        } else if (from != null && !from.hasSnapshot() && restart == null) {
            restart = restartJoin;
            from.close();
        }
    }

    @Override
    public void snapshotReadable(InputStream snapshot) {
        if (isIncremental) {
            retained.resumable()
                    .ifPresentOrElse(
                            this::resume,
                            () -> failed("this node no longer has the state that the transfer continues"));
            return;
        }
        restoring = true;
        explainRestore();
        StateMachineLookup machines = state.machines();
        context.executors().transfer().execute(() -> restore(snapshot, machines));
    }

    private void explainRestore() {
        context.explain((restoring ? "restoring" : "receiving") + " the group's state from " + sponsor);
    }

    private void restore(InputStream snapshot, StateMachineLookup machines) {
        try {
            GroupSnapshot.Head restored = GroupSnapshot.restore(snapshot, machines);
            if (snapshot.read() >= 0) {
                throw new IOException("the snapshot has unexpected bytes at its end");
            }
            context.execute(() -> restoreEnded(() -> restored(restored, joiner.adopt(restored))));
        } catch (OutOfMemoryError e) {
            GroupSnapshot.failOutOfMemory(context);
        } catch (IOException | RuntimeException | Error e) {
            context.execute(() -> restoreEnded(() -> failed("the group's state could not be restored: " + e)));
        }
    }

    /** Restores the new state machines from this node's retained state, for an incremental transfer. */
    private void resume(LocalSnapshot own) {
        restoring = true;
        context.explain("receiving the entries after " + own.head().lastIndex() + " from " + sponsor);
        StateMachineLookup machines = state.machines();
        context.executors().transfer().execute(() -> {
            try {
                int count = own.restoreSpooled(machines);
                context.execute(() -> restoreEnded(() -> restored(own.head(), joiner.resume(own, count))));
            } catch (IOException | RuntimeException | Error e) {
                context.execute(() -> restoreEnded(() -> ownStateFailed("can't be restored: " + e)));
            }
        });
    }

    private void ownStateFailed(String why) {
        retained.requireFullTransfer();
        failed("this node's own state " + why);
    }

    private void restoreEnded(Runnable next) {
        restoring = false;
        if (!closed) {
            (restart == null ? next : restart).run();
        }
    }

    private void restored(GroupSnapshot.Head restored, Optional<String> refusal) {
        if (refusal.isPresent()) {
            failed(refusal.get());
            return;
        }
        if (!isIncremental) {
            // Listeners now receive the entries that follow the new snapshot. A later incremental transfer from the old
            // retained state would deliver them again.
            retained.requireFullTransfer();
        }
        head = Optional.of(restored);
        follow();
        tick(context.now());
    }

    /** Returns true while another thread is restoring the models. */
    boolean isRestoring() {
        return restoring;
    }

    /** Returns true if the snapshot has been restored, so that this node has a recent copy of the group's state. */
    boolean hasState() {
        return head.isPresent();
    }

    /** Applies the log records that have arrived after the snapshot. */
    private void follow() {
        ChunkReceiver from = stream;
        if (from == null || head.isEmpty() || closed) {
            return;
        }
        int at = 0;
        Optional<ChunkReceiver.Record> next = from.next(at);
        while (next.isPresent() && !closed && !waitsForCallbacks()) {
            at += LogTail.HEADER + next.get().body().remaining();
            apply(next.get());
            next = closed ? Optional.empty() : from.next(at);
        }
        from.consumed(at);
        if (next.isPresent() && !closed && !isWakeUpQueued) {
            isWakeUpQueued = true;
            callbacks.execute(() -> context.execute(this::callbacksDone));
        }
    }

    /**
     * Returns true if applying the log has to pause because the callbacks lag behind. The queued callbacks would
     * otherwise fill the memory, and stall the whole group once this node is a member. A joiner that has reported that
     * it is ready does not pause, because it may already have been admitted and the group must not wait for it.
     */
    private boolean waitsForCallbacks() {
        return !hasSentReady && callbacks.lag();
    }

    private void callbacksDone() {
        isWakeUpQueued = false;
        follow();
        if (!closed && stream != null) {
            stream.credit();
        }
    }

    private void apply(ChunkReceiver.Record record) {
        ByteBuffer body = record.body();
        if (record.kind() == LogTail.BLOCK) {
            int origin = body.getInt();
            int entries = body.getInt();
            int length = body.remaining();
            if (entries <= 0 || entries > Block.LIMIT_ENTRIES) {
                throw new MalformedException("a block of " + entries + " entries");
            }
            Slab slab = Slab.of(body.slice());
            Optional<String> lost = state.replay(new Block(origin, Delivery.ATOMIC, entries, slab, 0, length));
            if (lost.isPresent()) {
                failed(lost.get());
            }
        } else if (record.kind() == LogTail.VIEW) {
            byte[] bytes = new byte[body.remaining()];
            body.get(bytes);
            View view = ViewCodec.readView(ByteReader.of(bytes));
            if (view.contains(context.self()) && isCatchUp) {
                failed("this node was admitted while it replaced its log");
            } else if (view.contains(context.self())) {
                joiner.admitted(view, early);
            } else {
                state.replay(view);
            }
        } else if (record.kind() == LogTail.CHECKPOINT && isCatchUp) {
            joiner.caughtUp(ByteReader.of(body).getRest(ProtocolContext.FRAME_LIMIT_BYTES));
        } else if (record.kind() == LogTail.TERM && body.remaining() == Long.BYTES) {
            state.termBegins(body.getLong());
        } else if (record.kind() == LogTail.POSITION && body.remaining() == 2 * Long.BYTES) {
            checkPosition(body.getLong(), body.getLong());
        } else {
            throw new MalformedException("a record of kind " + record.kind());
        }
    }

    /**
     * Checks that this node is at the given log position, so that a missed entry is only applied to the same state as
     * at the sponsor.
     */
    private void checkPosition(long index, long digest) {
        if (index != state.lastIndex() || digest != state.lineage().history()) {
            ownStateFailed("differs from that of " + sponsor + " at entry " + index);
        }
    }

    /**
     * Buffers a protocol frame that has arrived before this member's protocol instance has started. That happens when
     * another member is ahead of the sponsor.
     */
    public void onEarlyFrame(FrameOrigin frame, Slab slab, int offset, int length) {
        if (!hasSentReady) {
            return;
        }
        if (!early.add(frame, slab, offset, length)) {
            context.counters().add(Count.FRAMES_EARLY_LOST);
            joiner.restart("more than " + EARLY_LIMIT_BYTES + " bytes arrived from members before the view", true);
        }
    }

    /**
     * Checks the sponsor and the progress of the transfer, repeats the last credit, and reports to the sponsor when
     * this node is ready. Called at every tick, and when a link comes up.
     */
    public void tick(long nowNanos) {
        if (isWakeUpQueued) {
            follow();
        }
        ChunkReceiver from = stream;
        boolean gone = peers.isGone(sponsor) || nowNanos - heardNanos > silenceLimitNanos;
        if (gone && !closed) {
            failed(sponsor + ", this node's sponsor, is gone or silent");
        }
        if (closed) {
            return;
        }
        peers.extend(sponsor, nowNanos + silenceLimitNanos);
        if (from != null) {
            from.credit();
        } else {
            // If the sponsor gave up before the transfer began, it answers this credit with ENDED.
            credit(Credit.NONE);
        }
        if (head.isPresent() && !hasSentReady && !callbacks.caughtUp()) {
            progressNanos = nowNanos;
            callbacks.warnIfBlocked(nowNanos);
            context.explain("catching up with the group: waiting for the application's callbacks on this node");
        } else if (head.isPresent()
                && from != null
                && !isCatchUp
                && state.view().member(context.self().name()).isEmpty()) {
            // Reached only if the view has no member with this node's name. In an incremental transfer, the view
            // contains this node's earlier incarnation until the missed entries are applied.
            connectAndReportReady(from, nowNanos);
        }
        checkProgress(nowNanos);
    }

    /**
     * Reports a stalled transfer, and eventually restarts it. Heartbeats only show that the sponsor is alive; one of
     * its models, or a disk, may still hang.
     */
    private void checkProgress(long nowNanos) {
        ChunkReceiver from = stream;
        long received = from == null ? 0 : from.receivedBytes();
        boolean hasAll = from != null && head.isPresent() && from.lagBytes() == 0;
        boolean isBusy = from != null && restoring && from.isReaderBusy();
        if (received > receivedBytes || isBusy || hasAll) {
            if (reportedStall && head.isEmpty()) {
                explainRestore();
            }
            receivedBytes = received;
            progressNanos = nowNanos;
            reportedStall = false;
            return;
        }
        long limitNanos = (RESTART_FACTOR << Math.min(DOUBLINGS_LIMIT, joiner.stalls())) * silenceLimitNanos;
        if (nowNanos - progressNanos > limitNanos) {
            abort(() -> joiner.stalled(sponsor, hasSentReady));
        } else if (!reportedStall && nowNanos - progressNanos > REPORT_FACTOR * silenceLimitNanos) {
            reportedStall = true;
            String why = "the state transfer from " + sponsor + " has stalled after " + received
                    + " bytes: the sponsor's snapshot, or a disk, is slow or hung. The transfer restarts after "
                    + limitNanos / 1_000_000_000 + " s without progress";
            LOG.warn("CONSORT-H505 group={} {}", context.name(), why);
            context.explain(why);
        }
    }

    /** Opens links with all members, and reports to the sponsor when this node is ready to be admitted. */
    private void connectAndReportReady(ChunkReceiver from, long nowNanos) {
        if (nowNanos >= approachAgainNanos) {
            approachAgainNanos = nowNanos + context.settings().timing().heartbeatNanos();
            approached.clear();
        }
        List<String> missing = new ArrayList<>();
        for (Member member : state.findView().orElseThrow().members()) {
            PeerSummary peer = peers.keepUntil(
                    member.id(), state.mainPath(), state.addressOf(member), nowNanos + silenceLimitNanos);
            if (!peer.isOutboundUp()) {
                approached.remove(member.id());
            } else if (approached.add(member.id())) {
                ByteWriter body = new ByteWriter().putText(peer.path().address);
                peers.send(member.id(), FrameKind.APPROACH, body, nowNanos);
            }
            if (!peer.isOutboundUp() || !peer.isInboundUp()) {
                missing.add(member.name() + (peer.isOutboundUp() ? " (no link from it)" : " (no link to it)"));
            }
        }
        long backoffNanos =
                context.group().exclusions().waitNanos(context.self().name(), nowNanos);
        boolean isReady = missing.isEmpty() && backoffNanos == 0 && from.lagBytes() <= READY_LAG_BYTES;
        if (!missing.isEmpty()) {
            context.explain(
                    "waiting for links with " + String.join(", ", missing) + " before the group admits this node");
        } else if (backoffNanos > 0) {
            context.explain(
                    "this node was excluded too often; it joins again in " + (backoffNanos / 1_000_000_000 + 1) + " s");
        } else if (!isReady) {
            // The lag is rounded down to a power of two, so that the status message changes only when the lag has
            // halved, not at every tick.
            long least = Long.highestOneBit(from.lagBytes()) >> 10;
            context.explain("catching up with the group: at least " + least + " KiB of the log remain");
        } else if (joiner.prepareAdmission()) {
            hasSentReady = true;

            context.explain("caught up and connected; waiting for a view that includes this node");
            peers.send(
                    sponsor, FrameKind.READY, new ByteWriter().putLong(transfer).putLong(state.epoch()), nowNanos);
        }
    }

    void close() {
        closed = true;
        early.close();
        ChunkReceiver open = stream;
        if (open != null) {
            open.close();
        }
    }
}
