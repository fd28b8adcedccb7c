package org.consort.launcher.cli;

import java.io.IOException;
import java.io.OutputStream;
import java.net.ConnectException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.regex.Pattern;
import org.consort.commands.CommandException;
import org.consort.commands.CommandLine;
import org.consort.launcher.client.AdminSocket;
import org.consort.launcher.client.ContainerProcess;
import org.consort.launcher.client.HandOver;
import org.consort.launcher.client.SavedStates;
import org.consort.launcher.client.TrustedPaths;

/**
 * Implements {@code consort upgrade}: checks the containers that run from the distribution, installs the new version,
 * and restarts the home's container unless a service manager or another user runs it.
 */
record UpgradeCommand(Path base, Path home, CommandLine line) {

    private static final int WAIT_SECONDS = 300;

    /**
     * The shorter wait for a node that was unhealthy before the upgrade. Such a node may never become healthy, however
     * long this command waits.
     */
    private static final int UNHEALTHY_WAIT_SECONDS = 30;

    /**
     * Matches a status report about a missing module. A container reports this only after all its bundles have started,
     * and then waits until an operator adds the module.
     */
    private static final Pattern MISSING_MODULE = Pattern.compile("(?m)^problem: .* waits for the .*; this node has "
            + "|can't bootstrap the group without protocol '|waits for protocol '|the group runs on protocol '"
            + "|the group has model '");

    /** The result of starting the container. */
    private enum Start {
        HEALTHY,
        /** The container has a problem that needs an operator. */
        UNHEALTHY,
        /** The wait timed out, which does not imply that the new version is broken. */
        UNFINISHED,
        /** The container has exited, or the command that starts it has failed. */
        FAILED
    }

    /** Runs the upgrade, and returns the exit code. */
    int run() throws IOException, InterruptedException {
        if (line.operands(1).isEmpty()) {
            throw new IllegalArgumentException("ARCHIVE is missing");
        }
        // Another user's container is not restarted, because it would then run as this user.
        Optional<ProcessHandle> restarted = ContainerProcess.in(home)
                .filter(node -> !ContainerProcess.isSupervised(node))
                .filter(node ->
                        node.info().user().equals(ProcessHandle.current().info().user()));
        boolean wasHealthy = restarted.isPresent() && checkRestart(home);
        List<Path> others = otherHomes(restarted);
        Optional<Path> link = link(others);
        for (Path other : others) {
            checkRestart(other);
            checkServiceManager(other, link);
        }
        if (restarted.isPresent()) {
            new TrustedPaths(base).checkHome(home, "--home");
        }
        Duration wait = line.startupWait(wasHealthy ? WAIT_SECONDS : UNHEALTHY_WAIT_SECONDS);
        try (Installation installation = new Installation(base, link)) {
            installation.unpack(Path.of(line.operands(1).get(0)).toAbsolutePath());
            // This check comes last, because the node then holds back some jobs.
            if (restarted.isPresent() && !line.has("--force")) {
                HandOver.refuseIfWorkIsLost(home);
            }
            boolean isFinished = install(installation, restarted, wasHealthy, wait);
            report(link, installation.commit(), others);
            if (!isFinished) {
                System.err.println("consort: the container in " + home + " is not healthy after " + wait.toSeconds()
                        + " s, and keeps running the new version. Follow it with 'consort status --watch' before you"
                        + " upgrade the next node. To go back, upgrade to the old version");
            }
            return isFinished ? 0 : CommandException.ERROR;
        }
    }

    /** The homes of the running containers that this command does not restart. */
    private List<Path> otherHomes(Optional<ProcessHandle> restarted) throws IOException {
        List<Path> candidates = new ArrayList<>(List.of(home));
        candidates.addAll(ContainerProcess.homesOf(base));
        List<ProcessHandle> known = new ArrayList<>(restarted.stream().toList());
        List<Path> homes = new ArrayList<>();
        for (Path candidate : candidates) {
            ContainerProcess.in(candidate).filter(node -> !known.contains(node)).ifPresent(node -> {
                known.add(node);
                homes.add(candidate);
            });
        }
        return homes;
    }

    /**
     * Returns the symbolic link to switch to the new version, or empty if the files must be replaced in place. A
     * distribution that contains a home has to stay where it is.
     */
    private Optional<Path> link(List<Path> others) throws IOException {
        List<Path> homes = new ArrayList<>(List.of(base, home));
        homes.addAll(others);
        for (Path each : homes) {
            if (Files.exists(each.resolve("data")) && each.toRealPath().startsWith(base)) {
                return Optional.empty();
            }
        }
        Optional<Path> link = Optional.ofNullable(System.getProperty("consort.installed"))
                .map(Path::of)
                .filter(Files::isSymbolicLink);
        Optional<Path> data = link.isPresent() ? Installation.findData(base) : Optional.empty();
        data.ifPresent(path -> System.out.println(path + " is inside the distribution, so the link is not switched"));
        return data.isPresent() ? Optional.empty() : link;
    }

