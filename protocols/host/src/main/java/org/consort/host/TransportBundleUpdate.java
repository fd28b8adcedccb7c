package org.consort.host;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.consort.MemberId;
import org.consort.host.network.ReplaceableChannel;
import org.consort.host.peers.Peer;
import org.consort.host.wire.FrameKind;
import org.consort.spi.ByteWriter;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Updates the transport while the member runs. The port is closed only when every node that could take that for a crash has acknowledged
 * that it won't. If one does not, this member ends instead, and then the closed port tells the truth. Group's thread.
 */
final class TransportBundleUpdate {

    private static final Logger LOG = LoggerFactory.getLogger(TransportBundleUpdate.class);
    private static final long TIMEOUT_NANOS = 5_000_000_000L;

    private final LocalMember local;
    private final Set<MemberId> heard = new HashSet<>();
    private Optional<CompletableFuture<Boolean>> going = Optional.empty();
    private List<ReplaceableChannel> channels = List.of();
    private boolean wasAway;
    private long token;

    TransportBundleUpdate(LocalMember local) {
        this.local = local;
    }

    /**
     * The transport is about to be removed.
     *
     * @param over the channels that the group runs on, or this member runs on
     * @param gone completes with true when nothing of this member uses it any more
     */
    void goes(List<ReplaceableChannel> over, CompletableFuture<Boolean> gone) {
        if (local.phase() != LocalMember.Phase.MEMBER) {
            local.finish(LocalMember.End.RENEWED, "its transport is being replaced");
            return;
        }
        going = Optional.of(gone);
        channels = over;
        heard.clear();
        token++;
        long timeout = Math.min(TIMEOUT_NANOS, local.host.settings().replaceNanos() / 2);
        long its = token;
        local.host.environment().after(timeout, () -> local.execute(() -> giveUp(its)));
        tick();
    }

    /**
     * Called at every tick. Repeats the announcement to nodes that have not acknowledged it, since it may be lost. Checks again who is
     * missing, since some of them may have died.
     */
    void tick() {
        if (going.isPresent()) {
            tell(local.now());
            // Not from within a duty cycle, which would continue with parts that are paused then.
            local.execute(this::look);
        }
    }

    private void tell(long now) {
        for (Peer peer : local.peers.all()) {
            if (concerns(peer) && peer.outUp) {
                ByteWriter body = new ByteWriter()
                        .putLong(token)
                        .putLong(local.host.settings().replaceNanos());
                local.sender.send(peer.id, FrameKind.AWAY, body, now);
            }
        }
    }

    /** A node no longer takes a closed port here for a crash, until it is told that this member is back. */
    void acknowledged(MemberId by, long its) {
        if (going.isPresent() && its == token) {
            heard.add(by);
            look();
        }
    }

    /**
     * Whether a node knows this member, may be alive, and has not acknowledged yet. It is in the view, was in an earlier one, or is linked
     * for another reason.
     */
    private boolean concerns(Peer peer) {
        boolean linked = peer.outUp || peer.inUp;
        return !peer.isGone() && !heard.contains(peer.id) && (peer.member || peer.departed || linked);
    }

    private void look() {
        boolean alone = local.view().size() == 1;
        if (going.isPresent() && (alone || local.peers.all().stream().noneMatch(this::concerns))) {
            freeze(going.get());
        }
    }

    private void freeze(CompletableFuture<Boolean> gone) {
        going = Optional.empty();
        wasAway = true;
        LOG.info("group={} member={} is paused while its transport is replaced", local.name(), local.self);
        local.host.group().state(org.consort.Group.State.BLOCKED, "the transport is being replaced at this node");
        CompletableFuture<?>[] elsewhere = channels.stream()
                .filter(channel -> !local.executor.isOn(channel))
                .map(ReplaceableChannel::freezeSoon)
                .toArray(CompletableFuture[]::new);
        // Last: from then on, nothing of this member runs.
        channels.stream().filter(local.executor::isOn).forEach(ReplaceableChannel::freeze);
        var unused = CompletableFuture.allOf(elsewhere).thenRun(() -> gone.complete(true));
    }

    /** The timeout of one update has passed. The current update may be a later one. */
    private void giveUp(long its) {
        if (going.isPresent() && its == token) {
            String silent = local.peers.all().stream()
                    .filter(this::concerns)
                    .map(peer -> peer.id.toString())
                    .toList()
                    .toString();
            local.protocolUpdate.vanish("its transport is being replaced, and " + silent
                    + " did not acknowledge that a closed port proves nothing");
        }
    }

    /** True from the announcement to the others until the transport is removed. */
    boolean isGoing() {
        return going.isPresent();
    }

    /** The next transport is available, and the group's thread runs again. */
    void back() {
        local.membership.tellState();
    }

    /** A link is up. A node that was told that this member is away is told that it is back. */
    void linked(MemberId peer) {
        if (wasAway && going.isEmpty()) {
            local.sender.send(
                    peer, FrameKind.AWAY, new ByteWriter().putLong(token).putLong(0), local.now());
        }
    }

    /** The member has ended. */
    void close() {
        going.ifPresent(gone -> gone.complete(true));
        going = Optional.empty();
    }
}
