package org.consort.testkit.sim;

import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.function.LongConsumer;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Chooses the seeds of randomized tests. <em>Fixed</em> seeds start at 1, and are the same in every run. <em>Fresh</em>
 * seeds come from the clock.
 *
 * <p>The system property {@code consort.scale} multiplies every number of seeds; its default is 1.
 * {@code consort.fresh=false} leaves out the fresh seeds, so that a run is repeatable. The methods throw
 * {@link IllegalArgumentException} if a property has an invalid value.
 */
public final class Seeds {

    private static final int CHUNK = 50;

    private Seeds() {}

    /** A range of consecutive seeds that run as one test. Both ends are inclusive. */
    public record Chunk(long first, long last) {

        /** Runs a test with each seed, in ascending order. */
        public void forEach(LongConsumer test) {
            LongStream.rangeClosed(first, last).forEach(test);
        }
    }

    /** Multiplies a count by the system property {@code consort.scale} (1 by default), and rounds up. */
    public static int scaled(int count) {
        String scale = System.getProperty("consort.scale", "1");
        if (!scale.matches("\\d*\\.?\\d+") || Double.parseDouble(scale) == 0) {
            throw new IllegalArgumentException(
                    "consort.scale must be a positive number, such as 0.05 or 10, not '" + scale + "'");
        }
        return (int) Math.ceil(count * Double.parseDouble(scale));
    }

    /** Like {@link #scaled(int)}, for a test that needs a minimum number of seeds to reach all its cases. */
    public static int scaled(int count, int minimum) {
        return Math.max(minimum, scaled(count));
    }

    /** Returns the random seeds from 1 to the {@linkplain #scaled scaled} count, which are the same in every run. */
    public static LongStream fixed(int count) {
        return LongStream.rangeClosed(1, scaled(count));
    }

    /** Returns the {@link #fixed} seeds in chunks, for a parameterized test. */
    public static Stream<Chunk> chunks(int count) {
        int last = scaled(count);
        return LongStream.iterate(1, first -> first <= last, first -> first + CHUNK)
                .mapToObj(first -> new Chunk(first, Math.min(last, first + CHUNK - 1)));
    }

    /**
     * Returns a {@linkplain #scaled scaled} number of fresh seeds, and prints their range, labelled with the given
     * name.
     */
    public static LongStream fresh(String name, int count) {
        String isWanted = System.getProperty("consort.fresh", "true");
        if (isWanted.equals("false")) {
            return LongStream.empty();
        } else if (!isWanted.equals("true")) {
            throw new IllegalArgumentException("consort.fresh must be true or false, not '" + isWanted
                    + "'; consort.scale changes the number of seeds");
        }
        long first = System.currentTimeMillis() << 10;
        long last = first + scaled(count) - 1;
        System.out.println(name + ": fresh seeds " + first + " to " + last);
        return LongStream.rangeClosed(first, last);
    }

    /** Returns {@link #fixed} seeds, followed by {@link #fresh} ones. */
    public static LongStream fixedAndFresh(String name, int fixed, int fresh) {
        return LongStream.concat(fixed(fixed), fresh(name, fresh));
    }

    /**
     * Returns a {@linkplain #scaled scaled} share of the cases, at most all of them. The choice is random, but the same
     * in every run.
     */
    public static <T> List<T> sample(List<T> cases) {
        List<T> shuffled = new ArrayList<>(cases);
        Collections.shuffle(shuffled, new Random(1));
        return shuffled.stream().limit(scaled(cases.size())).toList();
    }
}
