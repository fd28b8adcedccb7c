package org.consort.benchmarks.features;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.consort.memory.NumberType;
import org.consort.memory.Region;
import org.consort.memory.Session;

/** Shared memory. */
final class MemoryRows {

    private static final int PAGE_BYTES = 4096;
    private static final int READS_PER_ROUND = 1000;

    /** A prime. Reads that are this many longs apart visit a whole region, and defeat the processor's prefetching. */
    private static final int STRIDE = 40_507;

    private MemoryRows() {}

    static void addTo(RowList rows) {
        plainReads(rows);
        plainWrites(rows);
        atomicAccess(rows);
    }

    private static void plainReads(RowList rows) {
        Side buffer = Side.of("ByteBuffer", MemoryRows::getLongFromBuffer);
        for (int bytes : List.of(PAGE_BYTES, rows.sizes().regionBytes())) {
            rows.one(
                    "memory.getLong",
                    Input.untouched("region of %d B", bytes),
                    Side.consort(trial -> getLong(trial, false)),
                    buffer);
            rows.one(
                    "memory.getLong",
                    Input.untouched("region of %d B, after a write", bytes),
                    Side.consort(trial -> getLong(trial, true)),
                    buffer);
        }
        int bytes = Math.min(rows.sizes().largeBytes() / 16, Region.MAX_READ_BYTES);
        Side copy = Side.of("System.arraycopy", MemoryRows::copy);
        rows.one("memory.get", Input.bytes(bytes).nearLimit(), Side.consort(trial -> get(trial, false)), copy);
        rows.one(
                "memory.get",
                Input.touched("%d B, after a write", bytes).nearLimit(),
                Side.consort(trial -> get(trial, true)),
                copy);
    }

    private static void plainWrites(RowList rows) {
        int large = rows.sizes().largeBytes();
        rows.one(
                "memory.setRelease",
                Input.bytes(large).nearLimit(),
                Side.consort(MemoryRows::setRelease),
                ConsortGroup.message());
        for (int gapBytes : List.of(Long.BYTES, 512)) {
            rows.one(
                    "memory.setLong+release",
                    Input.touched("%d B in longs, " + gapBytes + " B apart", large / 8),
                    Side.consort(trial -> setLongs(trial, gapBytes)),
                    ConsortGroup.message());
        }
        rows.one(
                "memory.stencil",
                Input.touched("%d cells, a step with barrier", large / Double.BYTES),
                Side.consort(Stencil::inSharedMemory),
                Side.of("arrays and Consort's allGather", Stencil::inArrays));
    }

    private static void atomicAccess(RowList rows) {
        Input word = Input.fixed("a long");
        Side message = ConsortGroup.tinyMessages(1);
        rows.manyAndOne(
                "memory.setVolatile",
                word,
                atomic((region, value) -> region.setVolatile(NumberType.LONG, 0, value)),
                message);
        rows.manyAndOne(
                "memory.getVolatile",
                word,
                atomic((region, value) -> region.getVolatile(NumberType.LONG, 0)),
                HazelcastPeer.get(rows.sizes().batch()).withSize(Long.BYTES));
        rows.manyAndOne(
                "memory.compareAndSet",
                word,
                atomic((region, value) -> region.compareAndSet(NumberType.LONG, 0, value, value + 1)),
                RaftPeer.command(rows.stack()).withSize(Data.TINY_BYTES));
        for (int count : List.of(rows.sizes().batch() / 10, rows.sizes().batch() * 20)) {
            rows.one(
                    "memory.getAndAdd",
                    Input.untouched("%d in flight", count),
                    Side.consort(MemoryRows::getAndAdd),
                    Side.of("ordered message", trial -> ConsortGroup.burst(trial, Data.TINY_BYTES)));
        }
        rows.one("memory.barrier", Input.fixed("a party at each member"), Side.consort(MemoryRows::barrier), message);
    }

