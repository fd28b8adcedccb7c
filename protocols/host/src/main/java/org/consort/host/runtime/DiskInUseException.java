package org.consort.host.runtime;

import java.io.IOException;

/** Another process, or another node of this process, uses the files. */
public final class DiskInUseException extends IOException {

    private static final long serialVersionUID = 1L;

    /** Names the directory, and what to do. */
    public DiskInUseException(String directory) {
        super(directory
                + " is in use by another process: a node of this name that uses the same data directory. Stop that"
                + " one, or give this node a name or a data directory of its own; it waits until then");
    }
}
