package singleton;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;

/** A component that logs each of its starts and stops to a file, with the name of its container's directory. */
public final class Singleton {

    public void activate() throws IOException {
        note("start");
    }

    public void deactivate() throws IOException {
        note("stop");
    }

    private static void note(String event) throws IOException {
        String line = event + " " + Path.of("").toAbsolutePath().getFileName() + "\n";
        Files.writeString(Path.of(System.getenv("LOAD"), "events"), line, StandardOpenOption.APPEND);
    }
}
