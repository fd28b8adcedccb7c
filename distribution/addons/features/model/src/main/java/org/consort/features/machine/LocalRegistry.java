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

/** What a node keeps across the incarnations of its member: its settings and its runtime. Thread-safe. */
final class LocalRegistry extends ModelRegistry<FeaturesStateMachine, ModelCounters> {

    /** In place of a configured limit. */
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

    /** How large the jars of the group may become through a change that this node submits. */
    long limitBytes() {
        return limitBytes != FROM_BUDGET
                ? limitBytes
                : serving()
                        .map(machine -> Math.min(
                                Jars.MAX_BYTES, machine.context().memory().stateLimitBytes()))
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

    /** Why this node runs no features at the group's current security level; empty if it does. */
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

    /** Whether this node may run a feature that has these signatures. */
    boolean trusts(FeatureDefinition feature, Signatures signatures) {
        return allowsUnprotected || signatures.hasAnyOf(Signatures.of(group, feature));
    }

    /** Why this node accepts no deployment from a member; empty if it does. */
    static Optional<String> operatorRefusal(StateMachineContext context, MemberId submitter) {
        return context.isOperator(submitter.name())
                ? Optional.empty()
                : Optional.of("'" + submitter.name() + "' is not in security.operators: submit the change at a member"
                        + " that is");
    }
}
