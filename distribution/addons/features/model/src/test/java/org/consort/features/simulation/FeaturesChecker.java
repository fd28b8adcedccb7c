package org.consort.features.simulation;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.HashSet;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.NotExecutedException;
import org.consort.OutcomeUnknownException;
import org.consort.RejectedException;
import org.consort.feature.BundleArtifact;
import org.consort.feature.Deployment;
import org.consort.feature.Deployment.Action;
import org.consort.feature.Deployment.Phase;
import org.consort.feature.FeatureArchive;
import org.consort.feature.FeatureChange;
import org.consort.feature.FeatureDefinition;
import org.consort.feature.FeatureSet;
import org.consort.feature.Features;
import org.consort.features.simulation.FeaturesRuntime.Call;
import org.consort.features.simulation.FeaturesRuntime.Operation;
import org.consort.spi.feature.StoredFeatures;

/**
 * Checks the features model as a black box, through its public API and the calls that its runtimes receive. It computes
 * the expected state by replaying the committed requests itself. {@link FeaturesDeployment} checks each deployment.
 *
 * <p>An acknowledged commit must survive when the group is bootstrapped again, with two exceptions:
 *
 * <ol>
 *   <li>When the group is bootstrapped, a disk with the highest revision lacks the commit. Only the disks are left at
 *       that point, and only their revisions can order them. This happens if every disk that stored the commit is lost,
 *       if no disk stored it and the deployment's result reported that, or if the commit was replaced under the second
 *       exception.
 *   <li>An operator's change starts before the commit is restored. The new group cannot take into account a disk that
 *       has not been read, and waiting for every disk would block the group forever if one disk is lost. The change is
 *       based on the features without the commit, so either the change or the commit must be discarded.
 * </ol>
 *
 * <p>An in-memory group continues from an older copy of its state if all members of its newest view die. That rewinds
 * the log, and every model loses what those members had decided. The simulator checks that the rewind was allowed.
 * After a rewind, this class checks only termination.
 */
final class FeaturesChecker {

    /** The log of a group, from one bootstrap until the next. */
    static final class Timeline {
        /** True once the members have been asked to start a change that an operator submitted. */
        boolean hasChanged;
        /**
         * The log index of the first change that started after the group was last bootstrapped or forced;
         * {@code lastRestart} is the log index of that bootstrap or force. A restore is allowed only until such a
         * change starts.
         */
        private long lastChange;

        private long lastRestart;
        private long timelineMillis;

        private final Map<Long, List<Object>> states = new HashMap<>();
        private final Map<Long, List<Member>> views = new HashMap<>();
        private final Map<Long, FeaturesDeployment> deployments = new HashMap<>();
        private FeatureSet replayed = FeatureSet.EMPTY;
    }

    /** How often each kind of event has occurred, so that a test can verify that the run has exercised something. */
    final Map<String, Integer> counts = new TreeMap<>();

    private final Map<String, StoredFeatures> disks;
    private final Map<String, Timeline> timelines = new HashMap<>();
    private final Map<String, FeaturesRequest> requests = new HashMap<>();
    private final Map<MemberId, FeaturesNode> nodes = new HashMap<>();
    private final Map<Call, Timeline> callers = new IdentityHashMap<>();
    private final Map<String, byte[]> verifiedJars = new HashMap<>();
    private final Set<String> committedVersions = new HashSet<>();

    /** The commits that have led to each set of features. */
    private final Map<FeatureSet, Set<FeaturesDeployment>> ancestors =
            new HashMap<>(Map.of(FeatureSet.EMPTY, Set.of()));

    private final List<FeaturesDeployment> mustSurvive = new ArrayList<>();
    private Optional<String> violation = Optional.empty();
    private boolean isRewound;

    FeaturesChecker(Map<String, StoredFeatures> disks) {
        this.disks = disks;
    }

    Optional<String> violation() {
        return violation;
    }

    void require(boolean condition, Supplier<String> otherwise) {
        if (!condition && violation.isEmpty() && !isRewound) {
            violation = Optional.of(otherwise.get());
            nodes.values().stream().findAny().ifPresent(node -> node.process.trace(() -> "!!! " + violation.get()));
        }
    }

    private void count(String what) {
        counts.merge(what, 1, Integer::sum);
    }

    boolean isRewound() {
        return isRewound;
    }

    boolean wasCommitted(FeatureDefinition version) {
        return committedVersions.contains(version.id());
    }

    boolean wasDetached(MemberId member) {
        return nodes.containsKey(member) && nodes.get(member).wasDetached;
    }

    // ---- the log

