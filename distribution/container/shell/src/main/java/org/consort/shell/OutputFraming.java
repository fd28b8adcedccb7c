package org.consort.shell;

import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;

/** Sends bytes in frames, each with its type and length; see the launcher's client. Used only by the thread of a session. */
final class OutputFraming extends OutputStream {

    static final int OUTPUT = 1;
    static final int ERROR = 2;
    static final int END = 3;
    static final int PROMPT = 4;
    static final int WORDS = 5;

    private final DataOutputStream out;
    private final int type;

    OutputFraming(DataOutputStream out, int type) {
        this.out = out;
        this.type = type;
    }

    @Override
    public void write(int one) throws IOException {
        write(new byte[] {(byte) one}, 0, 1);
    }

    /** Sends each frame in a single write, so that output and error output do not mix. */
    @Override
    public void write(byte[] bytes, int offset, int length) throws IOException {
        if (length > 0) {
            byte[] piece = new byte[5 + length];
            java.nio.ByteBuffer.wrap(piece).put((byte) type).putInt(length).put(bytes, offset, length);
            out.write(piece);
        }
    }

    /** Sends an empty frame, so that {@code PrintStream.checkError} finds out if the client has gone. */
    @Override
    public void flush() throws IOException {
        out.write(new byte[] {(byte) type, 0, 0, 0, 0});
    }
}
