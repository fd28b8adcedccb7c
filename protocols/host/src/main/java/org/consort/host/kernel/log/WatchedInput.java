package org.consort.host.kernel.log;

import java.io.IOException;
import java.io.InputStream;

/** Remembers whether a stream has failed, so that its reader is not blamed for a broken link or a damaged file. */
final class WatchedInput extends InputStream {

    private final InputStream in;
    private boolean hasFailed;

    WatchedInput(InputStream in) {
        this.in = in;
    }

    boolean hasFailed() {
        return hasFailed;
    }

    @Override
    public int read() throws IOException {
        try {
            return in.read();
        } catch (IOException | RuntimeException e) {
            hasFailed = true;
            throw e;
        }
    }

    @Override
    public int read(byte[] into, int offset, int length) throws IOException {
        try {
            return in.read(into, offset, length);
        } catch (IOException | RuntimeException e) {
            hasFailed = true;
            throw e;
        }
    }

    @Override
    public int available() throws IOException {
        return in.available();
    }

    @Override
    public void close() throws IOException {
        in.close();
    }
}
