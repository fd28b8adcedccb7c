package org.consort.host.base.runtime;

import java.io.IOException;

/** Another process, or another node of this process, uses the files. */
public final class DiskInUseException extends IOException {

    private static final long serialVersionUID = 1L;

    /** Names the directory, and what to do. */
    public DiskInUseException(String directory) {
        super(directory + " is in use by another process: a node with the same name and data directory. Stop that node,"
                + " or give this node a different name or data directory; this node waits until then");
    }
}
