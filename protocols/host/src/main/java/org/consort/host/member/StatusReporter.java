package org.consort.host.member;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.consort.Group;
import org.consort.Group.Condition.Kind;
import org.consort.GroupSettings;
import org.consort.Statistics;
import org.consort.View;
import org.consort.VoterId;
import org.consort.host.base.metrics.Conditions;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.context.MembershipListener;
import org.consort.host.kernel.ordering.OrderingWatchdog;
import org.consort.host.kernel.state.GroupState;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.Timelines;
import org.consort.spi.protocol.VoterSet;
import org.slf4j.Logger;

/**
 * Derives the status that users see, the {@link org.consort.host.kernel.context.GroupStatus}, from the changes of the
 * membership, and from stalls, voters and security settings. Other components raise their {@link Conditions}
 * themselves. Runs on the group's thread.
 */
final class StatusReporter implements MembershipListener {

    private static final Logger LOG = PlainTextLogger.of(StatusReporter.class);

    private final MemberContext context;
    private final GroupState state;
    private final MemberLogs logs;
    private final OrderingWatchdog orderingWatchdog;
    private final Supplier<String> advice;
    private final Conditions.Source policyDiffers;
    private final Conditions.Source voterMissing;
    private final Conditions.Source notVoting;
    private final Conditions.Source storeNearlyFull;
    private final Conditions.Source securityTransition;
    private final Conditions.Source securityNotApplied;
    private final TransportConditions transports;
    private boolean hasJoined;

    /** @param advice supplies advice for the operator on a stall, to be appended to its reason */
    StatusReporter(
            MemberContext context,
            GroupState state,
            MemberLogs logs,
            OrderingWatchdog orderingWatchdog,
            Supplier<String> advice) {
        this.context = context;
        this.state = state;
        this.logs = logs;
        this.orderingWatchdog = orderingWatchdog;
        this.advice = advice;
        this.policyDiffers = context.conditions().source(Kind.POLICY_DIFFERS);
        this.voterMissing = context.conditions().source(Kind.VOTER_MISSING);
        this.notVoting = context.conditions().source(Kind.NOT_VOTING);
        this.storeNearlyFull = context.conditions().source(Kind.STORE_NEARLY_FULL);
        this.securityTransition = context.conditions().source(Kind.SECURITY_TRANSITION);
        this.securityNotApplied = context.conditions().source(Kind.SECURITY_NOT_APPLIED);
        this.transports = new TransportConditions(context);
    }

    @Override
    public void joined(View view) {
        context.notes().wasWith(List.of());
        warnIfNotDurable();
        // The voters are reported before the node becomes active, so that it never looks ready while it has no vote
        // yet.
        reportVoters();
        context.status().leader(state.protocol().leader(view));
        context.status()
                .entered(
                        view,
                        state.namedStack(),
                        state.epoch(),
                        state.protocol().statistics());
        hasJoined = true;
        // In a durable group, only the bootstrap node uses static.members, so different names cause no warning.
        String policyWarning =
                state.isDurable() && view.policy() == context.settings().policy()
                        ? ""
                        : context.settings().policyWarning(view);
        if (!policyWarning.isEmpty()) {
            LOG.warn("CONSORT-H117 group={} member={} {}", context.name(), context.self(), policyWarning);
        }
        policyDiffers.set(policyWarning);
        report();
    }

    /** A joiner adopts the group's stack, so a rolling restart with a new setting does not make the group durable. */
    private void warnIfNotDurable() {
        GroupSettings configured = context.group().requestedSettings();
        String storage = configured.settings().getOrDefault(configured.protocol() + ".storage", "");
        if (!context.status().hasJoined()
                && storage.equalsIgnoreCase("durable")
                && state.stack().isInMemory()) {
            LOG.warn(
                    "CONSORT-H128 group={} runs in memory, on \"{}\", although this node is configured to be durable."
                            + " Change the group's stack",
                    context.name(),
                    state.namedStack());
        }
    }

    /**
     * Updates the voters and the missing voters in the status. Called when the voters or the view have changed, and at
     * every tick while this node is a member.
     */
    void checkVoters() {
        if (context.status().state() == Group.State.JOINING) {
            List<VoterId> voters = state.voters().ids();
            Optional<View> last = context.status().view();
            List<VoterId> outside = voters.stream()
                    .filter(voter -> last.flatMap(voter::memberOf).isEmpty())
                    .toList();
            context.status().voters(voters, outside);
        } else {
            reportVoters();
        }
    }

