package com.example.counter.machine;

import com.example.counter.Counter;
import java.nio.ByteBuffer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.spi.model.ModelFactory;
import org.consort.testkit.abstraction.AbstractionContract;
import org.consort.testkit.sim.SeededRandom;

/** Runs the contract suite for models. */
class CounterContractTest extends AbstractionContract {

    @Override
    protected ModelFactory factory() {
        return new CounterFactory();
    }

    @Override
    protected ByteBuffer payload(SeededRandom random) {
        return ByteBuffer.allocate(Long.BYTES).putLong(0, random.between(0, 1_000));
    }

    @Override
    protected Optional<CompletableFuture<?>> ask(Object api) {
        return Optional.of(((Counter) api).add(1));
    }
}
