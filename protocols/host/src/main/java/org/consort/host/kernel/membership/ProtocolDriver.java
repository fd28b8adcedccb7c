package org.consort.host.kernel.membership;

import java.util.List;
import java.util.Optional;
import org.consort.Delivery;
import org.consort.View;
import org.consort.host.base.metrics.GroupCounters.Count;
import org.consort.host.base.network.EarlyFrames;
import org.consort.host.base.network.FrameOrigin;
import org.consort.host.kernel.context.End;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.context.MembershipListener;
import org.consort.host.kernel.epochs.Epochs;
import org.consort.host.kernel.modules.ProtocolStandIn;
import org.consort.host.kernel.peers.FailureDetector;
import org.consort.host.kernel.peers.Peer;
import org.consort.host.kernel.peers.Peer.Fact;
import org.consort.host.kernel.peers.Peers;
import org.consort.host.kernel.submission.SubmissionPacer;
import org.consort.host.kernel.submission.SubmissionQueue;
import org.consort.spi.MalformedException;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.consort.spi.protocol.Protocol;

/**
 * Feeds the protocol instances with their input: incoming frames, the blocks that wait to be ordered, and events about
 * links and failures. Runs on the group's thread.
 */
public final class ProtocolDriver implements MembershipListener {

    private static final Delivery[] LEVELS = {Delivery.ATOMIC, Delivery.RELIABLE, Delivery.BEST_EFFORT};

    private static final long EARLY_LIMIT_BYTES = 1L << 24;

    private final MemberContext context;
    private final Epochs epochs;
    private final Peers peers;
    private final FailureDetector detector;
    private final SubmissionQueue submissions;
    private final SubmissionPacer pacer;
    private final EarlyFrames early = new EarlyFrames(EARLY_LIMIT_BYTES);

    public ProtocolDriver(
            MemberContext context,
            Epochs epochs,
            Peers peers,
            FailureDetector detector,
            SubmissionQueue submissions,
            SubmissionPacer pacer) {
        this.pacer = pacer;
        this.context = context;
        this.epochs = epochs;
        this.peers = peers;
        this.detector = detector;
        this.submissions = submissions;
    }

    /**
     * Passes a protocol frame to the instance of its epoch, or buffers it if that instance has not started yet. Ends
     * this member if the buffer is full.
     */
    public void frame(FrameOrigin frame, Slab slab, int offset, int length) {
        if (context.hasEnded()) {
            return;
        }
        Peer peer = peers.find(frame.from());
        if (peer != null && frame.epoch() == (int) epochs.number()) {
            peer.reachedEpoch(epochs.number());
        }
        Protocol protocol = epochs.protocolFor(frame);
        boolean waits = protocol instanceof ProtocolStandIn.Instance;
        if (protocol != null && !waits) {
            protocol.onFrame(frame.from(), slab, offset, length, context.now());
        } else if (context.isServing()
                && (waits || !epochs.hasBegun(frame.epoch()))
                && !early.add(frame, slab, offset, length)) {
            context.counters().add(Count.FRAMES_EARLY_LOST);
            context.finish(
                    End.EXCLUDED,
                    "the other members changed to another stack, and this member could not follow in time");
        }
    }

    /** Reports to a protocol instance that has just started which links are up. {@link #replayEarly} has to follow. */
    private void reportLinks(long now) {
        for (Peer peer : peers.members()) {
            if (peer.isReported(Fact.LINK_UP)) {
                epochs.protocol().orElseThrow().linkUp(peer.id, now);
            }
        }
    }

    /**
     * Replays the frames that arrived before their epoch had begun at this member. Only afterwards does it report the
     * suspected and crashed members to the new instance.
     */
    public void replayEarly(long now) {
        early.replay(this::earlyFrame);
        for (Peer peer : List.copyOf(peers.members())) {
            if (context.isServing()) {
                reportFailures(peer, epochs.protocol().orElseThrow(), now);
            }
        }
    }

