package org.consort.commands;

import java.io.IOException;
import java.io.OutputStream;

/** The content of a response that is written while it is produced, on the request's thread. */
public interface StreamedBody {

    /** Writes the content until it is complete or the client has disconnected. */
    void run(OutputStream out) throws IOException;
}
