package org.consort.host.kernel.epochs;

import org.consort.host.base.wire.LogStatus;

/** What the kernel knows of a member's log on disk. Group's thread. */
public interface LogStore {
    /** Whether the present epoch keeps its log on disk. */
    boolean isDurable();

    /** Whether a restart would find the present epoch. True if there is no log. */
    boolean hasBegun();

    /** What this member's heartbeats say of its log. */
    LogStatus status();

    /** How long the last snapshot took to reach the disk; 0 if this member has written none. */
    int snapshotMillis();

    /** Whether the disk fails, or a write is overdue. */
    boolean isFailing();

    /** Whether a restart could not hold much more of the log in memory. */
    boolean isLogTooLong();
}
