package org.consort.scheduler.process;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/** A child process that ends a {@link ProcessTree} when its input pipe breaks, which happens when this process dies. */
public final class OrphanReaper implements AutoCloseable {

    private final Process process;

    OrphanReaper(Process process) {
        this.process = process;
    }

    Process process() {
        return process;
    }

    /** Ends the child process, and leaves the process tree alone. */
    @Override
    public void close() throws IOException {
        try (OutputStream in = process.getOutputStream()) {
            in.write("done\n".getBytes(StandardCharsets.US_ASCII));
        }
    }
}
