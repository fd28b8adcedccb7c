package org.consort.host.base.runtime;

import java.io.IOException;

/** Somebody has deleted, moved or truncated a file while it was being written. Its content is no longer on disk. */
public final class FileLostException extends IOException {

    private static final long serialVersionUID = 1L;

    /** Names the file. */
    public FileLostException(String file) {
        super(
                file
                        + " was deleted, moved or truncated while this node was using it. The node writes all of its state again");
    }
}
