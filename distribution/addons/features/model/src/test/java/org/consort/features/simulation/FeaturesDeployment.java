package org.consort.features.simulation;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.feature.BundleArtifact;
import org.consort.feature.Deployment;
import org.consort.feature.Deployment.Action;
import org.consort.feature.Deployment.MemberResult;
import org.consort.feature.Deployment.Phase;
import org.consort.feature.Deployment.Step;
import org.consort.feature.FeatureSet;
import org.consort.feature.MemberStatus;
import org.consort.features.simulation.FeaturesRuntime.Call;
import org.consort.features.simulation.FeaturesRuntime.Operation;

/** Checks one deployment, by comparing its state in the log with what the runtimes really did. */
final class FeaturesDeployment {

    final FeatureSet before;

    /** The expected features if the deployment commits, computed from the request. Empty for a restore. */
    final Optional<FeatureSet> after;

    int refusedChunks;

    private final FeaturesChecker checker;
    private final Optional<String> feature;
    private final Map<Long, Integer> chunks = new HashMap<>();
    private final Map<MemberId, List<Call>> calls = new HashMap<>();

    /** The members that had a runtime when the transfer ended. */
    private final List<Member> voters = new ArrayList<>();

    private Deployment latest;
    private Optional<Deployment> decision = Optional.empty();
    private int maxPrimaries;

    FeaturesDeployment(FeaturesChecker checker, Deployment first, FeatureSet before, Optional<FeatureSet> after) {
        this.checker = checker;
        this.latest = first;
        this.before = before;
        this.after = after;
        boolean addsVersion = first.action() == Action.INSTALL || first.action() == Action.UPDATE;
        this.feature = addsVersion ? Optional.of(first.feature().split(":", -1)[1]) : Optional.empty();
        after.ifPresent(set -> require(
                first.totalBytes()
                        == set.bundles().stream()
                                .filter(each -> !before.bundles().contains(each))
                                .distinct()
                                .mapToLong(BundleArtifact::sizeBytes)
                                .sum(),
                "JarsOnce: wrong size of the transfer"));
    }

    Deployment latest() {
        return latest;
    }

    /**
     * Checks a chunk that was sent. A chunk may be resent only after some chunk was refused, because the chunks that
     * follow such a gap are ignored.
     */
    void sent(long chunk) {
        String bundle = FeaturesRequest.bundleOf(chunk);
        require(before.bundles().stream().noneMatch(each -> each.id().equals(bundle)), "JarsOnce: had " + bundle);
        require(chunks.merge(chunk, 1, Integer::sum) <= 1 + refusedChunks, "JarsOnce: repeats a part of " + bundle);
    }

    /**
     * Checks the deployment's new state when the first member has applied an entry. Returns true if that entry commits
     * the deployment.
     */
    boolean advanced(Deployment next, FeaturesReplica at) {
        latest = next;
        if (voters.isEmpty() && next.phase() == Phase.INSTALLING) {
            List<MemberId> ids =
                    at.features.members().stream().map(MemberStatus::member).toList();
            at.view.stream().filter(each -> ids.contains(each.id())).forEach(voters::add);
        }
        for (Member voter : voters) {
            boolean isGone = !at.view.contains(voter) || checker.wasDetached(voter.id());
            require(isGone || step(voter) != Step.LEFT, "Outcome: " + voter + " has not left");
        }
        boolean decides = decision.isEmpty() && next.phase().compareTo(Phase.COMMITTING) >= 0;
        boolean commits = decides && (next.phase() == Phase.COMMITTING || next.phase() == Phase.COMMITTED);
        decision = decides ? Optional.of(next) : decision;
        if (commits) {
            checkCommit(after.orElse(at.features.installed()));
        }
        return commits;
    }

    /**
     * Returns the voters that have not left. A member that left before it was asked to start has no vote, because it
     * never ran the version and its report may be lost.
     */
    private Stream<Member> remaining() {
        return voters.stream().filter(each -> step(each) != Step.LEFT);
    }

