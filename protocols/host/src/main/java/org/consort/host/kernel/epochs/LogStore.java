package org.consort.host.kernel.epochs;

import org.consort.host.base.wire.LogStatus;

/** The status of a member's durable log, as far as the kernel needs it. Used on the group's thread. */
public interface LogStore {
    /** Returns true if the current epoch keeps its log on disk. */
    boolean isDurable();

    /**
     * Returns true if the start of the current epoch is on disk, so that a restart would find it, or if there is no
     * log.
     */
    boolean hasBegun();

    /** Returns the log status that this member reports in its heartbeats. */
    LogStatus status();

    /** Returns how long the last snapshot took to reach the disk, or 0 if this member has written none. */
    int snapshotMillis();

    /** Returns true if the disk is failing, or a write is overdue. */
    boolean isFailing();

    /** Returns true if the log has grown so long that a restart could not hold much more of it in memory. */
    boolean isLogTooLong();
}
