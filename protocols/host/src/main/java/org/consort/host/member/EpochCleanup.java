package org.consort.host.member;

import org.consort.View;
import org.consort.host.base.wire.Heartbeat;
import org.consort.host.change.update.ProtocolBundleUpdate;
import org.consort.host.durable.storage.LogStorage;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.context.MembershipListener;
import org.consort.host.kernel.epochs.Epochs;
import org.consort.host.kernel.peers.NetworkPaths;
import org.consort.host.kernel.peers.Peer;
import org.consort.host.kernel.peers.Peers;

/**
 * Releases the protocol instances, network paths and log files of past epochs, once no member needs them any more. Runs
 * on the group's thread.
 */
final class EpochCleanup implements MembershipListener {

    private final MemberContext context;
    private final Epochs epochs;
    private final Peers peers;
    private final NetworkPaths paths;
    private final LogStorage storage;
    private final ProtocolBundleUpdate protocolUpdate;

    EpochCleanup(
            MemberContext context,
            Epochs epochs,
            Peers peers,
            NetworkPaths paths,
            LogStorage storage,
            ProtocolBundleUpdate protocolUpdate) {
        this.context = context;
        this.epochs = epochs;
        this.peers = peers;
        this.paths = paths;
        this.storage = storage;
        this.protocolUpdate = protocolUpdate;
    }

    /** Records the epoch that a peer reports in its heartbeat, and cleans up if that epoch is new. */
    void onHeartbeat(Peer from, Heartbeat heartbeat) {
        if (heartbeat.copy().epoch() > from.epoch()) {
            from.reachedEpoch(heartbeat.copy().epoch());
            tick();
        }
    }

    /**
     * Cleans up if all members have reached the current epoch. Called at every tick, and when a member reports that it
     * has begun a new epoch.
     */
    void tick() {
        boolean none = epochs.retired() == 0 && !paths.isLeaving() && !storage.hasOlder();
        boolean awaited = storage.isAwaited();
        if (none || !awaited && !storage.hasBegun()) {
            return;
        }
        for (Peer peer : peers.members()) {
            if (peer.epoch() < epochs.number()) {
                return;
            }
        }
        epochs.closeRetired();
        if (awaited) {
            // The old version of the protocol is released. Its log files are kept until the next version's log has
            // begun on disk.
            storage.closeOlder();
            protocolUpdate.tick(context.now());
            return;
        }
        paths.leave();
        storage.dropOlder();
        protocolUpdate.tick(context.now());
    }

    /**
     * After a forced change, closes the protocol instances of past epochs at once, because other members could rely on
     * their answers to continue. Their files are kept for a restart until the current epoch is on disk.
     */
    @Override
    public void epochBegan(View view, Cause cause) {
        if (cause != Cause.FORCED) {
            return;
        }
        epochs.closeRetired();
        storage.closeOlder();
    }
}
