package com.example.counter.machine;

import com.example.counter.Counter;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicReference;
import org.consort.Delivery;
import org.consort.Group;
import org.consort.spi.ValueFuture;
import org.consort.spi.model.Model;
import org.consort.spi.model.StateMachine;
import org.consort.spi.model.StateMachineContext;

/** The API object that users call. It uses the state machine of the member's current incarnation. */
final class CounterModel implements Model, Counter {

    private record Incarnation(StateMachineContext context, CounterMachine machine) {}

    private final AtomicReference<Optional<Incarnation>> incarnation = new AtomicReference<>(Optional.empty());
    private final Group group;

    CounterModel(Group group) {
        this.group = group;
    }

    @Override
    public Object api() {
        return this;
    }

    @Override
    public StateMachine machine(StateMachineContext context) {
        CounterMachine machine = new CounterMachine();
        incarnation.set(Optional.of(new Incarnation(context, machine)));
        return machine;
    }

    @Override
    public CompletableFuture<Long> add(long amount) {
        ByteBuffer payload = ByteBuffer.allocate(Long.BYTES).putLong(0, amount);
        return incarnation
                .get()
                .map(now -> now.context().submit(payload, Delivery.ATOMIC))
                .map(response -> ValueFuture.of(response.thenApply(outcome -> outcome.map(bytes -> bytes.getLong(0)))))
                .orElseGet(() -> ValueFuture.failed(Model.notJoined(group)));
    }

    @Override
    public long here() {
        return incarnation.get().map(now -> now.machine().number()).orElse(0L);
    }
}
