package org.consort.host.change.update;

import java.util.HashSet;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.consort.Group;
import org.consort.MemberId;
import org.consort.host.base.network.UpdatableChannel;
import org.consort.host.base.wire.FrameKind;
import org.consort.host.kernel.context.End;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.membership.Membership;
import org.consort.host.kernel.peers.FailureDetector;
import org.consort.host.kernel.peers.FrameSender;
import org.consort.host.kernel.peers.Peer;
import org.consort.host.kernel.peers.Peers;
import org.consort.host.kernel.state.GroupState;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.slf4j.Logger;

/**
 * Replaces the transport with a new version of its bundle while the member runs. The port is closed only after every
 * node that could mistake the closed port for a crash has acknowledged the announcement. If a node does not acknowledge
 * it in time, this member ends instead, and the closed port then correctly indicates that it is gone. Runs on the
 * group's thread.
 */
public final class TransportBundleUpdate {

    private static final Logger LOG = PlainTextLogger.of(TransportBundleUpdate.class);
    private static final long TIMEOUT_NANOS = 5_000_000_000L;

    private final MemberContext context;
    private final GroupState state;
    private final Membership membership;
    private final Peers peers;
    private final FrameSender sender;
    private final FailureDetector detector;
    private final Set<MemberId> acknowledgedBy = new HashSet<>();
    private Optional<CompletableFuture<Boolean>> removal = Optional.empty();
    private Optional<UpdatableChannel> channel = Optional.empty();
    private boolean wasAway;
    private long token;

    public TransportBundleUpdate(
            MemberContext context,
            GroupState state,
            Membership membership,
            Peers peers,
            FrameSender sender,
            FailureDetector detector) {
        this.context = context;
        this.state = state;
        this.membership = membership;
        this.peers = peers;
        this.sender = sender;
        this.detector = detector;
    }

    /**
     * Starts releasing a transport whose bundle is about to be removed.
     *
     * @param over the channel that the group runs on, or on whose thread this member runs
     * @param gone completes with true when this member no longer uses the transport
     */
    void removing(UpdatableChannel over, CompletableFuture<Boolean> gone) {
        if (!context.isServing()) {
            context.finish(End.MUST_REJOIN, "its transport is being replaced");
            return;
        }
        removal = Optional.of(gone);
        channel = Optional.of(over);
        acknowledgedBy.clear();
        token++;
        long timeout = Math.min(TIMEOUT_NANOS, context.settings().timing().replaceNanos() / 2);
        long its = token;
        context.environment().after(timeout, () -> context.execute(() -> giveUp(its)));
        tick();
    }

    /**
     * Repeats the announcement to the nodes that have not acknowledged it, because it may have been lost. Also checks
     * again whether any acknowledgement is still needed, because some of these nodes may have died. Called at every
     * tick.
     */
    public void tick() {
        if (removal.isPresent()) {
            announce(context.now());
            // Runs as a separate task, because the current duty cycle would otherwise continue after the member has
            // been paused.
            context.execute(this::freezeIfAcknowledged);
        }
    }

    private void announce(long now) {
        for (Peer peer : peers.all()) {
            if (mustAcknowledge(peer) && peer.isOutboundUp()) {
                ByteWriter body = new ByteWriter()
                        .putLong(token)
                        .putLong(context.settings().timing().replaceNanos());
                sender.send(peer.id, FrameKind.AWAY, body, now);
            }
        }
    }

    /**
     * Records a node's acknowledgement that it won't mistake this member's closed port for a crash until this member
     * announces that it is back.
     */
    public void acknowledged(MemberId by, long its) {
        if (removal.isPresent() && its == token) {
            acknowledgedBy.add(by);
            freezeIfAcknowledged();
        }
    }

    /**
     * Returns true if an acknowledgement from the peer is still needed: the peer may be alive, has not acknowledged
     * yet, and is in the view, was in an earlier view, or has a link with this member.
     */
    private boolean mustAcknowledge(Peer peer) {
        boolean linked = peer.isOutboundUp() || peer.isInboundUp();
        return !peer.isGone() && !acknowledgedBy.contains(peer.id) && (peer.isMember() || peer.hasDeparted() || linked);
    }

    private void freezeIfAcknowledged() {
        boolean alone = state.view().size() == 1;
        if (removal.isPresent() && (alone || peers.all().stream().noneMatch(this::mustAcknowledge))) {
            freeze(removal.get());
        }
    }

    private void freeze(CompletableFuture<Boolean> gone) {
        removal = Optional.empty();
        wasAway = true;
        LOG.info("group={} member={} is paused while its transport is replaced", context.name(), context.self());
        context.status().state(Group.State.BLOCKED, "the transport is being replaced at this node");
        UpdatableChannel over = channel.orElseThrow();
        if (context.executor().isOn(over)) {
            // After this call, no code of this member runs until the next version of the transport opens.
            over.freeze();
            gone.complete(true);
        } else {
            over.freezeSoon().thenRun(() -> gone.complete(true));
        }
    }

    /**
     * Ends this member if the update with the given token is still waiting for acknowledgements at its timeout. The
     * token is checked because the current update may be a later one.
     */
    private void giveUp(long its) {
        if (removal.isPresent() && its == token) {
            String silent = peers.all().stream()
                    .filter(this::mustAcknowledge)
                    .map(peer -> peer.id.toString())
                    .toList()
                    .toString();
            membership.endUnlessAlone("its transport is being replaced, and " + silent
                    + " did not acknowledge that its port will close temporarily");
        }
    }

    /** Announces to the other members that this member will deliberately be silent for at most {@code maxNanos}. */
    public void announcePause(long maxNanos) {
        // During an update of the transport, the other members already expect this member to be silent for longer.
        if (removal.isEmpty()) {
            sender.toMembers(FrameKind.PAUSE, new ByteWriter().putLong(maxNanos), context.now());
        }
    }

    /**
     * Handles and acknowledges another node's announcement that it closes its port for an update, or that it is back.
     */
    public void announced(Peer from, ByteReader in, long nowNanos) {
        long its = in.getLong();
        long most = in.getLong();
        in.atEnd();
        from.announcedAway(most > 0);
        detector.pauseAnnounced(from, most, nowNanos);
        sender.send(from.id, FrameKind.AWAY_HEARD, new ByteWriter().putLong(its), nowNanos);
    }

    /** Announces to a peer whose link has come up that this member is back after an update of its transport. */
    public void linked(MemberId peer) {
        if (wasAway && removal.isEmpty()) {
            sender.send(peer, FrameKind.AWAY, new ByteWriter().putLong(token).putLong(0), context.now());
        }
    }

    /** Completes the pending removal, if any. Called when the member has ended. */
    public void close() {
        removal.ifPresent(gone -> gone.complete(true));
        removal = Optional.empty();
    }
}
