package org.consort.services.machine;

import java.util.Map;
import java.util.concurrent.ConcurrentMap;
import org.consort.Group;
import org.consort.spi.model.Model;
import org.consort.spi.model.StateMachine;
import org.consort.spi.model.StateMachineContext;
import org.consort.spi.replication.ReplicationAlgorithm;

/**
 * The services of one group: one API object for users, one state machine for each incarnation of the member, and a
 * registry that they share.
 */
final class ServicesModel implements Model {

    private final LocalRegistry registry;
    private final ServicesApi api;

    ServicesModel(Group group, Map<String, ReplicationAlgorithm> algorithms, Map<Thread, String> active) {
        this.registry = new LocalRegistry(algorithms, active);
        this.api = new ServicesApi(group, registry);
    }

    @Override
    public Object api() {
        return api;
    }

    @Override
    public StateMachine machine(StateMachineContext context) {
        return new ServicesStateMachine(context, registry);
    }

    @Override
    public void attach(ConcurrentMap<String, Object> shared) {
        registry.attach(shared);
    }

    @Override
    public Map<String, Object> detach() {
        // Let the type check pass during the update, so that proxies can still be created. The next version refuses the
        // calls that it cannot encode.
        return Map.of("list", Map.copyOf(api.list()), "check", true, "hasLeft", false, "statistics", api.statistics());
    }
}
