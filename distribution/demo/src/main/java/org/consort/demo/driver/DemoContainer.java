package org.consort.demo.driver;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** One container: a separate process with its own home. */
final class DemoContainer {

    private final String name;
    private final Path home;
    private final Process process;

    private DemoContainer(String name, Path home, Process process) {
        this.name = name;
        this.home = home;
        this.process = process;
    }

    /**
     * Starts a container with the distribution's own script. The script replaces itself with the container's JVM, so
     * killing the returned process kills the container.
     */
    static DemoContainer start(Path base, String name, Path home) throws IOException {
        ProcessBuilder builder =
                new ProcessBuilder(base.resolve("bin/consort").toString(), "run", "--home", home.toString());
        builder.redirectErrorStream(true);
        builder.redirectOutput(home.resolve("log/console.log").toFile());
        builder.environment().remove("CONSORT_HOME");
        Process process = builder.start();
        process.getOutputStream().close();
        return new DemoContainer(name, home, process);
    }

    String name() {
        return name;
    }

    Path home() {
        return home;
    }

    long pid() {
        return process.pid();
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** Sends a signal: {@code STOP}, {@code CONT}, {@code TERM}. */
    void signal(String signal) throws IOException, InterruptedException {
        Process kill = new ProcessBuilder("sh", "-c", "kill -" + signal + " " + pid())
                .redirectError(ProcessBuilder.Redirect.DISCARD)
                .start();
        if (kill.waitFor() != 0 && isAlive()) {
            throw new IOException("cannot send SIG" + signal + " to pid " + pid());
        }
    }

    /** Kills the container's process with SIGKILL, without waiting for it to exit. */
    void kill() {
        process.destroyForcibly();
    }

    /** Returns the last lines that the container printed. */
    String lastOutput() {
        try {
            List<String> lines = Files.readAllLines(home.resolve("log/console.log"), StandardCharsets.ISO_8859_1);
            return String.join(" | ", lines.subList(Math.max(0, lines.size() - 3), lines.size()));
        } catch (IOException e) {
            return "(unreadable: " + e.getMessage() + ")";
        }
    }

    /** Asks the container to stop gracefully. */
    void terminate() {
        process.destroy();
    }

    /** Waits until the container has stopped, and kills it if that takes longer than the given time. */
    void end(long seconds) throws InterruptedException {
        if (!process.waitFor(seconds, TimeUnit.SECONDS)) {
            process.destroyForcibly().waitFor();
        }
    }
}
