package org.consort.standby;

import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/**
 * A separate process that runs the daemon and holds the service's IP address, and stops both at a deadline, even if
 * this JVM freezes or dies. {@code guard.sh} describes its protocol. In turn, this JVM kills a guard that misses its
 * deadline, so no method blocks much beyond the deadline. Not thread-safe.
 */
final class Guard {

    private static final int REFUSED = 3;
    private static final long GRACE_MILLIS = 500;
    private static final String ENDED = "the guard has ended";

    private static final String NO_CARRIER = "no carrier";

    private final Process process;
    private volatile long deadlineMillis;
    private boolean hasCarrier = true;
    private boolean hasStopped;

    /**
     * Starts guards in the way that works on this machine. Without privileges, a guard needs a user namespace to create
     * its PID namespace.
     */
    record Launcher(StandbySettings settings, boolean hasUserNamespace) {

        /**
         * Returns a launcher that works on this machine, without changing anything. If there is none, throws an
         * exception that explains how to fix the problem.
         */
        static Launcher probe(StandbySettings settings) throws IOException, InterruptedException {
            if (!"Linux".equals(System.getProperty("os.name"))) {
                throw new IOException("a standby service needs Linux, whose PID namespaces stop its daemon reliably");
            }
            String output = "";
            for (Launcher launcher : List.of(new Launcher(settings, false), new Launcher(settings, true))) {
                Process probe =
                        launcher.command("probe").redirectErrorStream(true).start();
                output = new String(probe.getInputStream().readAllBytes(), StandardCharsets.UTF_8).strip();
                if (probe.waitFor() == 0) {
                    return launcher;
                } else if (probe.exitValue() == REFUSED) {
                    throw new IOException(output);
                }
            }
            throw new IOException("cannot run bash in a PID namespace (" + output + "): allow unprivileged user"
                    + " namespaces, or run this command as root with CAP_SYS_ADMIN; see docs/guide/standby.md");
        }

        /** Starts a guard. The guard starts the daemon when it receives its first deadline. */
        Guard start(Map<String, String> environment) throws IOException {
            ProcessBuilder builder = command("run").redirectError(ProcessBuilder.Redirect.INHERIT);
            builder.environment().putAll(environment);
            return new Guard(builder.start());
        }

        private ProcessBuilder command(String mode) throws IOException {
            // Run the guard in its own session, so that Ctrl-Z in the terminal does not suspend it.
            List<String> words = new ArrayList<>(
                    List.of("setsid", "unshare", "--pid", "--kill-child", "--mount-proc", "--propagation=slave"));
            if (hasUserNamespace) {
                words.add("--map-current-user");
            }
            // With -p, bash does not import options or functions from the environment.
            words.addAll(List.of("bash", "-pc", "eval \"$CONSORT_GUARD\"", "standby-guard"));
            words.addAll(List.of(mode, settings.address(), settings.device()));
            words.addAll(settings.program());
            ProcessBuilder builder = new ProcessBuilder(words);
            try (InputStream script = Objects.requireNonNull(Guard.class.getResourceAsStream("guard.sh"))) {
                builder.environment().put("CONSORT_GUARD", new String(script.readAllBytes(), StandardCharsets.UTF_8));
            }
            return builder;
        }
    }

    private Guard(Process process) {
        this.process = process;
    }

    /**
     * Sets the guard's deadline, on the clock of {@link Uptime}, and waits for the guard to confirm it. Waiting ensures
     * that the lease is not renewed while the guard hangs.
     *
     * @return the reason why the service cannot continue; empty if it can
     */
    Optional<String> extend(long newDeadlineMillis) {
        if (newDeadlineMillis == deadlineMillis) {
            return Optional.empty();
        }
        deadlineMillis = newDeadlineMillis;
        CompletableFuture.delayedExecutor(
                        newDeadlineMillis + GRACE_MILLIS - Uptime.millis(), TimeUnit.MILLISECONDS, Runnable::run)
                .execute(() -> {
                    if (deadlineMillis == newDeadlineMillis) {
                        ShellCommand.killTree(process);
                    }
                });
        String reply = ask(Long.toString(newDeadlineMillis));
        hasCarrier = !reply.equals(NO_CARRIER);
        hasStopped |= reply.equals("stopped") || reply.equals(ENDED);
        return reply.equals("ok") || !hasCarrier ? Optional.empty() : Optional.of(reply);
    }

    private String ask(String line) {
        try {
            send(line);
            return Objects.requireNonNullElse(process.inputReader().readLine(), ENDED);
        } catch (IOException e) {
            return ENDED;
        }
    }

    /** Returns true if the network device of the service's address had a link at the last {@link #extend}. */
    boolean hasCarrier() {
        return hasCarrier;
    }

    /**
     * Returns true if no process of the daemon was left at the last {@link #extend}. The guard reports this only after
     * {@link #terminate}.
     */
    boolean hasStopped() {
        return hasStopped;
    }

    /** Sends {@code HUP} or {@code USR1} to the daemon's main process. */
    void signal(String name) throws IOException {
        send(name);
    }

    /** Sends SIGTERM to the daemon and its children. */
    void terminate() throws IOException {
        send("stop");
    }

    /** Kills the daemon and removes the address. Returns true if the guard has confirmed that both are gone. */
    boolean close() throws InterruptedException {
        try {
            process.getOutputStream().close();
        } catch (IOException e) {
            // The guard has already ended, and its exit code shows whether it has cleaned up.
        }
        return process.waitFor() == 0;
    }

    private void send(String line) throws IOException {
        process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.US_ASCII));
        process.getOutputStream().flush();
    }
}
