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
     * Returns an independent generator, so that one part of a run can draw more numbers without changing the numbers
     * that another part draws.
     */
    public SeededRandom split() {
        return new SeededRandom(random.split());
    }

    /** Returns true with the given probability. */
    public boolean chance(double probability) {
        return random.nextDouble() < probability;
    }

    /** Returns a random number between {@code first} and {@code last}, inclusive. */
    public long between(long first, long last) {
        return first >= last ? first : random.nextLong(first, last + 1);
    }

    /** Returns a random number from 0 (inclusive) to the bound (exclusive). */
    public int below(int bound) {
        return random.nextInt(bound);
    }

    /** Returns a random number from the whole range of {@code long}. */
    public long any() {
        return random.nextLong();
    }

    /** Picks one of the choices at random. */
    public <T> T pick(List<T> choices) {
        return choices.get(random.nextInt(choices.size()));
    }
}