    /** Returns a region for reading. Its session may have a write that it has not released. */
    private static Region readable(Trial trial, int bytes, boolean isAfterWrite) throws Exception {
        Region region = SharedRegion.create(trial, bytes).of(0);
        if (isAfterWrite) {
            region.setLong(bytes / 2 / Long.BYTES * (long) Long.BYTES, 1);
        }
        return region;
    }

    // The next two methods repeat their loop, because a shared one would add an indirect call to a read of 1 ns.

    private static Operation getLong(Trial trial, boolean isAfterWrite) throws Exception {
        Region region = readable(trial, trial.size(), isAfterWrite);
        int longs = trial.size() / Long.BYTES;
        int step = STRIDE % longs;
        return Operation.countedAs(READS_PER_ROUND, (caller, round) -> {
            long sum = 0;
            for (int i = 0, at = Data.anyKey(caller, round, longs); i < READS_PER_ROUND; i++) {
                sum += region.getLong((long) at * Long.BYTES);
                at += at + step < longs ? step : step - longs;
            }
            trial.consume(sum);
        });
    }

    private static Operation getLongFromBuffer(Trial trial) {
        ByteBuffer buffer = ByteBuffer.wrap(Data.bytes(trial.size())).order(ByteOrder.LITTLE_ENDIAN);
        int longs = trial.size() / Long.BYTES;
        int step = STRIDE % longs;
        return Operation.countedAs(READS_PER_ROUND, (caller, round) -> {
            long sum = 0;
            for (int i = 0, at = Data.anyKey(caller, round, longs); i < READS_PER_ROUND; i++) {
                sum += buffer.getLong(at * Long.BYTES);
                at += at + step < longs ? step : step - longs;
            }
            trial.consume(sum);
        });
    }

    private static Operation get(Trial trial, boolean isAfterWrite) throws Exception {
        Region region = readable(trial, 16 * trial.size(), isAfterWrite);
        byte[] target = new byte[trial.size()];
        return (caller, round) -> region.get(sliceOffset(round, target.length), target);
    }

    private static Operation copy(Trial trial) {
        byte[] source = Data.bytes(16 * trial.size());
        byte[] target = new byte[trial.size()];
        return (caller, round) -> System.arraycopy(source, sliceOffset(round, target.length), target, 0, target.length);
    }

    /** Returns where a bulk read begins in a source of 16 times its length. The reads are not aligned with pages. */
    private static int sliceOffset(int round, int length) {
        return round % 15 * length + Long.BYTES;
    }

    private static Operation setRelease(Trial trial) throws Exception {
        Region region = SharedRegion.create(trial, trial.size()).of(0);
        byte[] value = Data.bytes(trial.size());
        return (caller, round) -> region.setRelease(0, value).join();
    }

    private static Operation setLongs(Trial trial, int gapBytes) throws Exception {
        int longs = trial.size() / Long.BYTES;
        SharedRegion shared = SharedRegion.create(trial, longs * gapBytes);
        Region region = shared.of(0);
        return (caller, round) -> {
            for (long i = 0; i < longs; i++) {
                region.setLong(i * gapBytes, round);
            }
            shared.sessions().get(0).release().join();
        };
    }

    private static Side atomic(BiFunction<Region, Long, CompletableFuture<?>> access) {
        return Side.consort(trial -> {
            SharedRegion shared = SharedRegion.create(trial, PAGE_BYTES);
            shared.of(0).setVolatile(NumberType.LONG, 0, 0L).join();
            return (caller, round) ->
                    access.apply(shared.of(caller), (long) round).join();
        });
    }

    private static Operation getAndAdd(Trial trial) throws Exception {
        Region region = SharedRegion.create(trial, PAGE_BYTES).of(0);
        return Operation.burst(trial.size(), (caller, position) -> region.getAndAdd(NumberType.LONG, 0, 1L));
    }

    private static Operation barrier(Trial trial) throws Exception {
        Members<Session> parties =
                new Members<>(SharedRegion.create(trial, PAGE_BYTES).sessions());
        String name = trial.newName();
        return (caller, round) -> parties.awaitAll(party -> party.awaitBarrier(name, parties.size()));
    }
}
