package org.consort.features.machine;

import java.util.Map;
import org.consort.spi.model.Model;
import org.consort.spi.model.StateMachine;
import org.consort.spi.model.StateMachineContext;

/** The features of one group: one API object for users, and one state machine for each incarnation of the member. */
final class FeaturesModel implements Model {

    private final LocalRegistry registry;
    private final FeaturesApi api;

    FeaturesModel(LocalRegistry registry) {
        this.registry = registry;
        this.api = new FeaturesApi(registry);
    }

    @Override
    public Object api() {
        return api;
    }

    @Override
    public StateMachine machine(StateMachineContext context) {
        return new FeaturesStateMachine(context, registry);
    }

    @Override
    public Map<String, Object> detach() {
        return Map.of(
                "installed", api.installed(),
                "current", api.current(),
                "history", api.history(),
                "members", api.members(),
                "whyNotReady", api.whyNotReady());
    }
}
