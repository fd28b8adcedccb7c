package org.consort.collectives.machine;

import static java.util.Objects.requireNonNull;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.collectives.Collectives;
import org.consort.collectives.Communicator;
import org.consort.collectives.FailureMode;
import org.consort.models.Names;
import org.consort.spi.ValueFuture;
import org.consort.spi.model.Model;
import org.consort.spi.model.StateMachine;
import org.consort.spi.model.StateMachineContext;

/**
 * The model of one group. It is also the API object, and passes each call to the state machine of the current
 * incarnation.
 */
final class CollectivesModel implements Model, Collectives {

    private final Group group;
    private final LocalRegistry registry = new LocalRegistry();

    CollectivesModel(Group group) {
        this.group = group;
    }

    @Override
    public Object api() {
        return this;
    }

    @Override
    public StateMachine machine(StateMachineContext context) {
        return new CollectivesStateMachine(context, registry);
    }

    @Override
    public CompletableFuture<Communicator> join(String name, int size, FailureMode mode) {
        Names.check("communicator name", name);
        requireNonNull(mode, "mode");
        if (size < 1 || size > SIZE_LIMIT) {
            throw new IllegalArgumentException("invalid size " + size + ": use 1 to " + SIZE_LIMIT);
        }
        return ask(machine -> machine.participants().join(name, size, mode));
    }

    @Override
    public CompletableFuture<Map<String, String>> status() {
        return ask(CollectivesStateMachine::status);
    }

    private <T> CompletableFuture<T> ask(Function<CollectivesStateMachine, CompletableFuture<T>> request) {
        CollectivesStateMachine machine = registry.serving().orElse(null);
        if (machine == null) {
            return ValueFuture.failed(Model.notJoined(group));
        } else if (group.state() == Group.State.JOINING
                || machine.participants().isStopped()) {
            return ValueFuture.failed(new Outcome.NotExecuted<>(
                    Outcome.Reason.NOT_A_MEMBER, "this node is not in the group now: " + group.stateDetail()));
        }
        return request.apply(machine);
    }
}
