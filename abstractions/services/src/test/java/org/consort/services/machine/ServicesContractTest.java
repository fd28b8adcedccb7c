package org.consort.services.machine;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.consort.service.Services;
import org.consort.spi.model.ModelFactory;
import org.consort.testkit.abstraction.AbstractionContract;
import org.consort.testkit.sim.SeededRandom;

class ServicesContractTest extends AbstractionContract {

    @Override
    protected ModelFactory factory() {
        return new ServicesFactory();
    }

    /** Objects get calls only after an entry of the log has registered them: see {@link ObjectLifecycleTest}. */
    @Override
    protected boolean register(Object api, Consumer<String> heard) {
        return false;
    }

    @Override
    protected Optional<CompletableFuture<?>> ask(Object api) {
        return Optional.of(
                ((Services) api).proxy(NotesService.class, "s1").addLater("x").handle((value, failure) -> ""));
    }

    @Override
    protected ByteBuffer payload(SeededRandom random) {
        String name = "s" + random.between(1, 3);
        String algorithm = random.chance(0.5) ? "active" : "hot-standby";
        byte[] bytes = ("v" + random.any()).getBytes(StandardCharsets.UTF_8);
        ServiceDescriptor descriptor = new ServiceDescriptor(
                name, algorithm, "plain", random.chance(0.8), random.chance(0.5), List.of("java.lang.Runnable"));
        long generation = random.between(2, 12);
        return switch (random.below(10)) {
            case 0, 1, 2 ->
                EntryCodec.replicate(new ReplicaRequest(
                        descriptor,
                        random.chance(0.8),
                        random.chance(0.3),
                        random.chance(0.6),
                        generation,
                        ServiceProperties.of(Map.of("number", random.below(3))),
                        random.chance(0.5) ? Map.of("run()", random.below(2)) : Map.of(),
                        random.chance(0.5) ? bytes : new byte[0]));
            case 3 -> EntryCodec.retire(name, random.chance(0.5));
            case 4 ->
                EntryCodec.state(
                        new ObjectStateChunk(name, random.between(2, 60), random.below(2), random.chance(0.5), bytes));
            case 5, 6 -> EntryCodec.replicaMessage(name, generation, replicaMessage(random, bytes));
            case 7 -> ByteBuffer.wrap(bytes);
            default -> EntryCodec.call(random.any(), name, "plain", bytes);
        };
    }

    private static ByteBuffer replicaMessage(SeededRandom random, byte[] bytes) {
        ByteBuffer message = ByteBuffer.allocate(200).order(ByteOrder.LITTLE_ENDIAN);
        if (random.chance(0.5)) {
            message.put((byte) random.between(1, 3)).putLong(random.between(2, 100));
            return message.put((byte) 1).putLong(random.any()).flip();
        }
        message.putLong(random.between(2, 30))
                .putLong(random.between(1, 3))
                .put((byte) 1)
                .putInt(bytes.length)
                .put(bytes);
        return message.putLong(random.between(2, 60))
                .putInt(2)
                .putShort((short) 0)
                .flip();
    }
}
