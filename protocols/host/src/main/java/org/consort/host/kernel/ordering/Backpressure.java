package org.consort.host.kernel.ordering;

import org.consort.Group.Condition.Kind;
import org.consort.Outcome.Reason;
import org.consort.host.base.metrics.Conditions;
import org.consort.host.base.metrics.GroupCounters.Count;
import org.consort.host.base.runtime.Callbacks;
import org.consort.host.base.wire.FrameKind;
import org.consort.host.kernel.context.End;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.peers.FrameSender;
import org.consort.host.kernel.peers.Peer;
import org.consort.host.kernel.peers.Peers;
import org.consort.host.kernel.submission.SubmissionPacer;
import org.consort.host.kernel.submission.SubmissionQueue;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.slf4j.Logger;

/**
 * Applies back pressure when this member's callbacks lag behind, in order to bound its memory use. It asks all members
 * to stop submitting until this member has caught up. Their submission queues then fill up and reject submissions with
 * BUSY, while heartbeats, views and the protocol continue. If a callback makes no progress for too long, this member
 * leaves and reports why, so that it does not block the other members.
 *
 * <p>It also distributes a sponsor's limit on the write rate, which slows the members down but does not stop them.
 * Snapshots that run out of memory use the same limit. Runs on the group's thread.
 */
public final class Backpressure {

    private static final Logger LOG = PlainTextLogger.of(Backpressure.class);
    private static final String SLOW_HERE =
            "a callback of the application blocks or can't keep up, and the group's futures and listeners wait for it. Move its work to another thread";

    private final MemberContext context;
    private final Peers peers;
    private final FrameSender sender;
    private final SubmissionQueue submissions;
    private final SubmissionPacer pacer;
    private final Callbacks callbacks;
    private final Conditions.Source slowCallbacks;
    private final Conditions.Source throttled;
    private final long stallNanos;
    private final long noticeNanos;
    private boolean lagging;
    private boolean limitsWrites;
    private boolean limitsForSnapshot;
    private long lastDone;
    private long progressNanos;

    public Backpressure(
            MemberContext context,
            Peers peers,
            FrameSender sender,
            SubmissionQueue submissions,
            SubmissionPacer pacer) {
        this.pacer = pacer;
        this.context = context;
        this.peers = peers;
        this.sender = sender;
        this.submissions = submissions;
        this.callbacks = context.executors().callbacks();
        this.slowCallbacks = context.conditions().source(Kind.SLOW_CALLBACKS);
        this.throttled = context.conditions().source(Kind.WRITES_THROTTLED);
        this.stallNanos = context.settings().timing().callbackStallNanos();
        this.noticeNanos = context.settings().timing().suspicionNanos();
    }

