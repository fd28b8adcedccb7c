package org.consort.services.machine;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/** Collects bytes in memory, up to a limit. */
final class BoundedOutput extends OutputStream {

    private final ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    private final int limitBytes;
    private boolean isExceeded;

    BoundedOutput(int limitBytes) {
        this.limitBytes = limitBytes;
    }

    @Override
    public void write(int b) throws IOException {
        check(1);
        bytes.write(b);
    }

    @Override
    public void write(byte[] from, int offset, int length) throws IOException {
        check(length);
        bytes.write(from, offset, length);
    }

    /**
     * Returns the collected bytes. Throws if the limit was exceeded, even if the writer ignored the earlier exception.
     */
    byte[] toByteArray() throws TooLong {
        check(0);
        return bytes.toByteArray();
    }

    private void check(int more) throws TooLong {
        isExceeded |= bytes.size() + (long) more > limitBytes;
        if (isExceeded) {
            throw new TooLong("more than " + limitBytes + " bytes");
        }
    }

    /** Thrown when more bytes are written than the limit allows. */
    static final class TooLong extends IOException {

        private static final long serialVersionUID = 1L;

        TooLong(String message) {
            super(message);
        }
    }
}
