package org.consort.launcher.cli;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.BooleanSupplier;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.consort.commands.CommandException;
import org.consort.commands.CommandLine;
import org.consort.commands.Json;
import org.consort.internal.ClientConnection;
import org.consort.launcher.client.AdminSocket;
import org.consort.launcher.client.ContainerProcess;
import org.consort.launcher.client.DataLocation;
import org.consort.launcher.client.EtcFolder;
import org.consort.launcher.client.HandOver;
import org.consort.launcher.client.HomeFolders;
import org.consort.launcher.client.SavedStates;

/**
 * The commands that start, stop and connect to the container of a home. A method that returns an {@code int} returns
 * the command's exit code.
 *
 * @param base the distribution
 * @param home an absolute path
 */
record Lifecycle(Path base, Path home) {

    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(20);

    /** The time within which a container that has failed to save its state tries again. */
    private static final Duration NEXT_SAVE = Duration.ofSeconds(3);

    /** Returns the shell command with which {@code bin/consort} replaces its own process by the container. */
    String run() throws IOException {
        HomeFolders.prepare(base, home);
        Optional<ProcessHandle> running = ContainerProcess.in(home);
        if (running.isPresent()) {
            throw new IOException("a container is already running in " + home + " (pid "
                    + running.get().pid() + ")");
        }
        return "cd " + quote(home.toString()) + " && exec "
                + ContainerProcess.command(base, home, List.of(ContainerProcess.SUPERVISED_OPTION)).stream()
                        .map(Lifecycle::quote)
                        .collect(Collectors.joining(" "));
    }

    static String quote(String word) {
        return "'" + word.replace("'", "'\\''") + "'";
    }

    int start(Duration wait) throws IOException {
        HomeFolders.prepare(base, home);
        long logged = log().length();
        long began = System.nanoTime();
        long pid = startUnlessRunning(wait);
        int code = CommandException.FAILED;
        try {
            code = awaitStart(pid, wait.minusNanos(System.nanoTime() - began), System.out);
        } finally {
            // Report a full disk here, because the container cannot even log why it fails. The threshold is the same as
            // in 'consort doctor'.
            long freeKib = home.resolve("log").toFile().getUsableSpace() >> 10;
            if (code != 0 && freeKib < 16_384) {
                System.err.println("consort: the disk of " + home + " is full (" + freeKib
                        + " KiB are free): free some space, or move the home to another disk");
            }
            if (!ContainerProcess.isAlive(pid)) {
                System.err.println(ContainerProcess.lastOutput(home));
            }
        }
        // Take the address from the log, not from the configuration, because another process may be using the
        // configured port.
        for (String address : findInLog(logged, ".* http=(http.*/)v1/groups", "$1")) {
            String tokens = new EtcFolder(home)
                    .read("org.consort.http")
                    .getOrDefault("credentials", ClientConnection.isOwnerVisible() ? "" : "data/http-tokens");
            System.out.println("console at " + address
                    + (tokens.isEmpty() ? "" : " (any user name; the password is in " + tokens + ")"));
        }
        findInLog(
                        logged,
                        ".* webconsole=(.*) tokens=(.*)",
                        "Felix Web Console at $1 (any user name; the password is in $2)")
                .forEach(System.out::println);
        return code;
    }