    /**
     * Returns true if this member's submissions have to wait, because the callbacks of this or another member lag
     * behind.
     */
    public boolean isThrottled(long nowNanos) {
        if (lagging) {
            return true;
        }
        for (Peer peer : peers.all()) {
            if (peer.isSlow(nowNanos) && peer.isMember()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Handles another member's notice that its callbacks can't keep up, or have caught up. The notice expires unless
     * that member repeats it, because notices may be lost.
     */
    public void onNotice(Peer from, boolean slow, long nowNanos) {
        from.announcedSlow(slow ? nowNanos + noticeNanos : Long.MIN_VALUE);
    }

    /**
     * Sends all members the rate in bytes per second at which each may write, so that this member's joiners and
     * snapshots can keep up. Called at every tick.
     *
     * @param isLogTooLong whether the log on disk is so long that a restart could not hold much more of it in memory
     */
    public void limitWrites(long forJoiners, boolean isLogTooLong, long nowNanos) {
        limitsForSnapshot = isLogTooLong || context.memory().areSnapshotsFull();
        long bytesPerSecond = limitsForSnapshot
                ? Math.min(forJoiners, context.settings().bounds().throttleMinBytes())
                : forJoiners;
        boolean limits = bytesPerSecond != SubmissionPacer.UNLIMITED;
        if (limits || limitsWrites) {
            pacer.limit(context.self(), bytesPerSecond, nowNanos);
            sender.toMembers(FrameKind.THROTTLE, new ByteWriter().putLong(bytesPerSecond), nowNanos);
        }
        if (limits && !limitsWrites) {
            context.counters().add(Count.TRANSFER_THROTTLES);
            LOG.info(
                    "group={} each member's writes are limited to {} KiB/s until {}; see transfer.throttle.min.bytes",
                    context.name(),
                    bytesPerSecond >> 10,
                    limitsForSnapshot ? "a snapshot is written" : "a joiner has caught up");
        } else if (limitsWrites && !limits) {
            LOG.info("group={} writes are no longer limited", context.name());
        }
        limitsWrites = limits;

        throttled.set(pacer.limitedBy(nowNanos)
                .map(sponsor -> "writes are slowed down until a node that joins through " + sponsor.name()
                        + " has caught up, or that member has written a snapshot; see transfer.throttle.min.bytes")
                .orElse(""));
    }

    /** Applies a limit on this member's write rate that another member has sent. */
    public void writesLimited(Peer from, ByteReader in, long nowNanos) {
        long bytesPerSecond = in.getLong(1, Long.MAX_VALUE);
        in.atEnd();
        if (from.isMember()) {
            pacer.limit(from.id, bytesPerSecond, nowNanos);
        }
    }

    /**
     * Starts or ends back pressure, depending on the callback queue and the memory for snapshots. Called after every
     * burst.
     */
    public void check(long nowNanos) {
        if (!limitsForSnapshot && context.memory().areSnapshotsFull()) {
            limitWrites(SubmissionPacer.UNLIMITED, false, nowNanos);
        }
        if (lagging ? callbacks.caughtUp() : callbacks.lag()) {
            setLagging(!lagging, nowNanos);
        }
    }

    /**
     * Repeats the notice while this member lags, because a notice may be lost, and ends the member if a callback has
     * been stuck for too long. Called at every tick.
     */
    public void tick(long nowNanos) {
        callbacks.warnIfBlocked(nowNanos);
        check(nowNanos);
        long done = callbacks.done();
        boolean isStuck = done == lastDone && callbacks.queued() > 0;
        lastDone = done;
        slowCallbacks.setIfLasting(lagging || isStuck ? SLOW_HERE : slowMember(nowNanos));
        if (!lagging) {
            return;
        }
        notifyMembers(nowNanos);
        if (!isStuck) {
            progressNanos = nowNanos;
        } else if (nowNanos - progressNanos > stallNanos) {
            context.finish(
                    End.FAILED,
                    "an application callback has made no progress for "
                            + stallNanos / 1_000_000 + " ms with " + callbacks.queuedBytes()
                            + " bytes waiting, and this member must not block the group any longer; see callback.stall.ms");
        }
    }

    private String slowMember(long nowNanos) {
        return peers.members().stream()
                .filter(peer -> peer.isSlow(nowNanos))
                .findFirst()
                .map(peer -> "submissions wait, because the application's callbacks at " + peer.id.name()
                        + " can't keep up; see the log of that node")
                .orElse("");
    }

    private void setLagging(boolean toLagging, long nowNanos) {
        lagging = toLagging;
        lastDone = callbacks.done();
        progressNanos = nowNanos;
        LOG.info(
                "group={} callbacks={} queued={} bytes={}",
                context.name(),
                lagging ? "lagging" : "caught-up",
                callbacks.queued(),
                callbacks.queuedBytes());
        if (lagging) {
            context.counters().add(Count.SLOW_NOTICES);
            submissions.refuse(
                    Reason.BUSY,
                    "this node lags behind the group: " + callbacks.queuedBytes()
                            + " bytes are waiting for its callbacks; try again when it has caught up");
        } else if (context.isStaying()) {
            submissions.open();
        }
        notifyMembers(nowNanos);
    }

    private void notifyMembers(long nowNanos) {
        sender.toMembers(FrameKind.SLOW, new ByteWriter().putByte(lagging ? 1 : 0), nowNanos);
    }
}
