package org.consort.shell;

import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;

/**
 * Reads a body that is sent in length-prefixed chunks and terminated by a length of 0. The terminator distinguishes a
 * client that has sent everything from a client that has died.
 */
final class ChunkedInput extends InputStream {

    private final DataInputStream in;
    private int leftBytes;
    private boolean hasEnded;

    ChunkedInput(DataInputStream in) {
        this.in = in;
    }

    @Override
    public int read() throws IOException {
        byte[] one = new byte[1];
        return read(one, 0, 1) < 0 ? -1 : Byte.toUnsignedInt(one[0]);
    }

    @Override
    public int read(byte[] bytes, int offset, int length) throws IOException {
        try {
            if (leftBytes == 0 && !hasEnded) {
                leftBytes = in.readInt();
                hasEnded = leftBytes <= 0;
            }
            if (hasEnded) {
                return -1;
            }
            int next = Math.min(length, leftBytes);
            in.readFully(bytes, offset, next);
            leftBytes -= next;
            return next;
        } catch (EOFException e) {
            throw new IOException("the client has disconnected before the end of its upload", e);
        }
    }
}
