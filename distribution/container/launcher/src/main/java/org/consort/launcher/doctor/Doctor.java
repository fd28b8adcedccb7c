package org.consort.launcher.doctor;

import ch.qos.logback.classic.Level;
import ch.qos.logback.classic.Logger;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.consort.PlainText;
import org.consort.launcher.client.ContainerProcess;
import org.consort.launcher.client.EtcFolder;
import org.slf4j.LoggerFactory;

/** Implements {@code consort doctor}: explains why a node can't join its groups or is unhealthy, and what to do. */
public final class Doctor {

    private static final int OK = 0;
    private static final int PROBLEMS_FOUND = 1;

    private Doctor() {}

    /** Checks the node in a home, and returns the exit code: 0 if no problem was found, otherwise 1. */
    public static int run(Path home) throws IOException, InterruptedException {
        if (LoggerFactory.getLogger(org.slf4j.Logger.ROOT_LOGGER_NAME) instanceof Logger root) {
            // Otherwise the transports would log to the terminal.
            root.setLevel(Level.OFF);
        }

        if (!new EtcFolder(home).exists()) {
            throw new IllegalArgumentException("no container home in " + home + ": specify one with --home DIR");
        }

        Optional<ProcessHandle> process = ContainerProcess.in(home);
        // A running container reports its files itself, and may have other variables than this process.
        List<Finding> unreadable = process.isPresent() ? List.of() : FileChecks.unreadable(home);
        if (!unreadable.isEmpty()) {
            unreadable.forEach(Doctor::print);
            return PROBLEMS_FOUND;
        }

        CheckedNode node = CheckedNode.of(home, process);
        System.out.println("node '" + node.name() + "' in " + home
                + process.map(running -> " is running, pid " + running.pid()).orElse(" is not running"));
        Set<Finding> found = new LinkedHashSet<>();
        if (node.runs()) {

            found.addAll(RunningChecks.of(home));
        }
        List<String> outcomes = new ArrayList<>();
        found.addAll(findings(node, outcomes));
        outcomes.forEach(each -> System.out.println("  " + PlainText.line(each)));
        System.out.println();
        found.forEach(Doctor::print);
        if (found.isEmpty()) {
            System.out.println(
                    node.runs() ? "no problems found" : "no problems found; to start it: consort start --home " + home);
        }
        return found.isEmpty() ? OK : PROBLEMS_FOUND;
    }

    private static void print(Finding finding) {
        System.out.println("wrong: " + PlainText.line(finding.what()));
        System.out.println("   do: " + PlainText.line(finding.remedy()));
    }

    /**
     * Finds problems in the files of a node and at its seeds. Results from the seeds that are not problems are added to
     * {@code outcomes}.
     */
    static List<Finding> findings(CheckedNode node, List<String> outcomes) throws IOException, InterruptedException {
        List<Finding> found = new ArrayList<>(FileChecks.read(node));
        List<Finding> invalid = node.runs() ? List.of() : FileChecks.nodeSettings(node);
        found.addAll(invalid);
        if (!node.name().isEmpty() && invalid.isEmpty()) {
            NetworkChecks network = new NetworkChecks(node);
            network.run();
            found.addAll(network.found());
            outcomes.addAll(network.outcomes());
        }
        return found;
    }
}
