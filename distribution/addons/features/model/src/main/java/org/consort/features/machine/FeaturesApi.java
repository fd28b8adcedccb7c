package org.consort.features.machine;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.consort.Outcome;
import org.consort.Registration;
import org.consort.feature.Deployment;
import org.consort.feature.FeatureArchive;
import org.consort.feature.FeatureChange;
import org.consort.feature.FeatureDefinition;
import org.consort.feature.FeatureError;
import org.consort.feature.FeatureSet;
import org.consort.feature.Features;
import org.consort.feature.MemberStatus;
import org.consort.spi.ValueFuture;
import org.consort.spi.feature.FeatureBackend;
import org.consort.spi.feature.FeatureRuntime;
import org.consort.spi.model.Model;

/** The API object of the features model, which both applications and the node's feature runtime use. Thread-safe. */
final class FeaturesApi implements Features, FeatureBackend {

    private final LocalRegistry registry;

    FeaturesApi(LocalRegistry registry) {
        this.registry = registry;
    }

    @Override
    public CompletableFuture<Deployment> submit(FeatureChange change, Consumer<Deployment> progress) {
        List<FeatureDefinition> added =
                change.archive().map(FeatureArchive::definition).stream().toList();
        long documentBytes = DocumentMemory.bytes(installed().features()) + DocumentMemory.bytes(added);
        long limitBytes = registry.limitBytes(documentBytes);
        Proposal proposal = Proposal.of(change, Math.max(0, limitBytes));
        requireNonNull(progress, "progress");
        Optional<FeaturesStateMachine> serving = registry.serving();
        if (serving.isEmpty()) {
            return ValueFuture.failed(Model.notJoined(registry.group()));
        }
        FeaturesStateMachine machine = serving.get();
        // The members make the same checks later. Checking here avoids transferring the jars of a change that would be
        // refused.
        Optional<String> refusal = LocalRegistry.operatorRefusal(machine.context(), machine.self())
                .or(() -> change.archive().flatMap(archive -> registry.securityRefusal()));
        if (refusal.isPresent()) {
            return ValueFuture.failed(new Outcome.Rejected<>(FeatureError.NOT_ALLOWED, refusal.get()));
        }
        if (limitBytes < 0 && !added.isEmpty()) {
            return ValueFuture.failed(new Outcome.Rejected<>(
                    FeatureError.LIMIT,
                    "the documents of the group's features would take " + documentBytes
                            + " bytes of each member's heap, which the memory budget does not allow:"
                            + " remove a feature, or give all members more memory"));
        }
        Function<String, Optional<ByteBuffer>> jars = sha256 -> change.archive().flatMap(each -> each.jar(sha256));
        return ValueFuture.of(machine.submitter().submit(proposal, jars, progress));
    }

    @Override
    public FeatureSet installed() {
        return summary().installed();
    }

    @Override
    public Optional<Deployment> current() {
        return summary().current();
    }

    @Override
    public List<Deployment> history() {
        return summary().history();
    }

    @Override
    public List<MemberStatus> members() {
        return summary().members();
    }

    @Override
    public Optional<String> whyNotReady() {
        if (registry.runtime().isEmpty()) {
            return Optional.of(
                    "this node has no feature runtime; in a container, the bundle consort-deployer provides it");
        }
        return registry.serving().map(FeaturesStateMachine::whyNotReady).orElse(RuntimeDriver.NOT_A_MEMBER);
    }

    @Override
    public Registration attach(FeatureRuntime runtime) {
        return registry.attach(requireNonNull(runtime, "runtime"));
    }

    private FeatureState.Summary summary() {
        return registry.visible().map(FeaturesStateMachine::summary).orElse(FeatureState.Summary.EMPTY);
    }
}
