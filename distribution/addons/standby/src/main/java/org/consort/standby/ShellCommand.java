package org.consort.standby;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.consort.spi.Blocking;

/**
 * One run of a check or fence command. The command runs in the background, because the lease must be renewed in the
 * meantime.
 */
final class ShellCommand implements AutoCloseable {

    private final Process process;
    private final long deadlineMillis;

    ShellCommand(String command, Map<String, String> environment, long timeoutMillis) throws IOException {
        ProcessBuilder builder = new ProcessBuilder("setsid", "sh", "-c", command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT);
        builder.environment().putAll(environment);
        deadlineMillis = Uptime.millis() + timeoutMillis;
        process = builder.start();
        process.getOutputStream().close();
    }

    /** Returns true if the command has neither ended nor timed out. */
    boolean isPending() {
        return process.isAlive() && Uptime.millis() < deadlineMillis;
    }

    boolean hasSucceeded() {
        return !process.isAlive() && process.exitValue() == 0;
    }

    /** Describes how the command has ended, for use in a message. */
    String result() {
        return process.isAlive() ? "timed out" : "exited with code " + process.exitValue();
    }

    /** Kills the command unless it has ended. An abandoned fence command must not power off a machine later. */
    @Override
    public void close() throws IOException {
        if (process.isAlive()) {
            killTree(process);
            // Also kill the process group, because the process tree misses orphans, and children that were forked while
            // the tree was being listed.
            Process kill = new ProcessBuilder("sh", "-c", "kill -s KILL -- -" + process.pid())
                    .redirectError(ProcessBuilder.Redirect.DISCARD)
                    .start();
            Blocking.join(kill.onExit());
        }
    }

    static void killTree(Process process) {
        if (process.isAlive()) {
            List<ProcessHandle> descendants = process.descendants().toList();
            process.toHandle().destroyForcibly();
            descendants.forEach(ProcessHandle::destroyForcibly);
        }
    }
}
