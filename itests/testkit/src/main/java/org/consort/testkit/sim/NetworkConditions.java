package org.consort.testkit.sim;

/**
 * How the network behaves without faults.
 *
 * @param leastNanos the shortest delay of a frame
 * @param mostNanos the longest delay of a frame, except for latency spikes
 * @param spikeChance the probability that a frame has a latency spike, which also delays later frames on the same link
 * @param spikeNanos the longest delay of a frame in a latency spike
 * @param room the number of frames that can be in flight on one link before the link returns BUSY
 */
public record NetworkConditions(long leastNanos, long mostNanos, double spikeChance, long spikeNanos, int room) {

    /** Returns a good network: delays of 0.5 to 2 ms, no latency spikes, and a high capacity. */
    public static NetworkConditions fair() {
        return new NetworkConditions(VirtualClock.MILLI / 2, 2 * VirtualClock.MILLI, 0, 0, 1 << 20);
    }

    /** Returns randomly chosen network conditions. */
    public static NetworkConditions any(SeededRandom random) {
        long least = random.between(1, 2_000) * 1_000;
        long most = least + random.between(0, 8_000) * 1_000;
        double spikes = random.chance(0.4) ? 0.01 : 0;
        int room = random.chance(0.25) ? (int) random.between(2, 12) : 1 << 20;
        return new NetworkConditions(least, most, spikes, random.between(10, 80) * VirtualClock.MILLI, room);
    }

    NetworkConditions withoutSpikes() {
        return new NetworkConditions(leastNanos, mostNanos, 0, mostNanos, 1 << 20);
    }

    long delay(SeededRandom random) {
        return random.chance(spikeChance)
                ? random.between(mostNanos, spikeNanos)
                : random.between(leastNanos, mostNanos);
    }
}
