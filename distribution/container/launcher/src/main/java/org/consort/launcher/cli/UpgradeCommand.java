package org.consort.launcher.cli;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;
import org.consort.commands.CommandException;
import org.consort.commands.CommandLine;
import org.consort.launcher.client.AdminSocket;
import org.consort.launcher.client.ContainerProcess;
import org.consort.launcher.client.HomeFolders;
import org.consort.launcher.client.TrustedPaths;

/**
 * Implements {@code consort upgrade}. It moves the jars of this process, which can then use only those that it has
 * opened before.
 */
record UpgradeCommand(Path base, Path home, CommandLine line) {

    private static final Set<String> KEPT = Set.of("etc", "deploy", "data", "log", "run", "cache", "secrets");

    /** Anything else may be the operator's, such as a key store. */
    private static final Set<String> REPLACED =
            Set.of("bin", "bundles", "lib", "webconsole", "demo", "deployment", "docs", "CHANGELOG.md", "LICENSE");

    void run() throws IOException, InterruptedException {
        Path work = base.resolve(".upgrade");
        Path old = work.resolve("old");
        Duration wait = line.startupWait(30);
        if (line.operands(1).isEmpty()) {
            throw new IllegalArgumentException("ARCHIVE is missing");
        } else if (!Files.isWritable(base.resolve("lib"))) {
            throw new IOException("cannot write to " + base + ": upgrade as the user who installed it");
        } else if (!HomeFolders.list(old).isEmpty()) {
            throw new IOException("an earlier upgrade did not finish, and " + old
                    + " contains the previous version: move its files back if you need them, then delete " + work);
        }
        HomeFolders.delete(work);
        try {
            Path next = Files.createDirectories(work.resolve("new"));
            unpack(Path.of(line.operands(1).get(0)).toAbsolutePath(), next);
            replace(next, Files.createDirectory(old), wait);
            HomeFolders.delete(old);
        } finally {
            if (HomeFolders.list(old).isEmpty()) {
                HomeFolders.delete(work);
            }
        }
    }

    private static void unpack(Path source, Path to) throws IOException, InterruptedException {
        if (Files.isDirectory(source)) {
            execute("cannot copy " + source, "cp", "-R", source + "/.", to);
        } else {
            execute("cannot unpack " + source, "tar", "-xf", source, "-C", to, "--strip-components", 1);
        }
        execute("cannot make " + to + " writable", "chmod", "-R", "u+w", to);
        if (!Files.isReadable(to.resolve("lib/consort-launcher.jar")) || !Files.isDirectory(to.resolve("bundles"))) {
            throw new IOException(source + " does not contain a Consort distribution");
        }
    }

    private void replace(Path next, Path old, Duration wait) throws IOException, InterruptedException {
        Optional<ProcessHandle> running = ContainerProcess.in(home);
        boolean isSupervised = running.filter(ContainerProcess::isSupervised).isPresent();
        boolean restarts = running.isPresent() && !isSupervised;
        boolean wasHealthy = running.isPresent() && checkRestart();
        Optional<String> options = running.flatMap(ContainerProcess::environmentOptions);
        if (restarts) {
            new Lifecycle(base, home).stop(line.has("--force"));
        }
        Deque<List<Path>> moves = new ArrayDeque<>();
        try {
            moveFiles(next, old, moves);
            int code = restarts ? start(wait, options) : 0;
            // What was wrong before is not the new version's fault.
            if (code != 0
                    && (wasHealthy
                            || code != CommandException.ERROR
                            || ContainerProcess.in(home).isEmpty())) {
                throw new IOException("the new version does not work");
            }
        } catch (IOException e) {
            System.err.println("consort: " + e.getMessage() + "; restoring the old version from " + old);
            if (restarts) {
                new Lifecycle(base, home).stop(true);
            }
            for (List<Path> move : moves) {
                move(move.get(1), move.get(0));
            }
            if (restarts) {
                start(wait, options);
            }
            throw new IOException("the upgrade failed, and the old version was restored", e);
        }
        System.out.println("upgraded " + base + (restarts ? " and restarted " + home : "")
                + ". Restart other containers that use it");
        if (isSupervised) {
            System.out.println("The container in " + home + " was started with 'consort run', and still runs the old"
                    + " version. Restart it now with its service manager");
        }
    }

    private void moveFiles(Path next, Path old, Deque<List<Path>> moves) throws IOException, InterruptedException {
        for (Path part : HomeFolders.list(next)) {
            String name = part.getFileName().toString();
            Path installed = base.resolve(name);
            if (REPLACED.contains(name) && Files.exists(installed)) {
                moves.push(move(installed, old.resolve(name)));
            }
            if (!KEPT.contains(name) && !name.startsWith(".") && !Files.exists(installed)) {
                moves.push(move(part, installed));
            }
        }
    }

    /** Throws if a restart would lose a group's state. Returns whether the container is healthy. */
    private boolean checkRestart() throws IOException {
        new TrustedPaths(base).checkHome(home, "--home");
        ByteArrayOutputStream status = new ByteArrayOutputStream();
        boolean isHealthy = false;
        try {
            isHealthy = new AdminSocket(home).status("--json", Duration.ZERO, status) == 0;
        } catch (IOException | CommandException e) {
            System.err.println("consort: " + e.getMessage());
        }
        if (!line.has("--force") && status.toString(StandardCharsets.UTF_8).contains("\"lastCopy\":true")) {
            throw new IOException(
                    "this node has the only copy of its group's state, in memory: start another member first, or use --force and lose the state");
        }
        return isHealthy;
    }

    /** Uses the version that is installed now. */
    private int start(Duration wait, Optional<String> options) throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(
                        base + "/bin/consort",
                        "start",
                        "--home",
                        home.toString(),
                        "--wait",
                        String.valueOf(wait.toSeconds()))
                .redirectErrorStream(true);
        options.ifPresent(earlier -> builder.environment().putIfAbsent("CONSORT_OPTS", earlier));
        System.out.println("starting in " + home);
        Process process = builder.start();
        byte[] output = process.getInputStream().readAllBytes();
        // A starting node says what to do if it stays blocked. That advice is wrong once it has joined.
        if (process.waitFor() != 0) {
            System.out.writeBytes(output);
        }
        return process.exitValue();
    }

    /** Returns both paths. Java can't move a folder out of a lower layer of an overlay file system. */
    private static List<Path> move(Path from, Path to) throws IOException, InterruptedException {
        execute("cannot move " + from, "mv", from, to);
        return List.of(from, to);
    }

    private static void execute(String failure, Object... command) throws IOException, InterruptedException {
        Process process = new ProcessBuilder(
                        Stream.of(command).map(String::valueOf).toList())
                .redirectErrorStream(true)
                .start();
        String output = new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        if (process.waitFor() != 0) {
            throw new IOException(
                    failure + ": " + output.strip().lines().findFirst().orElse(""));
        }
    }
}
