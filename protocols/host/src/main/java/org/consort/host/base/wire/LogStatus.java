package org.consort.host.base.wire;

/** Whether a member's log is on disk, so that its vote counts. Heartbeats carry the ordinal of the constant. */
public enum LogStatus {
    /** The log is on disk, or the group keeps none. */
    WRITTEN,
    /**
     * The first snapshot, or the entries that arrived while it was being written, are not on disk yet, or the disk is
     * failing.
     */
    UNWRITTEN,
    /** The log is on disk, but it grows too fast for the snapshot that is being written to keep up. */
    OUTRUN
}
