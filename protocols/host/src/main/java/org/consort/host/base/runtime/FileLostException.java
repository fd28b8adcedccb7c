package org.consort.host.base.runtime;

import java.io.IOException;

/**
 * Thrown if a file was deleted, moved or truncated while this node was writing it. Its content is no longer on disk.
 */
public final class FileLostException extends IOException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception whose message names the lost file. */
    public FileLostException(String file) {
        super(
                file
                        + " was deleted, moved or truncated while this node was using it. The node writes all of its state again");
    }
}
