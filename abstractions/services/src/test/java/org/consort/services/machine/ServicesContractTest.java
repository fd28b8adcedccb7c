package org.consort.services.machine;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.consort.service.Services;
import org.consort.services.machine.Retirement.Cause;
import org.consort.spi.ByteWriter;
import org.consort.spi.model.ModelFactory;
import org.consort.testkit.abstraction.AbstractionContract;
import org.consort.testkit.sim.SeededRandom;

class ServicesContractTest extends AbstractionContract {

    @Override
    protected ModelFactory factory() {
        return new ServicesFactory();
    }

    /**
     * Returns false, which skips the contract's listener tests. A service object receives calls only after a log entry
     * has registered it, which {@link ObjectLifecycleTest} covers.
     */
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
                name,
                algorithm,
                "plain",
                algorithm.equals("active"),
                random.chance(0.7),
                List.of("java.lang.Runnable"));
        long generation = random.between(2, 12);
        long index = random.between(2, 60);
        return switch (random.below(19)) {
            case 0, 1, 2 ->
                EntryCodec.replicate(new ReplicaRequest(
                        descriptor,
                        random.chance(0.5),
                        "release " + random.below(2),
                        new InitialFields(Map.of("limit", (long) random.below(2))),
                        ServiceProperties.of(Map.of("number", random.below(3))),
                        new OfferedMethods(
                                Map.of("run()", new OfferedMethods.Method(random.below(8) / 7, false)),
                                Set.of(random.below(2)))));
            case 3 -> EntryCodec.retire(name, new Retirement(random.pick(List.of(Cause.values())), "why"));
            case 4, 5 ->
                EntryCodec.chunk(
                        name,
                        generation,
                        new CheckpointChunk(index, 0, random.below(2), random.below(2) + 1, Chunk.uncompressed(bytes)));
            case 6 -> EntryCodec.replicaMessage(name, generation, replicaMessage(random, bytes));
            case 7 -> ByteBuffer.wrap(bytes);
            case 8 -> EntryCodec.serve(name, generation, random.chance(0.2));
            case 9 -> EntryCodec.votes(name, generation, List.of(new Vote(index, 0, random.below(2))));
            case 10 -> EntryCodec.checkpoint(name, random.any());
            case 11 -> EntryCodec.checkpointFailed(name, generation, random.chance(0.5) ? "why" : "", index);
            case 12 -> EntryCodec.leave(random.chance(0.2));
            case 13 -> EntryCodec.size(name, generation, random.below(2) * index, random.below(1 << 24));
            case 14 -> EntryCodec.standBy(name);
            case 15 -> EntryCodec.acceptRelease(name);
            case 16 -> EntryCodec.remove(name, random.any());
            default ->
                EntryCodec.call(
                        random.any(),
                        name,
                        "plain",
                        new MethodName("run()", "").writeTo(new ByteWriter()).toBytes());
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
