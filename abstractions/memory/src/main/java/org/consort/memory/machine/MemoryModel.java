package org.consort.memory.machine;

import java.util.Map;
import java.util.concurrent.ConcurrentMap;
import org.consort.Group;
import org.consort.spi.CallbackFuture;
import org.consort.spi.model.Model;
import org.consort.spi.model.StateMachine;
import org.consort.spi.model.StateMachineContext;

/**
 * The memory of one group: one API object for users, one state machine for each incarnation of the member, and a
 * {@link LocalRegistry} that connects them.
 */
final class MemoryModel implements Model {

    private final LocalRegistry registry = new LocalRegistry();
    private final MemoryApi api;

    MemoryModel(Group group, long limitBytes) {
        this.api = new MemoryApi(group, registry, limitBytes);
    }

    @Override
    public Object api() {
        return api;
    }

    @Override
    public void attach(ConcurrentMap<String, Object> shared) {
        registry.knownParties().attach(shared);
    }

    @Override
    public StateMachine machine(StateMachineContext context) {
        return new MemoryStateMachine(context, registry);
    }

    @Override
    public Map<String, Object> detach() {
        Map<String, Object> results = Map.of(
                "regions",
                Map.copyOf(api.regions()),
                "statistics",
                api.statistics(),
                "position",
                api.position(),
                "future",
                new CallbackFuture<>());
        // Close the regions, so that sessions stop reading them, ask the API again, and find the next version of the
        // bundle.
        registry.serving().ifPresent(machine -> machine.state().regions().close());
        return results;
    }
}
