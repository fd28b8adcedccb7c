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
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Limits memory use when this member's callbacks lag behind. It asks all members to stop submitting until this member
 * has caught up. Their submission queues then fill up and answer BUSY, while heartbeats, views and the protocol
 * continue. A callback that makes no progress for too long must not block the others: this member then leaves and says
 * why.
 *
 * <p>It also passes on a sponsor's limit on writes, which slows the members down but does not stop them. Snapshots that
 * run out of memory use the same limit. Group's thread.
 */
public final class Backpressure {

    private static final Logger LOG = LoggerFactory.getLogger(Backpressure.class);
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

    /** True if this member's submissions have to wait. */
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

    /** A member reports that it can't keep up, or that it can again. It repeats the notice, since one may be lost. */
    public void onNotice(Peer from, boolean slow, long nowNanos) {
        from.announcedSlow(slow ? nowNanos + noticeNanos : Long.MIN_VALUE);
    }

    /**
     * Tells all members how many bytes per second each may write, for the sake of this member's joiners and snapshots.
     * Called at every tick.
     *
     * @param isLogTooLong whether a restart could not hold much more of the log on disk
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

    /** A sponsor limits this member's writes. */
    public void writesLimited(Peer from, ByteReader in, long nowNanos) {
        long bytesPerSecond = in.getLong(1, Long.MAX_VALUE);
        in.atEnd();
        if (from.isMember()) {
            pacer.limit(from.id, bytesPerSecond, nowNanos);
        }
    }

    /** After every burst. */
    public void check(long nowNanos) {
        if (!limitsForSnapshot && context.memory().areSnapshotsFull()) {
            limitWrites(SubmissionPacer.UNLIMITED, false, nowNanos);
        }
        if (lagging ? callbacks.caughtUp() : callbacks.lag()) {
            setLagging(!lagging, nowNanos);
        }
    }

    /** Called at every tick. Repeats the notice while this member lags, since one may be lost. */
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
