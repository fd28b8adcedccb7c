package org.consort.shell;

import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;

/**
 * An output stream that sends bytes in frames, each with a type and a length. The launcher's {@code AdminSocket}
 * describes the protocol. Used only by the thread of a session.
 */
final class OutputFraming extends OutputStream {

    static final int OUTPUT = 1;
    static final int ERROR = 2;
    static final int END = 3;
    static final int PROMPT = 4;
    static final int WORDS = 5;

    /** The maximum size of a frame. The client refuses larger frames. */
    private static final int FRAME_BYTES = 1 << 20;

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
        for (int done = 0; done < length; done += FRAME_BYTES) {
            int next = Math.min(FRAME_BYTES, length - done);
            out.write(ByteBuffer.allocate(5 + next)
                    .put((byte) type)
                    .putInt(next)
                    .put(bytes, offset + done, next)
                    .array());
        }
    }

    /** Sends an empty frame, so that {@code PrintStream.checkError} detects a client that has disconnected. */
    @Override
    public void flush() throws IOException {
        out.write(new byte[] {(byte) type, 0, 0, 0, 0});
    }
}
