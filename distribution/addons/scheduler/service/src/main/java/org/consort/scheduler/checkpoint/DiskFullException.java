package org.consort.scheduler.checkpoint;

import java.io.IOException;

/** Thrown if writing a file would leave less free disk space than the configured reserve. */
public final class DiskFullException extends IOException {

    /** The message for operators. */
    public static final String MESSAGE = "the disk is full: free some space, or lower disk.reserve.bytes";

    private static final long serialVersionUID = 1;

    DiskFullException() {
        super(MESSAGE);
    }
}
