package org.consort.launcher.doctor;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.consort.launcher.client.CommandLine;
import org.consort.launcher.client.ContainerProcess;
import org.consort.launcher.client.EtcFolder;
import org.slf4j.LoggerFactory;

/** Implements {@code consort doctor}: explains why a node can't join its groups or is unhealthy, and what to do. */
public final class Doctor {

    private static final int OK = 0;
    private static final int ILL = 1;
    private static final int WRONG = 2;

    private static final String USAGE = """
            usage: consort doctor [--home DIR]

            Checks a running or stopped node: its configuration, secrets, port, clock and seeds. It changes nothing and does not disturb any group.
            Exit code 0: no problems found, 1: problems found, 2: no such home.
            """;

    private Doctor() {}

    /** Exits with 0 if no problem was found, 1 if there is one, and 2 if the node could not be checked. */
    public static void main(String[] given) throws InterruptedException {
        System.exit(run(List.of(given)));
    }

    private static int run(List<String> given) throws InterruptedException {
        if (given.contains("--help") || given.contains("-h")) {
            System.out.print(USAGE);
            return OK;
        }
        if (LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME) instanceof Logger root) {
            // Otherwise the transports would log to the terminal.
            root.setLevel(Level.OFF);
        }
        try {
            CommandLine line = new CommandLine(given, List.of("--home DIR"));
            if (!line.others().isEmpty()) {
                throw new IllegalArgumentException(
                        "unexpected argument '" + line.others().get(0) + "'");
            }
            Path home = Path.of(line.value("--home").orElse(System.getProperty("consort.default.home", "")))
                    .toAbsolutePath()
                    .normalize();
            if (!new EtcFolder(home).isThere()) {
                throw new IllegalArgumentException("no container home in " + home + ": specify one with --home DIR");
            }
            if (Files.exists(home.resolve("run")) && !Files.isExecutable(home.resolve("run"))) {
                throw new IllegalArgumentException(
                        home + " belongs to another user: only its owner can examine the container");
            }
            return examine(home);
        } catch (IllegalArgumentException | IOException e) {
            System.err.println("consort doctor: " + e.getMessage());
            return WRONG;
        }
    }

    private static int examine(Path home) throws IOException, InterruptedException {
        List<Finding> unreadable = FileChecks.unreadable(home);
        if (!unreadable.isEmpty()) {
            unreadable.forEach(Doctor::print);
            return ILL;
        }
        Optional<ProcessHandle> process = ContainerProcess.in(home);
        CheckedNode node = CheckedNode.of(home, process);
        System.out.println("node '" + node.name() + "' in " + home
                + process.map(running -> " is running, pid " + running.pid()).orElse(" is not running"));
        Set<Finding> found = new LinkedHashSet<>();
        if (node.runs()) {
            Path base = Path.of(System.getProperty("consort.base", ""));
            found.addAll(RunningChecks.of(base, home));
        }
        List<String> outcomes = new ArrayList<>();
        found.addAll(findings(node, outcomes));
        outcomes.forEach(each -> System.out.println("  " + each));
        System.out.println();
        found.forEach(Doctor::print);
        if (found.isEmpty()) {
            System.out.println(
                    node.runs() ? "no problems found" : "no problems found; to start it: consort start --home " + home);
        }
        return found.isEmpty() ? OK : ILL;
    }

    private static void print(Finding finding) {
        System.out.println("wrong: " + finding.what());
        System.out.println("   do: " + finding.remedy());
    }

    /** Finds problems in the files of a node and at its seeds. Adds what else was found at the seeds to the list of outcomes. */
    static List<Finding> findings(CheckedNode node, List<String> outcomes) throws IOException, InterruptedException {
        List<Finding> found = new ArrayList<>(FileChecks.read(node));
        if (!node.name().isEmpty()) {
            NetworkChecks network = new NetworkChecks(node);
            network.make();
            found.addAll(network.found());
            outcomes.addAll(network.outcomes());
        }
        return found;
    }
}
