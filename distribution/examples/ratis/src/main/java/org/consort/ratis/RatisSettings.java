package org.consort.ratis;

import java.util.List;
import java.util.concurrent.TimeUnit;
import org.consort.spi.Settings;

/**
 * The settings of the protocol.
 *
 * @param electionNanos Ratis's minimum election timeout; the maximum is twice as long
 * @param logBytes how much of the log is kept on disk for the slowest member before the other members wait for it
 */
record RatisSettings(long electionNanos, long logBytes) {

    static RatisSettings of(Settings settings) {
        if (settings.values().containsKey("storage")) {
            throw new IllegalArgumentException("protocol ratis has no setting 'storage': it can't recover a group from"
                    + " disk. For a durable log, use protocol quorum with storage=durable");
        }
        settings.allow(List.of("election.timeout.ms", "log.bytes"));
        return new RatisSettings(
                TimeUnit.MILLISECONDS.toNanos(settings.number("election.timeout.ms", 150, 50, 60_000)),
                settings.number("log.bytes", 1 << 27, 1 << 16, 1L << 32));
    }

    /**
     * Returns the size of Ratis's log files, which is also the unit in which the log is compacted. Ratis keeps the last
     * few files in memory too.
     */
    long segmentBytes() {
        return Math.min(1 << 22, logBytes / 8);
    }

    /** How long a request may stay unanswered before it is repeated. */
    long requestTimeoutNanos() {
        return 4 * electionNanos;
    }

    /** Returns how long the group may lack a leader, or wait for one member, before this is reported to the host. */
    long stallNanos() {
        return Math.max(TimeUnit.SECONDS.toNanos(5), 4 * requestTimeoutNanos());
    }
}
