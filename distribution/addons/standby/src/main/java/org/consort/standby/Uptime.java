package org.consort.standby;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The clock that the JVM shares with the guard process. It cannot be adjusted, and it keeps running while the machine
 * is suspended.
 */
final class Uptime {

    private Uptime() {}

    /** Returns the time since the machine booted, with a resolution of 10 ms. */
    static long millis() {
        try {
            String text = Files.readString(Path.of("/proc/uptime"));
            return 10 * Long.parseLong(text.substring(0, text.indexOf(' ')).replace(".", ""));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
