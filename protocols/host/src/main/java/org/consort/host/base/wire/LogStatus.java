package org.consort.host.base.wire;

/** Whether a member's log is on disk, so that its vote counts. A heartbeat has the ordinal. */
public enum LogStatus {
    /** The log is on disk, or the group keeps none. */
    WRITTEN,
    /** The first snapshot, or the entries that arrived meanwhile, are not on disk yet. Or the disk is failing. */
    UNWRITTEN,
    /** The log is on disk, but the writes outrun the snapshot that is being written. */
    OUTRUN
}
