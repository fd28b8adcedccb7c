package org.consort.features.machine;

import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import org.consort.Group;
import org.consort.MemberId;
import org.consort.Registration;
import org.consort.feature.FeatureDefinition;
import org.consort.models.ModelCounters;
import org.consort.models.ModelRegistry;
import org.consort.spi.feature.FeatureRuntime;
import org.consort.spi.model.StateMachineContext;
import org.jspecify.annotations.Nullable;

/** Holds the node's settings and its feature runtime, which outlive the incarnations of its member. Thread-safe. */
final class LocalRegistry extends ModelRegistry<FeaturesStateMachine, ModelCounters> {

    /** The value of the size limit if none is configured. The limit is then derived from the memory budget. */
    static final long FROM_BUDGET = -1;

    private final Group group;
    private final long limitBytes;
    private final boolean allowsUnprotected;
    private final AtomicReference<@Nullable FeatureRuntime> runtime = new AtomicReference<>();
    private volatile boolean hasHadRuntime;

    LocalRegistry(Group group, long limitBytes, boolean allowsUnprotected) {
        super(new ModelCounters());
        this.group = group;
        this.limitBytes = limitBytes;
        this.allowsUnprotected = allowsUnprotected;
    }

    Group group() {
        return group;
    }

    /**
     * Returns the maximum total size that the group's jars may reach through a change that this node submits. It is
     * negative if the memory budget has no room even for the documents.
     */
    long limitBytes(long documentBytes) {
        return limitBytes != FROM_BUDGET
                ? limitBytes
                : serving()
                        .map(machine -> Math.min(
                                Jars.MAX_BYTES, machine.context().memory().stateLimitBytes() - documentBytes))
                        .orElse(0L);
    }

    Optional<FeatureRuntime> runtime() {
        return Optional.ofNullable(runtime.get());
    }

    /** Returns true if a runtime is attached, or was attached earlier. Other nodes never run features. */
    boolean hasHadRuntime() {
        return hasHadRuntime;
    }

    Registration attach(FeatureRuntime attached) {
        if (!runtime.compareAndSet(null, attached)) {
            throw new IllegalStateException("group '" + group.name() + "' already has a feature runtime at this node");
        }
        hasHadRuntime = true;
        serving().ifPresent(FeaturesStateMachine::wake);
        return () -> {
            if (runtime.compareAndSet(attached, null)) {
                serving().ifPresent(FeaturesStateMachine::wake);
            }
        };
    }

    /**
     * Returns the reason why this node refuses to run features at the group's current security level, or empty if the
     * level is acceptable.
     */
    Optional<String> securityRefusal() {
        if (allowsUnprotected || group.admin().security().isProtected()) {
            return Optional.empty();
        }
        return Optional.of(
                "group '" + group.name() + "' accepts security level none, so anyone who can reach its port"
                        + " could run code on its members. Protect the group (docs/operations/security-levels.md). If only trusted users"
                        + " can reach the port, you can instead set features.unprotected = true for the group on every node."
                        + " If this node is the only member, it applies the setting when you restart it, and loses any state in memory");
    }

    /** Returns true if this node may run a feature that has the given signatures. */
    boolean trusts(FeatureDefinition feature, Signatures signatures) {
        return allowsUnprotected || signatures.hasAnyOf(Signatures.of(group, feature));
    }

    /**
     * Returns the reason why this node refuses deployments from the given submitter, or empty if the submitter is an
     * operator.
     */
    static Optional<String> operatorRefusal(StateMachineContext context, MemberId submitter) {
        return context.isOperator(submitter.name())
                ? Optional.empty()
                : Optional.of("'" + submitter.name() + "' is not in security.operators: submit the change at a member"
                        + " that is");
    }
}
