package org.consort.quorum;

import java.util.List;
import org.consort.spi.Settings;

/**
 * The settings of the quorum protocol.
 *
 * @param windowBytes how many bytes of its own blocks a member may have in flight, and how many bytes of all blocks a
 *     leader sends to one member ahead of its answers
 * @param logBytes how many bytes are kept for the slowest member before the others wait for it; 0 if the memory budget
 *     decides
 * @param minSilenceNanos the configured election timeout, or 0: the host's response timeout applies if it is longer
 * @param storage what outlives a process
 */
record QuorumSettings(int windowBytes, long logBytes, long minSilenceNanos, Storage storage) {

    /** Where term, vote and log are kept. */
    enum Storage {
        /** In memory: they are lost with the process. */
        MEMORY,
        /** On disk, and stable before any other member learns of them. */
        DURABLE
    }

    private static final long MILLI = 1_000_000;
    private static final long ELECTION_NANOS = 500 * MILLI;
    private static final int BEATS = 10;
    private static final long DEFAULT_LOG_BYTES = 1 << 26;

    static QuorumSettings of(Settings settings) {
        settings.allow(List.of("window.bytes", "log.bytes", "election.timeout.ms", "storage"));
        return new QuorumSettings(
                (int) settings.number("window.bytes", 1 << 20, 1 << 12, 1 << 26),
                settings.number("log.bytes", 0, 1 << 16, 1L << 34),
                MILLI * settings.number("election.timeout.ms", 0, 50, 60_000),
                settings.choice("storage", Storage.MEMORY));
    }

    /**
     * The limit of the log, if the memory budget allows this much. A log that holds only a few windows would make
     * healthy members seem slow.
     */
    long logLimitBytes(long budgetBytes) {
        // A checkpoint copies the log on its way to the disk.
        long affordable = isDurable() ? budgetBytes / 2 : budgetBytes;
        return logBytes > 0 ? logBytes : Math.min(DEFAULT_LOG_BYTES, Math.max(8L * windowBytes, affordable));
    }

    boolean isDurable() {
        return storage == Storage.DURABLE;
    }

    /**
     * How long a whole election may take, with its writes to disk. Other steps that are not urgent are repeated after
     * this time, too.
     */
    long electionNanos() {
        return minSilenceNanos == 0 ? ELECTION_NANOS : minSilenceNanos;
    }

    /** The heartbeat interval of a leader that has nothing to send, if members wait at least so long for it. */
    long heartbeatNanos(long responseNanos) {
        return Math.min(electionNanos() / BEATS, Math.max(minSilenceNanos, responseNanos) / 3);
    }
}
