package org.consort.memory.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.consort.memory.BarrierResult;
import org.consort.memory.MemoryEvent;
import org.consort.memory.RegionListener;
import org.junit.jupiter.api.Test;

/** Compiles and runs the example of docs/guide/memory.md. */
class DocumentedExampleTest {

    private static final int CELLS = 100;
    private static final int PARTS = 3;
    private static final int STEPS = 20;

    @Test
    void the_example_does_what_it_says() {
        Cluster cluster = new Cluster(PARTS);
        List<HeatedRod> rods = new ArrayList<>();
        List<Double> heard = new ArrayList<>();
        for (int i = 0; i < PARTS; i++) {
            HeatedRod rod = new HeatedRod(cluster.at(i), CELLS);
            cluster.settled(rod.make());
            assertEquals(i, cluster.settled(rod.enlist()));
            rods.add(rod);
        }
        rods.get(2).watch(0, 50, new RecordingListener(heard));
        cluster.settled(rods.get(1).heat(50, 100));
        double[] alone = new double[CELLS];
        alone[50] = 100;
        for (int step = 1; step <= STEPS; step++) {
            List<CompletableFuture<BarrierResult>> passed = new ArrayList<>();
            for (int part = 0; part < PARTS; part++) {
                passed.add(rods.get(part).step(step, part, PARTS));
            }
            cluster.settle();
            passed.forEach(CompletableFuture::join);
            alone = spread(alone);
        }
        for (int cell = 0; cell < CELLS; cell++) {
            assertEquals(alone[cell], cluster.settled(rods.get(cell % PARTS).degrees(STEPS, cell)));
        }
        assertEquals(1 + STEPS / 2, heard.size());
        assertEquals(100, heard.get(0));
    }

    private static double[] spread(double[] before) {
        double[] after = new double[before.length];
        for (int i = 0; i < before.length; i++) {
            after[i] = (before[Math.max(0, i - 1)] + before[Math.min(before.length - 1, i + 1)]) / 2;
        }
        return after;
    }

    private record RecordingListener(List<Double> heard) implements RegionListener {
        @Override
        public void changed(long index, List<MemoryEvent> changes) {
            heard.add(changes.get(0).bytes().getDouble());
        }

        @Override
        public void compacted(long after, long to) {}
    }
}
