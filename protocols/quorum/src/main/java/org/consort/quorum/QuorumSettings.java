package org.consort.quorum;

import java.util.List;
import org.consort.spi.Settings;

/**
 * The settings of the quorum protocol.
 *
 * @param windowBytes how many bytes of its own blocks a member may have in flight, and how many bytes of all blocks a
 *     leader sends to one member without an acknowledgement
 * @param logBytes how many bytes are kept for the slowest member before the other members wait for it; 0 if the memory
 *     budget decides
 * @param minSilenceNanos the configured election timeout, or 0 if none is set; the host's response timeout applies
 *     instead if it is longer
 * @param storage whether the term, the vote and the log are kept in memory or on disk
 */
record QuorumSettings(int windowBytes, long logBytes, long minSilenceNanos, Storage storage) {

    /** Specifies whether the Raft term, vote and log are kept in memory or on disk. */
    enum Storage {
        /** The term, vote and log are kept in memory, and are lost when the process ends. */
        MEMORY,
        /** The term, vote and log are kept on disk, and are stable before any other member learns of them. */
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
     * Returns the maximum size of the retained log for the given memory budget. By default it is at least eight
     * windows, because a log that holds only a few windows would make healthy members appear slow.
     */
    long logLimitBytes(long budgetBytes) {
        // A durable log gets only half of the budget, because a checkpoint holds a second copy of the log while it is
        // written to disk.
        long affordable = isDurable() ? budgetBytes / 2 : budgetBytes;
        return logBytes > 0 ? logBytes : Math.min(DEFAULT_LOG_BYTES, Math.max(8L * windowBytes, affordable));
    }

    boolean isDurable() {
        return storage == Storage.DURABLE;
    }

    /**
     * Returns how long a whole election may take, including its writes to disk. The same interval is used to retry
     * other steps that are not urgent.
     */
    long electionNanos() {
        return minSilenceNanos == 0 ? ELECTION_NANOS : minSilenceNanos;
    }

    /**
     * Returns the heartbeat interval of a leader that has nothing to send, given that the followers wait at least
     * {@code responseNanos} for a heartbeat.
     */
    long heartbeatNanos(long responseNanos) {
        return Math.min(electionNanos() / BEATS, Math.max(minSilenceNanos, responseNanos) / 3);
    }
}
