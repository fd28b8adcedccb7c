package org.consort.memory.machine;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import org.consort.Outcome;
import org.consort.memory.Memory;
import org.consort.memory.MemoryEvent;
import org.consort.memory.RegionListener;
import org.consort.memory.RegionWatch;
import org.consort.spi.memory.AtomicOperation;
import org.consort.spi.memory.PrimitiveType;
import org.consort.spi.memory.WrittenRange;
import org.consort.spi.model.ModelFactory;
import org.consort.testkit.abstraction.HandoverContract;
import org.consort.testkit.sim.SeededRandom;

class MemoryContractTest extends HandoverContract {

    private static final long LIMIT = 1 << 20;

    @Override
    protected ModelFactory factory() {
        return new MemoryFactory();
    }

    @Override
    protected boolean register(Object api, Consumer<String> heard) {
        for (String region : List.of("r1", "r2")) {
            ((Memory) api).watch(RegionWatch.of(region, 0, 100), new RegionListener() {
                @Override
                public void changed(long index, List<MemoryEvent> changes) {
                    heard.accept(index + " " + changes);
                }

                @Override
                public void compacted(long after, long to) {}

                @Override
                public void dropped(long index) {
                    heard.accept(index + " dropped");
                }
            });
        }
        return true;
    }

    @Override
    protected Optional<CompletableFuture<?>> ask(Object api) {
        return Optional.of(Outcome.of(((Memory) api).awaitBarrier("nobody-comes", 100)));
    }

    @Override
    protected ByteBuffer payload(SeededRandom random) {
        String region = "r" + random.between(1, 2);
        // A region's ID is the index of the log entry that created it, so the regions in this test have small IDs.
        long id = random.between(2, 4);
        return switch (random.below(16)) {
            case 0, 1, 2, 3, 12, 13, 14, 15 -> RequestCodec.create(region, random.between(1, 20) * 10_001, LIMIT);
            case 11 -> random.chance(0.04) ? RequestCodec.drop("r2") : RequestCodec.arrive(7, region, 2, List.of());
            case 4 ->
                RequestCodec.arrive(
                        1,
                        "b" + random.below(3),
                        (int) random.between(1, 4),
                        random.chance(0.2) ? List.of(1L) : List.of());
            case 5 ->
                random.chance(0.5)
                        ? RequestCodec.withdraw("b" + random.below(3))
                        : RequestCodec.abandon("b" + random.below(3), random.between(2, 100));
            case 6 -> ByteBuffer.wrap(new byte[] {1, 2, 3, (byte) random.any()});
            case 7 -> RequestCodec.write(3, List.of(), Optional.of(atomic(id, random)));
            default -> RequestCodec.write(random.any(), runs(id, random), Optional.of(atomic(id, random)));
        };
    }

    private static AtomicOperation atomic(long id, SeededRandom random) {
        AtomicOperation.Kind kind = random.pick(List.of(AtomicOperation.Kind.values()));
        PrimitiveType type = random.chance(0.5) ? PrimitiveType.INT : PrimitiveType.LONG;
        return new AtomicOperation(kind, id, 8L * random.below(2_000), type, 0, random.any());
    }

    private static List<WrittenRange> runs(long id, SeededRandom random) {
        List<WrittenRange> runs = new ArrayList<>();
        for (int left = random.below(3); left >= 0; left--) {
            byte[] bytes = new byte[(int) random.between(1, 30)];
            java.util.Arrays.fill(bytes, (byte) random.any());
            runs.add(new WrittenRange(id, random.chance(0.6) ? random.below(100) : random.below(150_000), bytes));
        }
        return runs;
    }
}
