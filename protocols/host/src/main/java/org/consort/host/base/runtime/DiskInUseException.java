package org.consort.host.base.runtime;

import java.io.IOException;

/** Thrown if a group's files are in use by another process, or by another node in this process. */
public final class DiskInUseException extends IOException {

    private static final long serialVersionUID = 1L;

    /** Creates an exception whose message names the directory and advises the operator what to do. */
    public DiskInUseException(String directory) {
        super(directory + " is in use by another process: a node with the same name and data directory. Stop that node,"
                + " or give this node a different name or data directory; this node waits until then");
    }
}
