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
 * A process that runs the daemon and holds the address until a deadline, even if this JVM freezes or dies.
 * {@code guard.sh} describes its protocol. In turn, this JVM kills a guard that misses its deadline, so no method waits
 * much longer than that. Not thread-safe.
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

    /** How to start guards on this machine. Without privileges, their PID namespace needs a user namespace. */
    record Launcher(StandbySettings settings, boolean hasUserNamespace) {

        /** Checks that a guard would work, and changes nothing. Otherwise throws an exception with the remedy. */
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

        /** Starts a guard, which starts the daemon when it gets its first deadline. */
        Guard start(Map<String, String> environment) throws IOException {
            ProcessBuilder builder = command("run").redirectError(ProcessBuilder.Redirect.INHERIT);
            builder.environment().putAll(environment);
            return new Guard(builder.start());
        }

        private ProcessBuilder command(String mode) throws IOException {
            // In a session of its own, the guard is not suspended by the terminal's Ctrl-Z.
            List<String> words = new ArrayList<>(
                    List.of("setsid", "unshare", "--pid", "--kill-child", "--mount-proc", "--propagation=slave"));
            if (hasUserNamespace) {
                words.add("--map-current-user");
            }
            // With -p, bash takes no options and functions from the environment.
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
     * Sets the deadline on the clock of {@link Uptime}, and waits for the guard to confirm it. So the lease is not
     * renewed for a guard that hangs.
     *
     * @return why the service can't continue; empty if it can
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

    /** Whether the address's device was connected at the last {@link #extend}. */
    boolean hasCarrier() {
        return hasCarrier;
    }

    /**
     * Whether no process of the daemon was left at the last {@link #extend}. The guard reports that only after
     * {@link #terminate}.
     */
    boolean hasStopped() {
        return hasStopped;
    }

    /** Sends {@code HUP} or {@code USR1} to the daemon's first process. */
    void signal(String name) throws IOException {
        send(name);
    }

    /** Sends SIGTERM to the daemon and its children. */
    void terminate() throws IOException {
        send("stop");
    }

    /** Kills the daemon and removes the address. Returns whether the guard has confirmed that both are gone. */
    boolean close() throws InterruptedException {
        try {
            process.getOutputStream().close();
        } catch (IOException e) {
            // The guard has ended already, and its exit code says how.
        }
        return process.waitFor() == 0;
    }

    private void send(String line) throws IOException {
        process.getOutputStream().write((line + "\n").getBytes(StandardCharsets.US_ASCII));
        process.getOutputStream().flush();
    }
}
