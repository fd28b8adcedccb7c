package org.consort.collectives.machine;

import static org.consort.collectives.CollectiveError.MEMBER_FAILED;
import static org.consort.collectives.CollectiveError.REVOKED;
import static org.consort.collectives.FailureMode.SHRINK;
import static org.consort.collectives.Reduction.SUM;

import java.util.Arrays;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.collectives.Collectives;
import org.consort.collectives.Communicator;

/**
 * The example in {@code docs/guide/collectives.md}: Lloyd's k-means algorithm for points on a line. Every member can
 * read all points, but processes only its own share. The sums are integers, so the result does not depend on how the
 * points are divided among the members.
 */
final class KMeans {

    static final int ITERATIONS = 20;

    private final int[] points;
    private final long[] centers;

    KMeans(int[] points, int clusters) {
        this.points = points;
        this.centers = Arrays.stream(points, 0, clusters).asLongStream().toArray();
    }

    long[] run(Group group, int members, Consumer<Integer> progress) {
        Collectives collectives = group.get(Collectives.class);
        try (Communicator first = collectives.join("k-means", members, SHRINK).join()) {
            Communicator world = first;
            for (int iteration = 0; iteration < ITERATIONS; ) {
                long[] mine = sumsAndCounts(world.rank(), world.size());
                var total = Outcome.of(world.allReduce(mine, SUM)).join();
                if (total.isRejected(MEMBER_FAILED) || total.isRejected(REVOKED)) {
                    world = world.recover().join(); // every survivor repeats this iteration
                } else {
                    moveCenters(total.orThrow());
                    progress.accept(++iteration);
                }
            }
        }
        return centers;
    }

    long[] runAlone() {
        IntStream.range(0, ITERATIONS).forEach(iteration -> moveCenters(sumsAndCounts(0, 1)));
        return centers;
    }

    /**
     * Returns two numbers per center: the sum and the count of the points in this share that are nearest to that
     * center.
     */
    private long[] sumsAndCounts(int share, int shares) {
        long[] totals = new long[2 * centers.length];
        for (int i = share; i < points.length; i += shares) {
            int nearest = 0;
            for (int center = 1; center < centers.length; center++) {
                if (Math.abs(points[i] - centers[center]) < Math.abs(points[i] - centers[nearest])) {
                    nearest = center;
                }
            }
            totals[2 * nearest] += points[i];
            totals[2 * nearest + 1]++;
        }
        return totals;
    }

    private void moveCenters(long[] totals) {
        Arrays.setAll(centers, i -> totals[2 * i + 1] == 0 ? centers[i] : totals[2 * i] / totals[2 * i + 1]);
    }
}
