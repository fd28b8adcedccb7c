package org.consort.demo.driver;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consort.commands.CommandLine;

/** Runs the demo, for {@code consort demo}. */
public final class Main {

    private static final long STOP_SECONDS = 20;

    private Main() {}

    /**
     * Runs the demo and returns the exit code, which is 0 only if all checks have passed. The launcher calls this
     * method by reflection.
     */
    public static int run(Path base, CommandLine line, int columns) throws InterruptedException {
        try {
            Options options = Options.of(base, line, columns);
            return run(options, InputText.read(options.input())) ? 0 : 1;
        } catch (IllegalArgumentException e) {
            System.err.println("consort demo: " + e.getMessage());
            return 1;
        } catch (IOException e) {
            System.err.println("consort demo: " + reason(e) + "; --folder DIR chooses another folder");
            return 1;
        }
    }

    /** Describes an exception. The class name is added for file system exceptions whose message is only a path. */
    private static String reason(IOException e) {
        boolean bare = e instanceof FileSystemException file && file.getReason() == null;
        return bare ? e.getMessage() + ": " + e.getClass().getSimpleName() : String.valueOf(e.getMessage());
    }

    private static boolean run(Options options, InputText text) throws IOException, InterruptedException {
        Workspace workspace = Workspace.prepare(options, options.members() + 1);
        Screen screen = new Screen(System.out, options.columns() > 0, options.columns());
        DemoResult result = new DemoResult();
        AtomicBoolean leave = new AtomicBoolean();
        boolean good = false;
        try (DemoRun run = new DemoRun(workspace, new LineFeeder(text.lines(), Scenario.rate(options, text)), screen)) {
            Thread hook = new Thread(() -> interrupt(run, leave));
            Runtime.getRuntime().addShutdownHook(hook);
            good = runScenario(options, text, run, result);
            if (run.isInterrupted()) {
                return false;
            }
            leave.set(options.keepRunning());
            if (options.keepRunning()) {
                printInstructions(options, run);
            } else {
                clean(run, leave);
            }
        }
        // A folder that the user has named is not deleted: it may contain other files.
        if (good && !options.keepRunning() && options.folder().isEmpty()) {
            workspace.clear();
        } else {
            screen.print("homes and logs are in " + workspace.folder());
        }
        return good;
    }

    private static boolean runScenario(Options options, InputText text, DemoRun run, DemoResult result)
            throws IOException, InterruptedException {
        Screen screen = run.screen();
        try {
            new Scenario(options, text, run, result).run();
        } catch (DemoFailure e) {
            if (run.isInterrupted()) {
                screen.end();
                screen.print("interrupted: stopping the containers; homes and logs remain in " + run.folder());
                return false;
            }
            result.check(String.valueOf(e.getMessage()), false);
        }
        if (options.keepRunning()) {
            detach(run, result);
        }
        screen.end();
        result.print(screen);
        screen.print(result.isGood() ? "all checks passed" : "the demo FAILED");
        return result.isGood();
    }

    private static void detach(DemoRun run, DemoResult result) throws InterruptedException {
        try {
            run.detach();
        } catch (DemoFailure e) {
            result.check(String.valueOf(e.getMessage()), false);
        }
    }

    /** Handles Ctrl-C. The terminal sends the signal to the containers too, so they may be stopping already. */
    private static void interrupt(DemoRun run, AtomicBoolean leave) {
        if (!leave.get()) {
            run.interrupt();
            clean(run, leave);
        }
    }

    /**
     * Stops all containers, so that none outlives the demo however it ends. Does nothing if the user has asked to keep
     * them running.
     */
    private static void clean(DemoRun run, AtomicBoolean leave) {
        if (leave.getAndSet(true)) {
            return;
        }
        try {
            for (ObservedMember member : List.copyOf(run.members())) {
                if (member.fault() == ObservedMember.Fault.PAUSED) {
                    member.container().signal("CONT");
                }
                member.container().terminate();
            }
            for (ObservedMember member : List.copyOf(run.members())) {
                member.container().end(STOP_SECONDS);
            }
        } catch (IOException | InterruptedException e) {
            System.err.println("consort demo: not all containers could be stopped: " + e);
        }
    }

    private static void printInstructions(Options options, DemoRun run) {
        Path script = options.base().resolve("bin/consort");
        run.screen().print("");
        List<ObservedMember> left = run.members().stream()
                .filter(member -> member.fault() == ObservedMember.Fault.NONE)
                .toList();
        run.screen().print("the group is still running; to query it and to stop it:");
        for (ObservedMember member : left) {
            run.screen()
                    .print("  " + script + " shell --home " + member.container().home() + " group members");
        }
        for (ObservedMember member : left) {
            run.screen()
                    .print("  " + script + " stop --home " + member.container().home());
        }
    }
}
