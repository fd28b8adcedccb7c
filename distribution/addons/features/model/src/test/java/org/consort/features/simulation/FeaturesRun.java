package org.consort.features.simulation;

import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.consort.Group;
import org.consort.feature.Deployment;
import org.consort.feature.FeatureArchive;
import org.consort.feature.FeatureChange;
import org.consort.features.machine.FeaturesFactory;
import org.consort.spi.Settings;
import org.consort.spi.feature.StoredFeatures;
import org.consort.spi.model.Model;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.model.StateMachine;
import org.consort.spi.model.StateMachineContext;
import org.consort.testkit.sim.Application;
import org.consort.testkit.sim.SeededRandom;

/**
 * One simulation run of the features model, with its nodes and their disks. After the faults have ended, the group must
 * become quiescent three times: first without intervention, then with all runtimes attached, and finally after one more
 * installation.
 */
final class FeaturesRun implements ModelFactory, Application {

    static final int NODES = 5;

    private final ModelFactory wrapped = new FeaturesFactory();

    final FeaturesFlaw flaw;
    final boolean hasFaults;

    /** True if clients submit changes to a newly bootstrapped group before all nodes have read their disks. */
    final boolean isImpatient;

    final double busyShare;
    final Map<String, StoredFeatures> disks = new TreeMap<>();
    final FeaturesChecker checker = new FeaturesChecker(disks);

    private final Map<String, FeaturesNode> nodes = new TreeMap<>();
    private final SeededRandom random;
    private Optional<FeaturesRequest> last = Optional.empty();
    private Optional<String> unrest = Optional.of("the run did not reach its end");
    private boolean isHealed;
    private int versions;

    FeaturesRun(long seed, FeaturesFlaw flaw, boolean hasFaults) {
        this.random = new SeededRandom(seed);
        this.flaw = flaw;
        this.hasFaults = hasFaults;
        this.isImpatient = random.chance(0.3);
        this.busyShare = random.pick(List.of(0.0, 0.02, 0.2));
    }

    FeaturesNode node(String name) {
        return Objects.requireNonNull(nodes.get(name));
    }

    int nextVersion() {
        return ++versions;
    }

    boolean isHealed() {
        return isHealed;
    }

    /** Randomly decides whether a fault with the given probability occurs now. */
    boolean strikes(SeededRandom source, double probability) {
        return hasFaults && !isHealed && source.chance(probability);
    }

    @Override
    public String name() {
        return wrapped.name();
    }

    @Override
    public Class<?> type() {
        return wrapped.type();
    }

    @Override
    public Model create(Settings settings, Group group) {
        Model model = wrapped.create(settings, group);
        return new Model() {
            @Override
            public Object api() {
                return model.api();
            }

            @Override
            public StateMachine machine(StateMachineContext context) {
                return new FeaturesReplica(FeaturesRun.this, model, context, random.split());
            }

            @Override
            public Map<String, Object> detach() {
                return model.detach();
            }
        };
    }

    @Override
    public void started(Application.Process process) {
        nodes.put(process.name(), new FeaturesNode(this, process, random.split()));
    }

    @Override
    public void lostFiles(String node) {
        disks.remove(node);
    }

    @Override
    public void healed() {
        isHealed = true;
    }

    @Override
    public boolean isQuiescent() {
        unrest = nodes.values().stream().flatMap(node -> unrest(node).stream()).findFirst();
        if (unrest.isPresent() || checker.violation().isPresent()) {
            return checker.violation().isPresent();
        }
        if (!nodes.values().stream().allMatch(FeaturesNode::isAttached)) {
            nodes.values().forEach(FeaturesNode::attach);
            return false;
        }
        nodes.values().forEach(node -> checker.checkAtRest(node.replica()));
        if (last.isEmpty()) {
            last = node("a")
                    .submit(FeatureChange.install(
                            FeatureArchive.builder("test:last:1", "").build()));
            return false;
        }
        Optional<Deployment> result = last.get().deployment.map(FeaturesDeployment::latest);
        checker.require(
                result.filter(Deployment::succeeded).isPresent(),
                () -> "Termination: an installation fails without any fault: " + result);
        return true;
    }

    private Optional<String> unrest(FeaturesNode node) {
        boolean takesPart = node.features.members().stream()
                .anyMatch(each -> each.member().equals(node.process.group().self()));
        boolean rests = isInGroup(node)
                && node.pending.isEmpty()
                && node.runtime.isIdle()
                && node.features.current().isEmpty()
                && node.features.history().equals(node("a").features.history())
                && takesPart == node.isAttached()
                && node.features.whyNotReady().isEmpty() == node.isAttached();
        return rests
                ? Optional.empty()
                : Optional.of(node.name() + " has " + node.pending.size() + " open requests, " + node.features.current()
                        + ", " + node.features.members() + ", " + node.features.whyNotReady());
    }

    private static boolean isInGroup(FeaturesNode node) {
        Group group = node.process.group();
        return node.process.runs()
                && group.state() == Group.State.ACTIVE
                && group.view().size() == NODES;
    }

    /**
     * Returns true if the group itself has not recovered. The simulator's {@code LivenessCheck} decides whether that is
     * allowed.
     */
    boolean isBlocked() {
        return !nodes.values().stream().allMatch(FeaturesRun::isInGroup);
    }

    /** Returns the first violation, prefixed with the name of the violated property. */
    Optional<String> violation() {
        return checker.violation().or(() -> unrest.filter(why -> !isBlocked()).map(why -> "Termination: " + why));
    }
}