    private void earlyFrame(FrameOrigin frame, Slab slab, int offset, int length) {
        try {
            frame(frame, slab, offset, length);
        } catch (MalformedException e) {
            context.counters().add(Count.FRAMES_BAD);
        }
    }

    private static void reportFailures(Peer peer, Protocol protocol, long now) {
        if (peer.isSuspected()) {
            protocol.suspect(peer.id, true, now);
        }
        if (peer.isReported(Fact.CRASHED)) {
            protocol.crashed(peer.id, now);
        }
        if (peer.isReported(Fact.DIED_IN_CONTACT)) {
            protocol.diedInContact(peer.id, now);
        }
        if (peer.isReported(Fact.NEVER_ENTERED)) {
            protocol.neverEntered(peer.id, now);
        }
    }

    /** Reports changes of the other members' status to the instances. */
    public void reportPeers(long now) {
        while (context.isServing() && peers.takeDirty()) {
            for (Peer peer : List.copyOf(peers.all())) {
                if (peer.isMember()) {
                    reportPeer(peer, now);
                }
            }
        }
    }

    private void reportPeer(Peer peer, long now) {
        if (peer.markReported(Fact.LINK_UP, peer.isOutboundUp())) {
            epochs.link(peer.id, peer.path(), peer.isOutboundUp(), now);
        }
        boolean suspect = detector.suspects(peer, now);
        if (peer.isMember() && peer.markReported(Fact.SUSPECTED, suspect)) {
            epochs.suspect(peer.id, suspect, now);
        }
        if (isUnreportedCrash(peer, Fact.CRASHED)) {
            epochs.crashed(peer.id, now);
        }
        if (peer.hasDiedInContact() && isUnreportedCrash(peer, Fact.DIED_IN_CONTACT)) {
            epochs.diedInContact(peer.id, now);
        }
        if (peer.hasNeverEntered() && isUnreportedCrash(peer, Fact.NEVER_ENTERED)) {
            epochs.neverEntered(peer.id, now);
        }
    }

    /**
     * Marks a fact about a crashed member as reported, and returns true if it is new. Membership is checked each time,
     * because each report may make the protocol install a view without the peer.
     */
    private static boolean isUnreportedCrash(Peer peer, Fact fact) {
        return peer.isMember() && peer.hasCrashed() && peer.markReported(fact, true);
    }

    /** Submits the waiting blocks to the protocol, as long as it accepts them. They carry this member's ordinal. */
    public void submitWaiting(int ordinal, long now) {
        Protocol protocol = epochs.protocolOrNull();
        // Nothing is submitted to an instance whose epoch has ended, because the waiting blocks belong to the next
        // epoch.
        if (protocol == null || epochs.isEnding()) {
            return;
        }

        int blockBytes = protocol.blockBytes();
        submissions.blockBytes(blockBytes);
        for (Delivery level : LEVELS) {
            while (protocol.canSubmit()) {
                // Only atomic messages are throttled, because a joiner only has to catch up with the log.
                boolean isLogged = level == Delivery.ATOMIC;
                int maxBytes = Math.min(blockBytes, isLogged ? pacer.allowedBytes(now) : Block.LIMIT_BYTES);
                Optional<Block> block = maxBytes == 0 ? Optional.empty() : submissions.take(level, ordinal, maxBytes);
                if (block.isEmpty()) {
                    break;
                }
                if (isLogged) {
                    pacer.submitted(block.get().length(), now);
                }
                protocol.submit(block.get());
            }
        }
        submissions.settle();
    }

    /** Releases the buffered frames of epochs that have not begun. */
    public void close() {
        early.close();
    }

    @Override
    public void epochBegan(View view, Cause cause) {
        reportLinks(context.now());
    }

    @Override
    public void protocolReplaced(View view) {
        reportLinks(context.now());
    }
}
