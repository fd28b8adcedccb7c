package org.consort.http;

import jakarta.servlet.http.HttpServletResponse;
import java.io.IOException;

/** The content of a response that is written while it is produced, on the request's thread. */
interface StreamedBody {

    /** Writes until there is no more, or until the client has disconnected. */
    void run(HttpServletResponse response) throws IOException;
}
