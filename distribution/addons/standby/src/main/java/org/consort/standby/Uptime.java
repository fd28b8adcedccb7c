package org.consort.standby;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** The clock that the JVM shares with the guard. Nobody can set it, and it also runs while the machine is suspended. */
final class Uptime {

    private Uptime() {}

    /** The time since the machine has booted, in steps of 10 ms. */
    static long millis() {
        try {
            String text = Files.readString(Path.of("/proc/uptime"));
            return 10 * Long.parseLong(text.substring(0, text.indexOf(' ')).replace(".", ""));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