    Timeline timeline(String bootstrapNode) {
        return timelines.computeIfAbsent(bootstrapNode, name -> {
            count("bootstraps");
            List<FeatureSet> stored =
                    disks.values().stream().map(StoredFeatures::features).toList();
            long highest = stored.stream().mapToLong(FeatureSet::revision).max().orElse(0);
            Stream.concat(stored.stream(), Stream.of(FeatureSet.EMPTY))
                    .filter(each -> each.revision() == highest)
                    .forEach(this::giveUpCommitsOutside);
            counts.merge("commits to restore", mustSurvive.size(), Integer::sum);
            return new Timeline();
        });
    }

    private void giveUpCommitsOutside(FeatureSet features) {
        int before = mustSurvive.size();
        mustSurvive.retainAll(ancestors.getOrDefault(features, Set.of()));
        counts.merge("commits given up", before - mustSurvive.size(), Integer::sum);
    }

    void applied(FeaturesReplica at) {
        observe(at);
        checkReadiness(at);
    }

    /** Returns the deployment that is in progress at a replica. */
    Optional<FeaturesDeployment> current(FeaturesReplica at) {
        observe(at);
        return at.features
                .current()
                .filter(each -> !isRewound)
                .map(each -> at.timeline().deployments.get(each.id()));
    }

    private void observe(FeaturesReplica at) {
        FeaturesNode known = nodes.put(at.self, at.node());
        at.node().wasReady &= known != null;
        Features api = at.features;
        Timeline timeline = at.timeline();
        isRewound |= at.index >= 0
                && !timeline.views.computeIfAbsent(at.index, index -> at.view).equals(at.view);
        // Until a node is in the view, its API may show the state of its previous incarnation.
        if (at.index < 0
                || isRewound
                || at.view.stream().noneMatch(member -> member.id().equals(at.self))) {
            return;
        }
        List<Deployment> history = api.history();
        List<Object> state = List.of(api.installed(), api.current(), history, api.members());
        List<Object> first = timeline.states.putIfAbsent(at.index, state);
        if (first != null) {
            require(
                    first.equals(state),
                    () -> "Agreement: at " + at.index + ", " + at.self + " has " + state + ", not " + first);
            return;
        }
        if (at.timelineMillis != timeline.timelineMillis) {
            timeline.timelineMillis = at.timelineMillis;
            timeline.lastRestart = at.index;
        }
        at.node().process.trace(() -> "applies " + at.index + ": " + api.current() + " " + api.members());
        history.stream().skip(Math.max(0, history.size() - 1)).forEach(ended -> advanced(ended, at));
        api.current().ifPresent(current -> advanced(current, at));
        require(
                api.installed().equals(timeline.replayed),
                () -> "Agreement: " + at.self + " has " + api.installed() + ", and a replay gives "
                        + timeline.replayed);
    }

    private void advanced(Deployment next, FeaturesReplica at) {
        Timeline timeline = at.timeline();
        FeaturesDeployment deployment = timeline.deployments.computeIfAbsent(next.id(), id -> began(next, at));
        boolean commits = deployment.advanced(next, at);
        if (next.action() != Action.RESTORE
                && timeline.lastChange < timeline.lastRestart
                && (commits || next.phase() == Phase.STARTING)) {
            timeline.lastChange = next.id();
            timeline.hasChanged = true;
            giveUpCommitsOutside(timeline.replayed);
        }
        if (!commits) {
            return;
        }
        count("committed " + next.action());
        timeline.replayed = deployment.after.orElse(at.features.installed());
        if (next.action() == Action.RESTORE) {
            require(
                    timeline.lastChange < timeline.lastRestart
                            && ancestors.containsKey(timeline.replayed)
                            && timeline.replayed.revision() > deployment.before.revision(),
                    () -> "Durability: restores " + timeline.replayed + " over " + deployment.before);
        } else {
            committedVersions.add(next.feature());
            Set<FeaturesDeployment> all = ancestors.computeIfAbsent(timeline.replayed, set -> new HashSet<>());
            all.addAll(ancestors.getOrDefault(deployment.before, Set.of()));
            all.add(deployment);
        }
    }

    private FeaturesDeployment began(Deployment first, FeaturesReplica at) {
        FeatureSet before = at.timeline().replayed;
        Optional<FeaturesRequest> request = first.action() == Action.RESTORE
                ? Optional.empty()
                : Optional.ofNullable(
                        requests.get(at.sender + " " + first.feature().split(":", -1)[1]));
        require(
                first.action() == Action.RESTORE
                        || request.filter(each -> !each.isRefused
                                        && each.deployment.isEmpty()
                                        && each.change.isDryRun() == first.dryRun())
                                .isPresent(),
                () -> "Outcome: no open request for " + first);
        FeaturesDeployment deployment =
                new FeaturesDeployment(this, first, before, request.map(each -> replay(before, each.change, at)));
        request.ifPresent(each -> each.deployment = Optional.of(deployment));
        return deployment;
    }