    /** Throws if a restart could lose a group's state. Returns whether the container is healthy. */
    private boolean checkRestart(Path checked) throws IOException {
        boolean isHealthy = false;
        try {
            isHealthy =
                    new AdminSocket(checked).status("--json --local", Duration.ZERO, OutputStream.nullOutputStream())
                            == 0;
        } catch (IOException | CommandException e) {
            // Do not abort if the container has not opened its socket. It is still starting, and may be stuck in a
            // broken version.
            if (!(e instanceof ConnectException) && !line.has("--force")) {
                throw new IOException(
                        "cannot check whether the node in " + checked + " can save the state of its groups."
                                + " Try again, or use --force to upgrade without the check. The reason: "
                                + e.getMessage(),
                        e);
            }
            System.err.println("consort: " + e.getMessage());
        }
        if (!line.has("--force")) {
            new SavedStates(checked).refuseIfUnableToSave();
        }
        return isHealthy;
    }

    /**
     * Refuses to replace the files in place while a service manager runs the container. Until its restart, the old
     * container would load classes and start processes of the new version.
     */
    private void checkServiceManager(Path checked, Optional<Path> link) throws IOException {
        if (link.isEmpty()
                && ContainerProcess.in(checked)
                        .filter(ContainerProcess::isSupervised)
                        .isPresent()) {
            throw new IOException("a service manager runs the container in " + checked + ", so the files in " + base
                    + " can't be replaced now. Stop the service, upgrade, and start it again. To upgrade while it runs,"
                    + " keep the home outside the distribution, and run the service and this command through a symbolic"
                    + " link to the distribution: see docs/operations/upgrades.md");
        }
    }

    /**
     * Installs the new version and restarts the container. Restores the old version if the new version fails. Returns
     * false if a previously healthy container is still starting when the wait ends.
     */
    private boolean install(
            Installation installation, Optional<ProcessHandle> restarted, boolean wasHealthy, Duration wait)
            throws IOException, InterruptedException {
        Map<String, String> earlier =
                restarted.map(ContainerProcess::environment).orElse(Map.of());
        Map<String, String> options = new HashMap<>(earlier);
        options.keySet().removeIf(name -> !name.equals("CONSORT_OPTS") || System.getenv(name) != null);
        if (restarted.isPresent()) {
            new Lifecycle(base, home).stop(line.has("--force"), false);
        }
        try {
            Path installed = installation.install();
            Start start = restarted.isPresent() ? start(installed, wait, options) : Start.HEALTHY;
            // Do not blame the new version if the container was already unhealthy before the upgrade.
            if (start == Start.FAILED || start == Start.UNHEALTHY && wasHealthy) {
                throw new IOException("the new version does not work");
            }
            return start == Start.HEALTHY || !wasHealthy;
        } catch (IOException e) {
            System.err.println("consort: " + e.getMessage() + "; restoring the old version");
            if (restarted.isPresent()) {
                new Lifecycle(base, home).stop(true, false);
            }
            installation.undo();
            // The old version gets all its variables back, because the new one may have failed for lack of one.
            boolean isDown = restarted.isPresent() && start(base, wait, earlier) == Start.FAILED;
            throw new IOException(
                    "the upgrade failed, and the old version was restored" + (isDown ? ", but does not start" : ""), e);
        }
    }

    private Start start(Path distribution, Duration wait, Map<String, String> variables)
            throws IOException, InterruptedException {
        ProcessBuilder builder = new ProcessBuilder(
                        distribution + "/bin/consort",
                        "start",
                        "--home",
                        home.toString(),
                        "--wait",
                        wait.toMillis() + "ms")
                .redirectErrorStream(true);
        builder.environment().putAll(variables);
        System.out.println("starting in " + home + ", and waiting for at most " + wait.toSeconds() + " s");
        long began = System.nanoTime();
        Process process = builder.start();
        byte[] output = process.getInputStream().readAllBytes();
        // Print the output only on failure. A starting node prints advice for the case that it stays blocked, which is
        // misleading once it has joined.
        if (process.waitFor() == 0) {
            return Start.HEALTHY;
        }
        System.out.writeBytes(output);
        if (ContainerProcess.in(home).isEmpty()) {
            return Start.FAILED;
        } else if (System.nanoTime() - began >= wait.toNanos()) {
            return MISSING_MODULE
                            .matcher(new String(output, StandardCharsets.UTF_8))
                            .find()
                    ? Start.UNHEALTHY
                    : Start.UNFINISHED;
        }
        // 'start' returns before the timeout only for a problem that will not go away by itself.
        return process.exitValue() == CommandException.ERROR ? Start.UNHEALTHY : Start.FAILED;
    }

    private void report(Optional<Path> link, Path old, List<Path> others) throws IOException {
        System.out.println("upgraded " + link.orElse(base));
        if (link.isPresent()) {
            System.out.println("It links to " + link.get().toRealPath() + " now. To go back: ln -sfn "
                    + Lifecycle.quote(old.toString()) + " "
                    + Lifecycle.quote(link.get().toString()) + ", and restart");
        } else {
            System.out.println("The replaced folders are in " + old + ", with any files that you have added to them."
                    + " Delete it when you no longer need it");
        }
        for (Path other : others) {
            boolean isSupervised = ContainerProcess.in(other)
                    .filter(ContainerProcess::isSupervised)
                    .isPresent();
            System.out.println("The container in " + other + " still runs the old version. Restart it now"
                    + (isSupervised ? " with its service manager" : ", as the user who runs it"));
        }
    }
}
