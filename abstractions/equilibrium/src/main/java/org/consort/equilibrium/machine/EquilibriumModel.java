package org.consort.equilibrium.machine;

import java.util.Map;
import java.util.concurrent.ConcurrentMap;
import org.consort.Group;
import org.consort.spi.model.Model;
import org.consort.spi.model.StateMachine;
import org.consort.spi.model.StateMachineContext;

/**
 * The agreements of one group: one API object for users, one state machine for each incarnation of the member, and a
 * registry that they share.
 */
final class EquilibriumModel implements Model {

    private final LocalRegistry registry = new LocalRegistry();
    private final EquilibriumApi api;
    private final long gapNanos;

    EquilibriumModel(Group group, long gapNanos) {
        this.api = new EquilibriumApi(group, registry);
        this.gapNanos = gapNanos;
    }

    @Override
    public Object api() {
        return api;
    }

    @Override
    public StateMachine machine(StateMachineContext context) {
        return new EquilibriumStateMachine(context, registry, gapNanos);
    }

    @Override
    public void attach(ConcurrentMap<String, Object> shared) {
        registry.proposals().attach(shared);
    }

    @Override
    public Map<String, Object> detach() {
        return Map.of("agreements", Map.copyOf(api.agreements()), "statistics", api.statistics());
    }
}
