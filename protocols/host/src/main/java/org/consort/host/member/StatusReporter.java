package org.consort.host.member;

import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.Group.Condition;
import org.consort.Group.Condition.Kind;
import org.consort.View;
import org.consort.host.context.ForceAdvice;
import org.consort.host.context.MemberContext;
import org.consort.host.context.MemberContext.Phase;
import org.consort.host.context.MembershipListener;
import org.consort.host.join.Sponsor;
import org.consort.host.membership.CrashReports;
import org.consort.host.merge.PartitionMerge;
import org.consort.host.ordering.Backpressure;
import org.consort.host.ordering.OrderingWatchdog;
import org.consort.host.recovery.RemainingCopies;
import org.consort.host.recovery.Replicas;
import org.consort.host.state.GroupState;
import org.consort.host.storage.LogStorage;
import org.consort.host.update.ModelBundleUpdates;
import org.consort.spi.protocol.VoterSet;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Derives what users see, the {@link org.consort.host.context.GroupStatus}, from the changes of the membership and from
 * the warnings of the parts. Group's thread.
 */
final class StatusReporter implements MembershipListener {

    private static final Logger LOG = LoggerFactory.getLogger(StatusReporter.class);

    private final MemberContext context;
    private final GroupState state;
    private final LogStorage storage;
    private final OrderingWatchdog orderingWatchdog;
    private final Backpressure backpressure;
    private final PartitionMerge merge;
    private final Replicas replicas;
    private final Sponsor sponsor;
    private final CrashReports crashReports;
    private final RemainingCopies remainingCopies;
    private final ModelBundleUpdates modelUpdates;
    private String policyWarning = "";
    private String voterWarning = "";
    private String storeWarning = "";

    StatusReporter(
            MemberContext context,
            GroupState state,
            LogStorage storage,
            OrderingWatchdog orderingWatchdog,
            Backpressure backpressure,
            PartitionMerge merge,
            Replicas replicas,
            Sponsor sponsor,
            CrashReports crashReports,
            RemainingCopies remainingCopies,
            ModelBundleUpdates modelUpdates) {
        this.context = context;
        this.state = state;
        this.storage = storage;
        this.orderingWatchdog = orderingWatchdog;
        this.backpressure = backpressure;
        this.merge = merge;
        this.replicas = replicas;
        this.sponsor = sponsor;
        this.crashReports = crashReports;
        this.remainingCopies = remainingCopies;
        this.modelUpdates = modelUpdates;
    }

    @Override
    public void joined(View view, Arrival how) {
        context.notes().wasWith(List.of());
        context.status().voters(state.voters().ids());
        context.status().leader(state.protocol().leader(view));
        context.status()
                .entered(
                        view,
                        state.namedStack(),
                        state.epoch(),
                        state.protocol().statistics());
        // Only the founder of a durable group uses the names in its policy.
        policyWarning = state.isDurable() && view.policy() == context.settings().policy()
                ? ""
                : context.settings().policyWarning(view);
        if (!policyWarning.isEmpty()) {
            LOG.warn("CONSORT-H117 group={} member={} {}", context.name(), context.self(), policyWarning);
        }
        if (!policyWarning.isEmpty() || how == Arrival.RECOVERED) {
            report();
        }
        checkVoters();
    }

    /** Called when the voters or the view have changed. */
    void checkVoters() {
        context.status().voters(state.voters().ids());
        if (context.status().state() != Group.State.JOINING) {
            String before = voterWarning;
            voterWarning = voterWarning(state.voters(), state.view());
            if (!voterWarning.equals(before)) {
                report();
            }
        }
    }

    private static String voterWarning(VoterSet voters, View view) {
        Set<String> missing = new TreeSet<>(voters.awaited(view));
        missing.removeIf(name -> view.member(name).isPresent());
        voters.ids().stream()
                .filter(voter -> voter.memberOf(view).isEmpty())
                .forEach(voter -> missing.add(voter.name()));
        if (missing.isEmpty()) {
            return "";
        }
        String advice = missing.stream()
                .filter(name -> view.member(name).isPresent())
                .findFirst()
                .map(name -> name + " runs with another disk. If the old one is lost, run 'consort voters replace "
                        + name + "'")
                .orElse(
                        voters.stage() == VoterSet.Stage.GROWING && View.forces(view.line()) > 0
                                ? "Start the missing nodes, but move any logs from before the force away"
                                : "Start the missing nodes, or replace them with 'consort voters'");
        return "missing voters: " + String.join(", ", missing) + ". Further failures that the group can bear: "
                + view.failureTolerance(voters.ids()) + ". " + advice;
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

    /** Reports a nearly full store, unless a model has its own limit, to which the budget does not apply. */
    void checkStore(boolean hasOwnLimit) {
        String warning = hasOwnLimit ? "" : context.memory().warning();
        if (!warning.equals(storeWarning) && context.status().state() == Group.State.ACTIVE) {
            storeWarning = warning;
            report();
        }
    }

    /** Reports a stall as soon as it has lasted long enough. */
    void checkStall() {
        if (!state.stalled().isEmpty() && context.status().state() == Group.State.ACTIVE) {
            report();
        }
    }

    /** Reports whether the group can continue, and why not, or what else an operator has to know. */
    void report() {
        if (context.phase() == Phase.JOINING
                || state.isBrieflyStalled() && context.status().state() == Group.State.ACTIVE) {
            return;
        }
        String stalled = state.stalled();
        String trouble = storage.warning();
        String stopped = orderingWatchdog.warning();
        String blocked = "";
        if (!stalled.isEmpty()) {
            blocked = stalled + (trouble.isEmpty() ? advice() : ". " + trouble);
        } else if (!stopped.isEmpty()) {
            boolean isFounding = state.voters().stage() == VoterSet.Stage.FOUNDING;
            String cause = isFounding ? "writes wait until all of static.members have a vote" : stopped;
            blocked = trouble.isEmpty() ? cause + (voterWarning.isEmpty() ? "" : "; " + voterWarning) : trouble;
        }
        List<Condition> conditions = Stream.of(
                        new Condition(Kind.UNAVAILABLE, blocked),
                        new Condition(Kind.DISK_FAILING, trouble),
                        new Condition(Kind.OTHER_GROUP, replicas.warning()),
                        new Condition(Kind.OTHER_GROUP, merge.warning()),
                        new Condition(
                                Kind.TRANSFER_FAILING, modelUpdates.warning().orElseGet(sponsor::warning)),
                        new Condition(Kind.SLOW_CALLBACKS, backpressure.warning()),
                        new Condition(Kind.POLICY_DIFFERS, policyWarning),
                        new Condition(Kind.VOTER_MISSING, voterWarning),
                        new Condition(Kind.STORE_NEARLY_FULL, storeWarning))
                .filter(condition -> !condition.message().isEmpty())
                .toList();
        context.status().state(blocked.isEmpty() ? Group.State.ACTIVE : Group.State.BLOCKED, conditions);
    }

    /** What an operator can do about a stall, to be appended to its reason; empty if there is nothing. */
    private String advice() {
        String denial = merge.denial();
        if (!denial.isEmpty()) {
            return "; " + denial;
        }
        if (state.forceable().isEmpty()) {
            return "";
        }
        if (state.isDurable()) {
            return replicas.forceAdvice();
        }
        return ". " + crashReports.missingReports()
                + new ForceAdvice(context.name(), state.namedStack())
                        .text(remainingCopies.withoutFiles(), remainingCopies.unheard());
    }
}
