package org.consort.testkit.sim;

import java.util.List;
import java.util.SplittableRandom;

/** The only source of randomness in a run: the same seed gives the same run. */
public final class SeededRandom {

    private final SplittableRandom random;

    /** Creates a generator with this seed. */
    public SeededRandom(long seed) {
        this(new SplittableRandom(seed));
    }

    private SeededRandom(SplittableRandom random) {
        this.random = random;
    }

    /**
     * An independent generator, so that one part of a run can draw more numbers without changing what another draws.
     */
    public SeededRandom split() {
        return new SeededRandom(random.split());
    }

    /** True with this probability. */
    public boolean chance(double probability) {
        return random.nextDouble() < probability;
    }

    /** A number from the first to the last, both included. */
    public long between(long first, long last) {
        return first >= last ? first : random.nextLong(first, last + 1);
    }

    /** A number from 0 to below the bound. */
    public int below(int bound) {
        return random.nextInt(bound);
    }

    /** Any number. */
    public long any() {
        return random.nextLong();
    }

    /** Picks one of the choices at random. */
    public <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
