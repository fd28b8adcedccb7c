package org.consort.memory.machine;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.consort.Registration;
import org.consort.memory.BarrierResult;
import org.consort.memory.Memory;
import org.consort.memory.NumberType;
import org.consort.memory.Region;
import org.consort.memory.RegionListener;
import org.consort.memory.RegionWatch;
import org.consort.memory.Session;
import org.consort.memory.StalenessBound;

/** Heat spreads along a rod. Each member computes a part of it. */
final class HeatedRod {

    private static final String ROD = "rod";
    private static final int HEAD = 8;

    private final Memory memory;
    private final Session session;
    private final Region rod;
    private final int cells;

    HeatedRod(Memory memory, int cells) {
        this.memory = memory;
        this.session = Session.on(memory);
        this.rod = session.region(ROD);
        this.cells = cells;
    }

    /** Any member can call this. It completes when the region exists here, no matter who created it. */
    CompletableFuture<Long> make() {
        return memory.create(ROD, HEAD + 2L * cells * Double.BYTES);
    }

    /** Assigns a part to each member: ordered and atomic. */
    CompletableFuture<Integer> enlist() {
        return rod.getAndAdd(NumberType.INT, 0, 1);
    }

    CompletableFuture<Long> heat(int cell, double degrees) {
        return rod.setVolatile(NumberType.DOUBLE, place(0, cell), degrees);
    }

    /** Reads the last step and writes the next one, with plain access. At the barrier, the whole part is published as one entry. */
    CompletableFuture<BarrierResult> step(int number, int part, int parts) {
        for (int cell = part * cells / parts; cell < (part + 1) * cells / parts; cell++) {
            double left = rod.getDouble(place(number - 1, Math.max(0, cell - 1)));
            double right = rod.getDouble(place(number - 1, Math.min(cells - 1, cell + 1)));
            rod.setDouble(place(number, cell), (left + right) / 2);
        }
        return session.awaitBarrier("step", parts);
    }

    /** For display: cheap, and at most one second old. */
    CompletableFuture<Double> degrees(int step, int cell) {
        return rod.get(NumberType.DOUBLE, place(step, cell), StalenessBound.within(Duration.ofSeconds(1)));
    }

    Registration watch(int step, int cell, RegionListener listener) {
        return memory.watch(RegionWatch.of(ROD, place(step, cell), Double.BYTES), listener);
    }

    private long place(int step, int cell) {
        return HEAD + ((step & 1) * (long) cells + cell) * Double.BYTES;
    }
}
