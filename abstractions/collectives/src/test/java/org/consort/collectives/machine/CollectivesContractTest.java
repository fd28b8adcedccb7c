package org.consort.collectives.machine;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.collectives.Collectives;
import org.consort.collectives.FailureMode;
import org.consort.collectives.Reduction;
import org.consort.spi.ByteWriter;
import org.consort.spi.model.ModelFactory;
import org.consort.testkit.abstraction.AbstractionContract;
import org.consort.testkit.sim.SeededRandom;

class CollectivesContractTest extends AbstractionContract {

    private static final Operation GATHER = new Operation(Operation.Kind.ALL_GATHER, ElementType.INT, Reduction.SUM, 0);

    @Override
    protected ModelFactory factory() {
        return new CollectivesFactory();
    }

    @Override
    protected Optional<CompletableFuture<?>> ask(Object api) {
        return Optional.of(((Collectives) api).status());
    }

    @Override
    protected ByteBuffer payload(SeededRandom random) {
        FailureMode mode = random.pick(List.of(FailureMode.values()));
        Command.Type type = random.chance(0.4) ? Command.Type.CALL : random.pick(List.of(Command.Type.values()));
        Command command = Command.of(type, mode.name(), 1, body -> {
            switch (type) {
                case JOIN -> body.putInt(2).putByte(mode.ordinal());
                case CALL, MEDIUM_CALL ->
                    Contribution.of(
                                    GATHER,
                                    Elements.zeros(GATHER.type(), random.chance(0.8) ? 8 : 8192),
                                    Contribution.SMALL_BYTES)
                            .write(body);
                case REVOKE -> body.putText("why");
                case RECEIVED, RECOVER, LEAVE -> {}
            }
        });
        ByteBuffer entry = command.write(new ByteWriter()).buffer();
        return random.chance(0.05) ? entry.limit(random.below(entry.limit())) : entry;
    }
}