    private void reportVoters() {
        VoterSet voters = state.voters();
        List<VoterId> missing = logs.missingVoters(context.now());
        context.status().voters(voters.ids(), missing);
        Set<String> names = new TreeSet<>(voters.awaited(state.view()));
        voters.ids().forEach(voter -> names.remove(voter.name()));
        missing.forEach(voter -> names.add(voter.name()));
        String warning = names.isEmpty()
                ? ""
                : "missing voters: " + String.join(", ", names) + ". Further failures that the group can tolerate: "
                        + state.view().failureTolerance(voters.ids(), missing) + ". " + voterAdvice(names);
        if (names.contains(context.self().name())) {
            notVoting.set(warning);
        } else {
            notVoting.set(awaitsVote(voters) ? "this node can't vote until its log is on disk" : "");
        }
        voterMissing.set(warning);
    }

    /**
     * Returns true if this member may be about to become a voter, although neither the voters nor a setting has its
     * name yet.
     */
    private boolean awaitsVote(VoterSet voters) {
        if (voters.ids().isEmpty()) {
            // A joiner does not know the voters at first.
            return state.isDurable() && !state.isOnDisk();
        }
        return voters.stage() != VoterSet.Stage.FIXED
                && state.view().policy() != View.Policy.STATIC
                && !voters.ids().contains(context.voterId());
    }

    private String voterAdvice(Set<String> missing) {
        VoterSet voters = state.voters();
        View view = state.view();
        List<String> present =
                missing.stream().filter(name -> view.member(name).isPresent()).toList();
        for (VoterId voter : voters.ids()) {
            if (present.contains(voter.name()) && voter.memberOf(view).isEmpty()) {
                return voter.name() + " runs with another disk. If its old disk is lost, run 'consort voters replace "
                        + voter.name() + "', or in an application use GroupAdmin.changeVoters or the Actuator endpoint";
            }
        }
        if (present.size() == missing.size()) {
            return "The log of " + String.join(", ", present)
                    + " is not on disk yet. Wait before you stop another node, and check the disk if this persists";
        }
        return voters.stage() == VoterSet.Stage.GROWING && Timelines.forces(view.timeline()) > 0
                ? "Start the missing nodes, but first move away logs that were written before the group was forced"
                : "Start the missing nodes, or replace them with 'consort voters'";
    }

    @Override
    public void viewInstalled(View view, View before, List<String> lost) {
        context.status().installed(view);
        checkVoters();
    }

    @Override
    public void epochBegan(View view, Cause cause) {
        if (cause == Cause.FORCED) {
            context.status().installed(view);
        } else if (cause == Cause.MIGRATED) {
            context.status().moved(view, state.mainPath().transport);
        }
        context.status()
                .stackChanged(
                        state.namedStack(), state.epoch(), state.protocol().statistics());
    }

    /** Raises a warning if a store is full or nearly full, and clears the warning otherwise. */
    void checkStore() {
        storeNearlyFull.set(context.memory().warning());
    }

    /**
     * Reports a transition between security levels, secrets that can't be applied, and certificates. Called at every
     * tick.
     */
    void checkSecurity() {
        securityTransition.set(context.security().transitionWarning());
        securityNotApplied.set(context.security().unappliedWarning());
        transports.check();
    }

    /** Adds the statistics of the certificates. May be called on any thread. */
    void describe(Statistics.Builder into) {
        transports.describe(into);
    }

    /** Reports a stall as soon as it has lasted long enough. */
    void checkStall() {
        if (!state.stalled().isEmpty() && context.status().state() == Group.State.ACTIVE) {
            report();
        }
    }

    /** Updates the group's state to active or blocked, with the reason if it is blocked. */
    void report() {
        // Nothing is reported before the join, because the protocol may stall as it starts, before users can get the
        // view.
        if (!hasJoined || state.isBrieflyStalled() && context.status().state() == Group.State.ACTIVE) {
            return;
        }
        String stalled = state.stalled();
        String trouble = context.conditions().message(Kind.DISK_FAILING);
        String stopped = orderingWatchdog.warning();
        String blocked = "";
        if (!stalled.isEmpty()) {
            blocked = stalled + (trouble.isEmpty() ? advice.get() : ". " + trouble);
        } else if (!stopped.isEmpty()) {
            boolean isBootstrapping = state.voters().stage() == VoterSet.Stage.BOOTSTRAPPING;
            String cause = isBootstrapping ? "writes wait until all nodes in static.members have a vote" : stopped;
            // The cause comes last, because it may end with the advice to force the group.
            blocked = trouble.isEmpty()
                    ? (voterMissing.isRaised() ? voterMissing.message() + "; " : "") + cause
                    : trouble;
        }
        context.status().state(blocked.isEmpty() ? Group.State.ACTIVE : Group.State.BLOCKED, blocked);
    }
}
