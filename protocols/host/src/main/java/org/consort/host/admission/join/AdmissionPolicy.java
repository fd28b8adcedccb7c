package org.consort.host.admission.join;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.host.admission.policy.RecoveryPolicy;
import org.consort.host.base.wire.JoinRequest;
import org.consort.host.base.wire.LogAnnouncement;
import org.consort.host.base.wire.ModuleVersion;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.context.MembershipListener;
import org.consort.host.kernel.context.RejoinBackoff;
import org.consort.host.kernel.membership.PeerLinks;
import org.consort.host.kernel.membership.PeerSummary;
import org.consort.host.kernel.state.GroupState;
import org.consort.spi.protocol.ProtocolFactory;

/**
 * The rules by which a member admits a joiner. {@link #refusal} says whether a node may join at all, and {@link #delay}
 * whether it may do so now. The joiner shows the reason to its operator, and asks again. The rules do not apply to a
 * node that bootstraps the group. Group's thread.
 */
public final class AdmissionPolicy implements MembershipListener {

    private final MemberContext context;
    private final GroupState state;
    private final PeerLinks peers;

    private final RejoinBackoff backoff;

    public AdmissionPolicy(MemberContext context, GroupState state, PeerLinks peers) {
        this.context = context;
        this.state = state;
        this.peers = peers;

        this.backoff = context.settings().rejoinBackoff();
    }

    /** Why this node may not join until an operator changes something; empty if it may. */
    Optional<String> refusal(JoinRequest request, View view) {
        Optional<String> lacking =
                otherLog(request).or(() -> moduleMismatch(request.protocols(), request.abstractions()));
        if (lacking.isPresent()) {
            return lacking;
        }
        MemberId id = request.joiner().id();
        boolean alive = view.member(id.name()).filter(m -> isAlive(m, request)).isPresent();
        if (alive) {
            Member holder = view.member(id.name()).orElseThrow();
            return Optional.of("a member named '" + id.name() + "' is alive at " + holder.addresses()
                    + ": give each node a unique name");
        }
        return refusedByGroup(request.joiner(), view);
    }

    /** Which module a node that restarts from its log has to install. */
    public Optional<String> refusal(LogAnnouncement node) {
        return moduleMismatch(node.protocols(), node.abstractions());
    }

    /** Why a node that may join has to wait; empty if it need not. */
    Optional<String> delay(MemberId id, long nowNanos) {
        long wait = backoff.waitNanos(id.name(), nowNanos);
        if (wait > 0) {
            // In whole seconds, since the joiner logs each change of the reason.
            return Optional.of("'" + id.name() + "' joined and left too often; it may join again in "
                    + (wait / 1_000_000_000 + 1) + " s");
        }
        if (context.isEjected()) {
            return Optional.of(context.self() + " is leaving, " + context.ejection());
        }
        Optional<String> blockage = blockage();
        if (blockage.isPresent()) {
            return blockage;
        }
        if (state.isEpochEnding()) {
            // Between the entry that decided the change and the next epoch, the current state belongs to neither epoch.
            return Optional.of("the group's stack is changing");
        }
        return state.missingModel();
    }

    /** Why the group is blocked; empty if it is not. */
    Optional<String> blockage() {
        return state.stalled().isEmpty()
                ? Optional.empty()
                : Optional.of(
                        "the group can't continue now: " + context.status().stateDetail());
    }

    @Override
    public void viewInstalled(View view, View before, List<String> lost) {
        for (String name : lost) {
            backoff.recordFailure(name, context.now());
        }
        view.members().forEach(member -> backoff.recordReturn(member.name(), context.now()));
    }

    /** Why the joiner's log on disk belongs to another group; empty if it does not. */
    Optional<String> otherLog(JoinRequest request) {
        return RecoveryPolicy.decide(request.copy(), context.self().name(), state.describe())
                .refusal();
    }

    /** What the joiner needs, but does not have, or has only in a version that the group does not understand. */
    private Optional<String> moduleMismatch(List<String> protocols, List<String> abstractions) {
        ProtocolFactory protocol = state.stack().factory();
        Optional<ModuleVersion> joiners = ModuleVersion.find(protocol.type(), protocols);
        if (joiners.isEmpty()) {
            return Optional.of("the group runs on protocol '" + protocol.type() + "'; the joiner has " + protocols
                    + ": install it there");
        }
        Optional<String> clash = joiners.get().mismatch("the joiner's protocol", protocol.wire());
        if (clash.isPresent()) {
            return clash;
        }
        return state.levels().refusal(ModuleVersion.byName(abstractions));
    }

    private boolean isAlive(Member holder, JoinRequest request) {
        if (holder.id().equals(context.self())) {
            return true;
        }

        boolean sameAddress = holder.addresses().equals(request.joiner().addresses());
        return peers.find(holder.id()).filter(PeerSummary::isAlive).isPresent() && !sameAddress;
    }

    /**
     * Why the group can't work with the joiner in the view; empty if it can. The answer may change during a transfer.
     */
    Optional<String> refusedByGroup(Member joiner, View view) {
        Optional<String> tooSmall = context.memory().refusal(joiner);
        if (tooSmall.isPresent()) {
            return tooSmall;
        }
        List<Member> members = new ArrayList<>(view.members());
        members.removeIf(member -> member.name().equals(joiner.name()));
        members.add(joiner);
        View next = new View(
                view.timeline(),
                view.number() + 1,
                state.lastIndex() + 1,
                view.policy(),
                view.quorumOf(),
                view.nextOrdinal() + 1,
                members);
        try {
            context.guard().validate(state.stack().factory(), state.stack().settings(), next);
            return Optional.empty();
        } catch (IllegalArgumentException e) {
            return Optional.of("the protocol can't run with another member: " + e.getMessage());
        }
    }
}
