package org.consort.services.machine;

import java.util.Map;
import java.util.Optional;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.service.AbsentServices;
import org.consort.spi.model.Model;
import org.consort.spi.model.StateMachine;
import org.consort.spi.model.StateMachineContext;
import org.consort.spi.replication.ReplicationAlgorithm;

/** The services of one group: one API object for users, one state machine for each incarnation of the member, and a registry that they share. */
final class ServicesModel implements Model {

    private final LocalRegistry registry;
    private final ServicesApi api;

    ServicesModel(Group group, Map<String, ReplicationAlgorithm> algorithms) {
        this.registry = new LocalRegistry(algorithms);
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
    public Optional<Object> absent(Outcome.Rejected refusal) {
        return Optional.of(new AbsentServices(refusal, api.list(), api.statistics()));
    }
}
