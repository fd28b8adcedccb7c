package org.consort.shell;

import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.consort.scheduler.JobLimits;
import org.consort.scheduler.JobSpec;
import org.consort.scheduler.JobTarget;

/** Builds a job from the arguments of {@code job submit}. */
record JobOrder(Arguments arguments) {

    static final String USAGE =
            "[--id ID] [--shell] [--in DIRECTORY] [--env NAME=VALUE] [--time SECONDS] [--cpu SECONDS]"
                    + " [--memory MIB] [--keep KIB] [--member NAME] [--having NAME=VALUE] [--after ID] [--attempts N]";

    /** Builds the job from a line for a shell, or from a command and its arguments. */
    JobSpec spec(List<String> words) {
        if (words.isEmpty()) {
            throw arguments.wrong("no command to run");
        } else if (arguments.has("--shell") && words.size() > 1) {
            throw arguments.wrong("--shell requires the whole command line in quotes");
        }
        JobSpec command =
                arguments.has("--shell") ? JobSpec.shell(words.get(0)) : JobSpec.of(words.toArray(String[]::new));
        return new JobSpec(
                arguments.option("--id", command.id()),
                command.command(),
                arguments.all("--in").stream().findFirst(),
                pairs("--env"),
                limits(),
                new JobTarget(arguments.all("--member").stream().findFirst(), pairs("--having")),
                arguments.all("--after"),
                arguments.number("--attempts", 1));
    }

    private JobLimits limits() {
        int keptKib = arguments.number("--keep", JobLimits.DEFAULT_OUTPUT_BYTES >> 10);
        return new JobLimits(
                seconds("--time"),
                seconds("--cpu"),
                (long) arguments.number("--memory", 0) << 20,
                Math.min(keptKib, JobLimits.MAX_OUTPUT_BYTES) << 10);
    }

    private Optional<Duration> seconds(String option) {
        return arguments.has(option) ? Optional.of(Duration.ofSeconds(arguments.number(option, 0))) : Optional.empty();
    }

    private Map<String, String> pairs(String option) {
        Map<String, String> pairs = new TreeMap<>();
        for (String pair : arguments.all(option)) {
            int equals = pair.indexOf('=');
            if (equals < 1) {
                throw arguments.wrong(option + " must be NAME=VALUE, not '" + pair + "'");
            }
            pairs.put(pair.substring(0, equals), pair.substring(equals + 1));
        }
        return pairs;
    }
}
