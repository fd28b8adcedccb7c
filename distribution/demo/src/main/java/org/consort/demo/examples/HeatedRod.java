package org.consort.demo.examples;

import java.io.IOException;
import java.util.stream.IntStream;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.memory.Memory;
import org.consort.memory.MemoryError;
import org.consort.memory.Region;
import org.consort.memory.Session;

/** Heat spreads along a rod whose ends are kept at 100 and 0 degrees. Each member computes a part of it. */
public final class HeatedRod {

    private static final int PARTS = 3;
    private static final int CELLS = 30;
    private static final int STEPS = 300;

    public static void main(String[] arguments) throws IOException {
        Example.run(arguments, HeatedRod::compute);
    }

    private static String compute(Group group, int part) throws InterruptedException {
        Memory memory = group.get(Memory.class);
        memory.create("rod", 8L * (PARTS + 2 * CELLS)).join();
        Session session = Session.on(memory);
        Region rod = session.region("rod");
        for (int done = stepsDone(rod); done < STEPS; done = stepsDone(rod)) {
            // The progress is in the region, so a replacement neither repeats nor skips a step.
            if (rod.getInt(8L * part) == done) {
                step(rod, part, done + 1);
            }
            Outcome<?> passed = Outcome.of(session.awaitBarrier("step", PARTS)).join();
            if (passed.isRejected(MemoryError.PARTY_LEFT)) {
                System.out.println("waits for a replacement");
            } else {
                passed.orThrow();
            }
        }
        double middle = rod.getDouble(offset(STEPS, CELLS / 2));
        // After a failure, the others may need one more barrier. Arrive for them, but don't wait.
        session.awaitBarrier("step", PARTS).exceptionallyCompose(e -> session.awaitBarrier("step", PARTS));
        return "the middle has " + middle + " degrees";
    }

    /** Uses plain access. The barrier then publishes the cells and the progress as one entry. */
    private static void step(Region rod, int part, int step) throws InterruptedException {
        for (int cell = part * CELLS / PARTS; cell < (part + 1) * CELLS / PARTS; cell++) {
            double left = cell == 0 ? 100 : rod.getDouble(offset(step - 1, cell - 1));
            double right = cell == CELLS - 1 ? 0 : rod.getDouble(offset(step - 1, cell + 1));
            rod.setDouble(offset(step, cell), (left + right) / 2);
        }
        rod.setInt(8L * part, step);
        Thread.sleep(30); // A real computation takes longer.
        if (step % 50 == 0) {
            System.out.println("computed step " + step);
        }
    }

    private static int stepsDone(Region rod) {
        return IntStream.range(0, PARTS).map(part -> rod.getInt(8L * part)).reduce(STEPS, Math::min);
    }

    /** The region holds the last step of each part, then the cells of even steps, then those of odd steps. */
    private static long offset(int step, int cell) {
        return 8L * (PARTS + step % 2 * CELLS + cell);
    }
}
