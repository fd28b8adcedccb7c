package org.consort.database.machine;

import java.util.Optional;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.database.AbsentDatabase;
import org.consort.spi.model.Model;
import org.consort.spi.model.StateMachine;
import org.consort.spi.model.StateMachineContext;

/**
 * The database of one group: one API object for users, one state machine for each incarnation of the member, and a
 * {@link LocalRegistry} that connects them.
 */
final class DatabaseModel implements Model {

    private final LocalRegistry registry = new LocalRegistry();
    private final DatabaseApi api;

    DatabaseModel(Group group, int attempts, HeapLimit limit) {
        this.api = new DatabaseApi(group, registry, attempts, limit);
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
    public Optional<Object> absent(Outcome.Rejected refusal) {
        return Optional.of(new AbsentDatabase(refusal, api.tables(), api.statistics(), api.revision()));
    }
}
