package org.consort.control.machine;

import java.util.Map;
import java.util.concurrent.ConcurrentMap;
import org.consort.Group;
import org.consort.spi.model.Model;
import org.consort.spi.model.StateMachine;
import org.consort.spi.model.StateMachineContext;

/**
 * Peer-to-peer control in one group: one API object for users, one state machine for each incarnation of the member,
 * and a {@link LocalRegistry} that connects them.
 */
final class ControlModel implements Model {

    private final LocalRegistry registry = new LocalRegistry();
    private final ControlApi api;
    private final int historyRecords;
    private final Checkpoints.Sizes sizes;

    ControlModel(Group group, int historyRecords, Checkpoints.Sizes sizes) {
        this.api = new ControlApi(group, registry);
        this.historyRecords = historyRecords;
        this.sizes = sizes;
    }

    @Override
    public Object api() {
        return api;
    }

    @Override
    public StateMachine machine(StateMachineContext context) {
        return new ControlStateMachine(context, registry, historyRecords, sizes);
    }

    @Override
    public void attach(ConcurrentMap<String, Object> shared) {
        registry.share(shared);
    }

    @Override
    public Map<String, Object> detach() {
        return Map.of("history", api.history(), "statistics", api.statistics());
    }
}