    private FeatureSet replay(FeatureSet before, FeatureChange change, FeaturesReplica at) {
        Optional<FeatureDefinition> previous = before.get(change.name());
        require(
                previous.isEmpty() == (change.action() == Action.INSTALL),
                () -> "Outcome: accepts " + change.action() + " of " + change.name() + " with " + before);
        List<FeatureDefinition> features = new ArrayList<>(before.features());
        previous.ifPresent(features::remove);
        String where =
                change.where().or(() -> previous.map(FeatureDefinition::where)).orElse("");
        change.archive()
                .ifPresent(archive ->
                        features.add(archive.definition().withWhere(where).withSubmitter(at.sender.name())));
        return new FeatureSet(Math.max(before.revision(), at.timelineMillis) + 1, features);
    }

    // ---- runtimes

    void called(FeaturesReplica at, Call call) {
        Optional<FeaturesDeployment> deployment = current(at);
        FeatureSet all = call.task.all();
        boolean isRight = call.operation == Operation.COMMIT
                ? all.equals(at.features.installed())
                : deployment.filter(each -> each.after.orElse(all).equals(all)).isPresent();
        require(
                isRight && call.task.selected().equals(selected(all, at)),
                () -> "AllOrNone: " + at.self + " is told to " + call.operation + " " + all);
        callers.put(call, at.timeline());
        deployment.ifPresent(
                each -> each.called(at.self, call, at.features.current().orElseThrow()));
    }

    /**
     * Checks a jar's digest. Each jar is hashed only once, because hashing would otherwise take most of a run's time.
     */
    void checkDigest(BundleArtifact bundle, byte[] jar) {
        if (!Arrays.equals(jar, verifiedJars.get(bundle.sha256()))) {
            FeatureArchive digested =
                    FeatureArchive.builder("a:b:1", "").bundle(bundle.id(), jar).build();
            require(digested.jar(bundle.sha256()).isPresent(), () -> "Digest: wrong for " + bundle);
            verifiedJars.put(bundle.sha256(), jar);
        }
    }

    /**
     * Checks a write to a node's disk. The disk may go back to a lower revision only under the second exception in the
     * class comment.
     */
    void stores(FeaturesNode node, Call call) {
        FeatureSet stored = node.disk().features();
        require(
                call.task.all().revision() >= stored.revision()
                        || callers.getOrDefault(call, new Timeline()).hasChanged,
                () -> "Durability: " + node.name() + " replaces " + stored + " with " + call.task.all());
    }

    private static List<FeatureDefinition> selected(FeatureSet all, FeaturesReplica at) {
        return all.runBy(at.member(at.self.name()).orElseThrow());
    }

    /**
     * Checks that a member that becomes ready has applied all decisions. A member stays ready during a deployment, and
     * must have caught up when the deployment ends.
     */
    void checkReadiness(FeaturesReplica at) {
        FeaturesNode node = at.node();
        boolean isReady = at.features.whyNotReady().isEmpty();
        if (isReady && (!node.wasReady || at.features.current().isEmpty())) {
            checkRuns(at, "Readiness");
        }
        node.wasReady = isReady;
    }

    private void checkRuns(FeaturesReplica at, String property) {
        FeaturesNode node = at.node();
        FeatureSet installed = at.features.installed();
        require(
                node.disk().features().equals(installed)
                        && node.runtime.running.equals(Optional.of(selected(installed, at))),
                () -> property + ": the group has " + installed + ", but " + at.self + " stores "
                        + node.disk().features() + " and runs " + node.runtime.running);
    }

    void checkAtRest(FeaturesReplica at) {
        checkRuns(at, "Agreement");
        FeatureSet installed = at.features.installed();
        require(installed.equals(at.timeline().replayed), () -> "Agreement: " + at.self + " ends with " + installed);
        for (FeaturesDeployment commit : mustSurvive) {
            require(
                    ancestors.getOrDefault(installed, Set.of()).contains(commit),
                    () -> "Durability: " + installed + " lacks " + commit.latest());
        }
    }

    // ---- clients

    void submitted(FeaturesRequest request) {
        count("requests");
        requests.put(request.submitter + " " + request.change.name(), request);
    }

    void answered(FeaturesRequest request, Deployment result) {
        count(result.dryRun() ? "dry runs" : result.succeeded() ? "acknowledged" : "rolled back");
        require(request.deployment.isPresent(), () -> "Outcome: not in the log: " + result);
        request.deployment.ifPresent(deployment -> deployment.checkResult(result));
        request.deployment.filter(each -> result.phase() == Phase.COMMITTED).ifPresent(mustSurvive::add);
    }

    void failed(FeaturesRequest request, Throwable failure) {
        request.isRefused = failure instanceof RejectedException || failure instanceof NotExecutedException;
        count(request.isRefused ? "refused" : "unknown");
        require(
                request.isRefused ? request.deployment.isEmpty() : failure instanceof OutcomeUnknownException,
                () -> "Outcome: " + failure + " for " + request.deployment.map(FeaturesDeployment::latest));
    }
}
