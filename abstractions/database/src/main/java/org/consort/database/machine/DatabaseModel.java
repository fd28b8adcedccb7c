package org.consort.database.machine;

import java.time.Duration;
import java.util.Map;
import java.util.concurrent.ConcurrentMap;
import org.consort.Group;
import org.consort.spi.model.Model;
import org.consort.spi.model.StateMachine;
import org.consort.spi.model.StateMachineContext;

/**
 * The database of one group: one API object for users, one state machine for each incarnation of the member, and a
 * {@link LocalRegistry} that connects them.
 */
final class DatabaseModel implements Model {

    private final LocalRegistry registry;
    private final DatabaseApi api;

    DatabaseModel(Group group, int attempts, HeapLimit limit) {
        this(group, attempts, limit, DatabaseFactory.DEFAULT_LOCK_DELAY);
    }

    DatabaseModel(Group group, int attempts, HeapLimit limit, Duration lockDelay) {
        this.registry = new LocalRegistry(limit);
        this.api = new DatabaseApi(group, registry, attempts, lockDelay);
    }

    @Override
    public Object api() {
        return api;
    }

    @Override
    public StateMachine machine(StateMachineContext context) {
        return new DatabaseStateMachine(context, registry);
    }

    @Override
    public void attach(ConcurrentMap<String, Object> shared) {
        registry.delayedLocks().attach(shared);
    }

    @Override
    public Map<String, Object> detach() {
        registry.leaveNotice().close();
        long revision = api.revision();
        return Map.of(
                "tables",
                Map.copyOf(api.tables()),
                "revision",
                revision,
                "oldestRevision",
                revision,
                "tokenBase",
                api.tokenBase(),
                "statistics",
                api.statistics());
    }
}
