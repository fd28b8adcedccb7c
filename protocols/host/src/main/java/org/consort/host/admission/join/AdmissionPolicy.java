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
 * The rules by which a member decides on a join request. {@link #refusal} checks whether a node may join at all, and
 * {@link #delay} whether it may join now. The joiner shows the reason to its operator and repeats its request. The
 * rules do not apply to a node that bootstraps the group. Runs on the group's thread.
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

    /** Returns the reason why the joiner may not join until an operator changes something, or empty if it may join. */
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

    /**
     * Returns the reason why a node that restarts from its log may not join, which is a missing or incompatible module,
     * or empty if it may join.
     */
    public Optional<String> refusal(LogAnnouncement node) {
        return moduleMismatch(node.protocols(), node.abstractions());
    }

    /** Returns the reason why an acceptable joiner has to wait, or empty if it may join now. */
    Optional<String> delay(MemberId id, long nowNanos) {
        long wait = backoff.waitNanos(id.name(), nowNanos);
        if (wait > 0) {
            // The time is given in whole seconds, because the joiner logs every change of the message.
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
            // The joiner has to wait, because between the entry that decided the change and the next epoch, the current
            // state belongs to neither epoch.
            return Optional.of("the group's stack is changing");
        }
        return state.missingModel();
    }

    /** Returns the reason why the group is blocked, or empty if it is not blocked. */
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

    /**
     * Returns the reason for rejecting a joiner whose log on disk belongs to another group, or empty if that is not the
     * case.
     */
    Optional<String> otherLog(JoinRequest request) {
        return RecoveryPolicy.decide(request.copy(), context.self().name(), state.describeWithOrigin())
                .refusal();
    }

    /**
     * Describes a protocol or model that the joiner lacks, or has only in a version that is incompatible with the
     * group. Returns empty if there is none.
     */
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
     * Returns the reason why the group could not run with the joiner in its view, or empty if it could. The result may
     * change during a state transfer.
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
