package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consort.processes.Await;
import org.consort.processes.Program;
import org.consort.processes.Program.Result;

/**
 * Runs the commands on a documentation page and compares their output with the page. An ellipsis on the page matches
 * any text.
 *
 * @param folder the working directory
 * @param programs a folder of additional programs, which is put first on the {@code PATH}
 * @param repeated matches the commands that are retried until their output matches the page. Repeating them must have
 *     no side effects
 */
record DocumentedSession(Path folder, Path programs, Pattern repeated) {

    private static final Pattern CONSOLE = Pattern.compile("```console\\n(.*?)```", Pattern.DOTALL);
    private static final Pattern STEP = Pattern.compile("\\$ (.*)\\n((?:[^$].*\\n)*)");

    /** Matches the commands whose output shows the result of an asynchronous command in one of the guides. */
    private static final Pattern REPEATED_IN_GUIDES =
            Pattern.compile(".*\\b(job list|job history|group \\w+|stack list|inventory|ticket:next)\\b.*");

    private static final int COMMAND_SECONDS = 200;

    /** A command and its expected output, which is empty if the output does not matter. */
    private record Step(String command, List<String> expected) {}

    DocumentedSession(Path folder, Path programs) {
        this(folder, programs, REPEATED_IN_GUIDES);
    }

    /**
     * Runs all commands that the given documentation page shows, and fails if it finds fewer than {@code minimumSteps}.
     */
    void follow(String page, int minimumSteps, UnaryOperator<String> adapted) throws Exception {
        List<Step> steps = steps(adapted.apply(Files.readString(Path.of("../..").resolve(page))));
        assertTrue(steps.size() >= minimumSteps, steps.toString());
        for (Step step : steps) {
            AtomicReference<Result> last = new AtomicReference<>(run(step));
            if (repeated.matcher(step.command).matches()) {
                Await.until(
                        step.toString(),
                        () -> {
                            if (!isDone(last.get(), step)) {
                                last.set(run(step));
                            }
                            return isDone(last.get(), step);
                        },
                        () -> last.get().output());
            }
            assertEquals(0, last.get().code(), step + ": " + last.get().output());
            assertTrue(matches(last.get(), step), step + ": " + last.get().output());
        }
    }

    private Result run(Step step) throws IOException, InterruptedException {
        return Program.of("sh", "-c", step.command)
                .in(folder)
                .env("PATH", programs + ":" + System.getenv("PATH"))
                .limitSeconds(COMMAND_SECONDS)
                .run();
    }

    private static boolean isDone(Result result, Step step) {
        return result.code() == 0 && matches(result, step);
    }

    /** Returns true if the output matches the lines on the page. A run of white space counts as a single space. */
    private static boolean matches(Result result, Step step) {
        List<String> output =
                result.output().lines().map(DocumentedSession::flat).toList();
        if (step.expected.isEmpty()) {
            return true;
        }
        boolean all = output.size() == step.expected.size();
        for (int line = 0; all && line < output.size(); line++) {
            String pattern = "\\Q" + flat(step.expected.get(line)).replace("…", "\\E.*\\Q") + "\\E";
            all = output.get(line).matches(pattern);
        }
        return all;
    }

    private static String flat(String line) {
        return line.strip().replaceAll("\\s+", " ");
    }

    private static List<Step> steps(String text) {
        List<Step> steps = new ArrayList<>();
        Matcher console = CONSOLE.matcher(text);
        while (console.find()) {
            Matcher step = STEP.matcher(console.group(1));
            while (step.find()) {
                steps.add(new Step(step.group(1), step.group(2).lines().toList()));
            }
        }
        return steps;
    }
}
