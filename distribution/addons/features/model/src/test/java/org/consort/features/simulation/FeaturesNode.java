package org.consort.features.simulation;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consort.Registration;
import org.consort.feature.FeatureChange;
import org.consort.feature.Features;
import org.consort.spi.feature.FeatureBackend;
import org.consort.spi.feature.StoredFeatures;
import org.consort.testkit.sim.Application;
import org.consort.testkit.sim.SeededRandom;

/**
 * A simulated process with a feature runtime and a client. The client submits changes occasionally, and sometimes
 * detaches the runtime for a while.
 */
final class FeaturesNode {

    final Application.Process process;
    final Features features;
    final FeaturesRuntime runtime;
    final List<FeaturesRequest> pending = new ArrayList<>();
    boolean wasReady;
    boolean wasDetached;

    private final FeaturesRun run;
    private final SeededRandom random;
    private Optional<Registration> attachment = Optional.empty();
    private Optional<FeaturesReplica> replica = Optional.empty();

    FeaturesNode(FeaturesRun run, Application.Process process, SeededRandom random) {
        this.run = run;
        this.process = process;
        this.random = random;
        this.features = process.group().get(Features.class);
        this.runtime = new FeaturesRuntime(run, this, random.split());
        process.after(random.chance(0.8) ? 0 : random.between(0, 300), this::attach);
        process.after(random.between(0, 100), this::act);
    }

    String name() {
        return process.name();
    }

    StoredFeatures disk() {
        return run.disks.getOrDefault(name(), FeaturesRuntime.EMPTY_DISK);
    }

    /** Returns this node's current state machine, which is the one that most recently received a view. */
    FeaturesReplica replica() {
        return replica.orElseThrow();
    }

    void serve(FeaturesReplica current) {
        replica = Optional.of(current);
    }

    boolean isAttached() {
        return attachment.isPresent();
    }

    void attach() {
        if (attachment.isEmpty()) {
            process.trace(() -> "attaches its runtime");
            attachment = Optional.of(((FeatureBackend) features).attach(runtime));
        }
    }

    /**
     * Detaches the runtime with the given probability. The runtime is attached again almost immediately, later, or only
     * when the group has become quiescent.
     */
    void mayDetach(double probability) {
        if (!isAttached() || !run.strikes(random, probability)) {
            return;
        }
        process.trace(() -> "detaches its runtime");
        attachment.ifPresent(Registration::close);
        attachment = Optional.empty();
        wasDetached = true;
        process.after(random.between(0, random.pick(List.of(5, 5, 1_000, 20_000))), () -> {
            if (!run.isHealed()) {
                attach();
            }
        });
    }

    private void act() {
        if (run.isHealed() || run.checker.violation().isPresent()) {
            return;
        }
        mayDetach(0.004);
        boolean isFree = features.current().isEmpty() || random.chance(0.03);
        boolean mayLoseFeatures = features.members().size() < FeaturesRun.NODES
                && !replica.map(each -> each.timeline().hasChanged).orElse(false);
        if (isFree && (run.isImpatient || !mayLoseFeatures)) {
            FeatureChange change = FeaturesRequest.draw(random, features.installed(), run.nextVersion(), run.hasFaults);
            submit(change);
            // If the version selects only this member, often detach the runtime, because no other member could then
            // check the version.
            mayDetach(change.where().equals(Optional.of("name=" + name())) ? 0.5 : 0);
        }
        process.after(random.between(0, 150), this::act);
    }

    /**
     * Submits a change, unless this client already has a pending request for the same feature. With at most one request
     * per feature, a removal in the log can be matched to its request.
     */
    Optional<FeaturesRequest> submit(FeatureChange change) {
        if (pending.stream().anyMatch(each -> each.change.name().equals(change.name()))) {
            return Optional.empty();
        }
        FeaturesRequest request = new FeaturesRequest(process.group().self(), change);
        pending.add(request);
        run.checker.submitted(request);
        features.submit(change).whenComplete((result, failure) -> {
            pending.remove(request);
            if (failure == null) {
                run.checker.answered(request, result);
            } else {
                run.checker.failed(request, failure);
            }
        });
        return Optional.of(request);
    }
}
