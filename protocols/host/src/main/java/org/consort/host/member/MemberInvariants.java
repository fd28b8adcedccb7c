package org.consort.host.member;

import java.util.Optional;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.host.base.runtime.Invariants;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.context.Phase;
import org.consort.host.kernel.peers.Peer;
import org.consort.host.kernel.state.GroupState;
import org.consort.internal.InvariantViolation;

/** States how the parts of a member have to agree with each other in each phase. Only a simulation checks this. */
final class MemberInvariants implements Invariants {
    private final Parts parts;
    private final MemberContext context;
    private final GroupState state;

    /** The position at the previous check of a member that was serving. */
    private long epoch;

    private long index;

    MemberInvariants(Parts parts) {
        this.parts = parts;
        this.context = parts.context;
        this.state = parts.state;
    }

    @Override
    public MemberId member() {
        return context.self();
    }

    @Override
    public boolean hasEnded() {
        return context.hasEnded();
    }

    @Override
    public void check() {
        Optional<Throwable> bug = context.bug();
        if (bug.isPresent()) {
            throw new IllegalStateException(bug.get().toString(), bug.get());
        }
        if (context.isFailing()) {
            // The state may be broken, but the member handles no more events.
            return;
        }
        InvariantViolation.check(!parts.sender.hasSentAfterClose(), "it sends after it has ended");
        Phase phase = context.phase();
        boolean receives = phase == Phase.RECEIVING || phase == Phase.REPLACING;
        InvariantViolation.check(
                parts.joiner.receiver().isPresent() == receives, "the state transfer does not match the phase");
        switch (phase) {
            case READING, SEARCHING, RECEIVING -> checkWithoutLog();
            case ENDED -> checkEnded();
            case REPLACING ->
                InvariantViolation.check(!state.hasProtocol(), "a log that is being replaced still votes");
            case RECOVERING -> checkRecovering();
            case SERVING -> checkServing();
        }
    }

    private void checkEnded() {
        checkWithoutLog();
        InvariantViolation.check(parts.paths.isClosed(), "a member that has ended has an open channel");
    }

    private void checkWithoutLog() {
        InvariantViolation.check(
                !state.hasProtocol() && parts.epochs.retired() == 0, "a protocol runs without a view or a log");
        InvariantViolation.check(
                !parts.storage.isDurable() && !parts.storage.hasOpenLog(),
                "a log is open without a view or a recovery");
        InvariantViolation.check(parts.sponsor.transfers() == 0, "a node that has no state sends it");
    }

    private void checkRecovering() {
        // A node whose protocol has failed can't begin a log for a state that it has received.
        InvariantViolation.check(
                !state.hasProtocol() || parts.storage.isDurable(), "a protocol recovers without a log");
        InvariantViolation.check(!state.view().contains(context.self()), "a node is in its view, but does not serve");
        InvariantViolation.check(
                !state.hasProtocol() || parts.epochs.number() == state.epoch(),
                "the protocol recovers epoch %d, and the state is in epoch %d",
                parts.epochs.number(),
                state.epoch());
    }

    private void checkServing() {
        View view = state.view();
        InvariantViolation.check(state.hasProtocol(), "a member has no protocol");
        InvariantViolation.check(!parts.applier.isApplying(), "a member serves a half-applied entry");
        InvariantViolation.check(view.contains(context.self()), "a member is not in its own view");
        InvariantViolation.check(
                view.index() <= state.lastIndex(), "view at %d, log up to %d", view.index(), state.lastIndex());
        InvariantViolation.check(state.epoch() >= epoch, "epoch %d after epoch %d", state.epoch(), epoch);
        InvariantViolation.check(state.lastIndex() >= index, "index %d after index %d", state.lastIndex(), index);
        epoch = state.epoch();
        index = state.lastIndex();
        InvariantViolation.check(!state.stack().isInMemory() || !state.isDurable(), "a group in memory writes a log");
        InvariantViolation.check(parts.retained.index() == 0, "a member still retains an earlier state");
        checkPeers(view);
    }

    private void checkPeers(View view) {
        int peers = parts.peers.members().size();
        InvariantViolation.check(peers == view.size() - 1, "%d peers in a view of %d", peers, view.size());
        for (Member member : view.members()) {
            Peer peer = parts.peers.find(member.id());
            InvariantViolation.check(
                    member.id().equals(context.self()) || peer != null && peer.isMember(),
                    "a member of the view is not monitored");
        }
    }
}
