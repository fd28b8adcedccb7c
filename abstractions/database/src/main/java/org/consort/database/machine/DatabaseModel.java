package org.consort.database.machine;

import java.util.Optional;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.database.AbsentDatabase;
import org.consort.spi.abstraction.Abstraction;
import org.consort.spi.abstraction.Context;
import org.consort.spi.abstraction.Model;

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
    public Abstraction machine(Context context) {
        return new DatabaseStateMachine(context, registry);
    }

    @Override
    public Optional<Object> absent(Outcome.Rejected refusal) {
        return Optional.of(new AbsentDatabase(refusal, api.tables(), api.statistics(), api.revision()));
    }
}