    /**
     * Starts the container unless it is already running, and returns its process ID. A file lock ensures that two
     * simultaneous commands start only one container.
     *
     * @param wait how long to wait for the end of a container that is stopping
     */
    private long startUnlessRunning(Duration wait) throws IOException {
        try (FileChannel lock =
                FileChannel.open(home.resolve("run/start.lock"), StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
            lock.lock();
            Optional<ProcessHandle> running = ContainerProcess.in(home);
            if (running.isPresent() && HandOver.isStopping(home)) {
                awaitStop(running.get().pid(), wait);
            } else if (running.isPresent()) {
                System.out.println("already running (pid " + running.get().pid() + ") in " + home);
                return running.get().pid();
            }
            long pid = ContainerProcess.start(base, home, List.of());
            System.out.println("starting in " + home + " (pid " + pid + ")");
            return pid;
        }
    }

    private static void awaitStop(long pid, Duration wait) throws IOException {
        System.out.println("waiting for pid " + pid + ", which is stopping");
        if (!ContainerProcess.await(wait, () -> !ContainerProcess.isAlive(pid))) {
            throw new IOException(
                    "pid " + pid + " is still stopping, so nothing was started: try again, or use a longer --wait");
        }
    }

    /** Waits until the container has joined all its groups, or can report why it has not. */
    private int awaitStart(long pid, Duration wait, OutputStream out) throws IOException {
        long began = System.nanoTime();
        AdminSocket socket = new AdminSocket(home);
        if (!ContainerProcess.await(wait, () -> Files.exists(socket.file()) || !ContainerProcess.isAlive(pid))) {
            throw new IOException(
                    "the container is still starting; 'consort status --home " + home + "' shows the progress");
        } else if (!ContainerProcess.isAlive(pid)) {
            throw new IOException("the container exited during startup");
        }
        return socket.status(
                "--local",
                Duration.ofMillis(Math.max(
                        1000, wait.minusNanos(System.nanoTime() - began).toMillis())),
                out);
    }

    /** Implements {@code consort stop}. */
    void stop(CommandLine line) throws IOException {
        boolean force = line.has("--force");
        boolean drops = line.has("--drop-state");
        if (!force) {
            HandOver.refuseIfWorkIsLost(home);
        } else if (ContainerProcess.in(home).isPresent()) {
            HandOver.skip(home);
        }
        if (!force && !drops) {
            new SavedStates(home).refuseIfUnableToSave();
        }
        boolean wasRunning = ContainerProcess.in(home).isPresent();
        stop(force, drops);
        if (drops) {
            DataLocation location = new DataLocation(home);
            Path data = location.directory(wasRunning);
            location.check(data);
            SavedStates.drop(data);
        }
    }

    /**
     * Stops the container gracefully.
     *
     * @param force whether to kill a container that does not stop in time
     * @param drops whether the state is not needed, so that a container that can't save it is killed
     */
    void stop(boolean force, boolean drops) throws IOException {
        Optional<ProcessHandle> running = ContainerProcess.in(home);
        if (running.isEmpty()) {
            System.out.println("not running in " + home);
            return;
        }
        long pid = running.get().pid();
        long logged = log().length();
        SavedStates saved = new SavedStates(home);
        BooleanSupplier hasEnded = () -> !ContainerProcess.isAlive(pid);
        if (!running.get().destroy()) {
            throw new IOException("cannot stop pid " + pid);
        }
        HandOver.awaitEnd(List.of(home), () -> hasEnded.getAsBoolean() || saved.hasFailed(), STOP_TIMEOUT);
        boolean hasStopped = ContainerProcess.await(saved.hasFailed() ? NEXT_SAVE : Duration.ZERO, hasEnded);
        if (!hasStopped && (saved.hasFailed() ? drops : force)) {
            running.get().destroyForcibly();
            ContainerProcess.await(STOP_TIMEOUT, hasEnded);
            Files.deleteIfExists(home.resolve("run/consort.pid"));
            Files.deleteIfExists(new AdminSocket(home).file());
            System.out.println("killed pid " + pid
                    + (saved.hasFailed()
                            ? ", and dropped the state that it could not save"
                            : ": it did not stop within 20 s"));
        }
        if (!drops) {
            saved.check();
        }
        if (hasStopped) {
            System.out.println("stopped");
            findInLog(logged, ".* (the hand-over (is incomplete|has failed).*)", "$1")
                    .forEach(System.out::println);
        } else if (!force && !hasEnded.getAsBoolean()) {
            throw new IOException("pid " + pid + " is still running after 20 s: see " + log() + ", or use --force");
        }
    }

    int status(CommandLine line) throws IOException {
        boolean json = line.has("--json");
        long began = System.nanoTime();
        // Wait first, because a service manager's start command returns before the container has written its process
        // ID.
        ContainerProcess.await(line.startupWait(0), this::isStartDecided);
        Duration rest = line.startupWait(0).minusNanos(System.nanoTime() - began);
        if (ContainerProcess.in(home).isEmpty()) {
            Map<String, Object> facts = new LinkedHashMap<>();
            facts.put("running", false);
            facts.put("home", home.toString());
            System.out.println(json ? Json.text(facts) : "not running in " + home);
            return CommandException.FAILED;
        }
        String options = (json ? "--json" : "") + (line.has("--local") ? " --local" : "");
        return line.has("--watch")
                ? socket().shell("status " + options + " --watch")
                : socket().status(options, rest.isNegative() ? Duration.ZERO : rest, System.out);
    }

    /**
     * Returns true if there is no need to wait any longer: the container accepts commands, or the current user cannot
     * check whether it does.
     */
    private boolean isStartDecided() {
        try {
            return ContainerProcess.in(home).isPresent() && new AdminSocket(home).isListening();
        } catch (IOException e) {
            // Stop waiting. The caller's next check of the container reports the same error.
            return true;
        }
    }

    AdminSocket socket() throws IOException {
        long pid = ContainerProcess.in(home)
                .orElseThrow(() -> new IOException("not running in " + home + ": 'consort start' starts a container"))
                .pid();
        AdminSocket socket = new AdminSocket(home);
        if (!Files.exists(socket.file())) {
            throw new CommandException(
                    CommandException.ERROR,
                    "pid " + pid + " is running in " + home
                            + ", but its shell is not available: "
                            + (HandOver.isStopping(home) ? "it is stopping" : "it may still be starting") + "; see "
                            + log() + " and "
                            + home.resolve("log/console.log"));
        }
        return socket;
    }

    /** Starts a container on loopback, whose home is deleted afterwards. */
    Process startTemporary(List<String> groupSettings, List<String> jvmOptions) throws IOException {
        Path etc = Files.createDirectories(home.resolve("etc"));
        Files.copy(base.resolve("etc/container.properties"), etc.resolve("container.properties"));
        Files.writeString(etc.resolve("org.consort.node.cfg"), "name = " + home.getFileName());
        Files.writeString(etc.resolve("org.consort.transport.tcp-main.cfg"), "bind = 127.0.0.1\nport = 0");
        Files.writeString(
                etc.resolve("org.consort.group-main.cfg"), "name = main\n" + String.join("\n", groupSettings));
        Process process = new ProcessBuilder(ContainerProcess.command(base, home, jvmOptions))
                .directory(home.toFile())
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .start();
        awaitStart(process.pid(), Duration.ofSeconds(30), OutputStream.nullOutputStream());
        return process;
    }

    private File log() {
        return home.resolve("log/consort.log").toFile();
    }

    /**
     * Returns the distinct lines of the log file after a byte offset that match the pattern, each rewritten with the
     * replacement.
     */
    List<String> findInLog(long offset, String pattern, String replacement) {
        try (FileInputStream in = new FileInputStream(log())) {
            in.getChannel().position(offset);
            return new String(in.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .map(Pattern.compile(pattern)::matcher)
                    .filter(Matcher::matches)
                    .map(line -> line.replaceFirst(replacement))
                    .distinct()
                    .toList();
        } catch (IOException e) {
            // The log file may be missing, because a container with its own logback.xml may log elsewhere.
            return List.of();
        }
    }
}
