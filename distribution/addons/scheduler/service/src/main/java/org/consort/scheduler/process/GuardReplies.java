package org.consort.scheduler.process;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;

/** The two lines that a guard prints. They are kept, so that a full heap can't lose a command's exit code. */
final class GuardReplies {

    private static final int MAX_BYTES = 64;

    private final InputStream in;
    private final byte[] bytes = new byte[MAX_BYTES];
    private int length;
    private int lines;

    GuardReplies(InputStream in) {
        this.in = in;
    }

    /** Waits for the line with this index, and returns an empty string if there is none. May be repeated. */
    String line(int index) throws IOException {
        while (lines <= index && length < bytes.length) {
            int next = in.read();
            if (next < 0) {
                break;
            }
            bytes[length++] = (byte) next;
            lines += next == '\n' ? 1 : 0;
        }
        return new String(bytes, 0, length, StandardCharsets.US_ASCII)
                .lines()
                .skip(index)
                .findFirst()
                .orElse("");
    }
}
