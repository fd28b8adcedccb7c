package org.consort.scheduler.checkpoint;

import java.io.IOException;

/** Writing a file would leave less than the reserve free. */
public final class DiskFullException extends IOException {

    /** What an operator is told. */
    public static final String MESSAGE = "the disk is full: free some space, or lower disk.reserve.bytes";

    private static final long serialVersionUID = 1;

    DiskFullException() {
        super(MESSAGE);
    }
}