    private void checkCommit(FeatureSet proposed) {
        require(!latest.dryRun() && latest.reason().isEmpty(), "Outcome: must not commit");
        checkPrepared();
        for (Member voter : voters) {
            boolean changes = step(voter) != Step.LEFT && !before.runBy(voter).equals(proposed.runBy(voter));
            boolean mustStart = changes || any(voter.id(), Operation.START, call -> true);
            require(!mustStart || succeeded(voter, Operation.START), "AllOrNone: not healthy at " + voter);
        }
    }

    private void checkPrepared() {
        remaining().forEach(each -> require(succeeded(each, Operation.PREPARE), "AllOrNone: not prepared at " + each));
        feature.flatMap(name -> after.orElseThrow().get(name))
                .ifPresent(version ->
                        require(remaining().anyMatch(version::selects), "AllOrNone: no member has tried the version"));
    }

    void called(MemberId member, Call call, Deployment seen) {
        if (call.operation == Operation.START) {
            require(!latest.dryRun(), "Outcome: a dry run starts bundles");
            // Check only before the decision, because a lagging member may start a version that the other members have
            // already rolled back.
            if (decision.isEmpty()) {
                checkPrepared();
            }
        }
        if (latest.action() == Action.UPDATE && call.operation == Operation.START) {
            require(call.primaries >= maxPrimaries, "Rolling: " + member + " has fewer primaries");
            maxPrimaries = call.primaries;
            checkAlone(member, Operation.START);
        } else if (latest.action() == Action.UPDATE && seen.phase() == Phase.ROLLING_BACK && returns(member)) {
            checkAlone(member, Operation.COMMIT);
        }
        calls.computeIfAbsent(member, id -> new ArrayList<>()).add(call);
    }

    private void checkAlone(MemberId member, Operation operation) {
        for (Member other : voters) {
            boolean counts = !other.id().equals(member) && (operation == Operation.START || returns(other.id()));
            require(
                    !counts || !any(other.id(), operation, call -> !call.hasEnded),
                    "Rolling: " + member + " and " + other + " change at the same time");
        }
    }

    /**
     * Returns true if the member is rolling back to the previous version and the group waits for it. The group cannot
     * wait for a member that has left or does not answer, or the deployment would never end. Such a member is
     * recognized by a new problem in its result.
     */
    private boolean returns(MemberId member) {
        MemberResult result = result(latest, member.name());
        return any(member, Operation.START, call -> true)
                && result.step() != Step.LEFT
                && result.equals(result(decision.orElseThrow(), member.name()));
    }

    /** Checks the result that the submitter receives. */
    void checkResult(Deployment told) {
        require(told.dryRun() || told.equals(latest), "Outcome: the submitter was told " + told);
        require(told.phase().compareTo(Phase.COMMITTED) >= 0, "Outcome: not final");
        require(told.succeeded() == told.reason().isEmpty(), "Outcome: wrong reason");
        latest = told;
        if (told.dryRun() && told.succeeded()) {
            checkPrepared();
        }
        remaining()
                .filter(each -> result(told, each.name()).problem().isEmpty())
                .forEach(each -> require(
                        succeeded(each, Operation.COMMIT), "Outcome: " + each + " has not carried out the decision"));
    }

    private boolean succeeded(Member member, Operation operation) {
        return any(member.id(), operation, call -> call.hasSucceeded);
    }

    private boolean any(MemberId member, Operation operation, Predicate<Call> condition) {
        return calls.getOrDefault(member, List.of()).stream()
                .anyMatch(call -> call.operation == operation && condition.test(call));
    }

    private Step step(Member member) {
        return result(latest, member.name()).step();
    }

    /**
     * Returns a member's result in a deployment. A node that rejoins during the deployment is listed twice, and the
     * first entry is the incarnation that voted.
     */
    private static MemberResult result(Deployment deployment, String member) {
        return deployment.members().stream()
                .filter(each -> each.member().equals(member))
                .findFirst()
                .orElse(new MemberResult(member, Step.WAITING, ""));
    }

    private void require(boolean condition, String violation) {
        checker.require(condition, () -> violation + " in " + latest);
    }
}
