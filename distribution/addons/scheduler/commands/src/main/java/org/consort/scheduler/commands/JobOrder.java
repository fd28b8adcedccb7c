package org.consort.scheduler.commands;

import java.time.Duration;
import java.util.Optional;
import org.consort.commands.JsonFields;
import org.consort.scheduler.CheckpointPolicy;
import org.consort.scheduler.JobLimits;
import org.consort.scheduler.JobSpec;
import org.consort.scheduler.JobTarget;

/** Parses the JSON description of a job. */
final class JobOrder {

    static final String[] FIELDS = {
        "id",
        "command",
        "shell",
        "directory",
        "environment",
        "timeMillis",
        "cpuSeconds",
        "memoryBytes",
        "outputBytes",
        "member",
        "having",
        "after",
        "attempts",
        "ranks",
        "checkpoint",
        "copies"
    };

    private JobOrder() {}

    /**
     * Returns the job that the client submits.
     *
     * @throws IllegalArgumentException if a value is out of range; the message names it
     */
    static JobSpec spec(JsonFields fields) {
        if (fields.has("command") == fields.has("shell")) {
            throw fields.wrong("command", "or 'shell' is required, but not both");
        }
        if (fields.has("copies") && !fields.has("checkpoint")) {
            throw fields.wrong("copies", "requires 'checkpoint', the pattern of the files to copy");
        }
        JobSpec command = fields.has("shell")
                ? JobSpec.shell(fields.text("shell"))
                : JobSpec.of(fields.list("command").toArray(String[]::new));
        return new JobSpec(
                fields.textIf("id").orElse(command.id()),
                command.command(),
                fields.textIf("directory"),
                fields.texts("environment"),
                limits(fields),
                new JobTarget(fields.textIf("member"), fields.texts("having")),
                fields.list("after"),
                small(fields, "attempts", fields.has("checkpoint") ? CheckpointPolicy.DEFAULT_ATTEMPTS : 1),
                small(fields, "ranks", 1),
                fields.textIf("checkpoint")
                        .map(pattern -> new CheckpointPolicy(
                                pattern, small(fields, "copies", CheckpointPolicy.DEFAULT_COPIES))));
    }

    private static JobLimits limits(JsonFields fields) {
        Optional<Duration> cpu = fields.numberIf("cpuSeconds").map(Duration::ofSeconds);
        return new JobLimits(
                fields.millis("timeMillis"),
                cpu,
                fields.numberIf("memoryBytes").orElse(0L),
                small(fields, "outputBytes", JobLimits.DEFAULT_OUTPUT_BYTES));
    }

    private static int small(JsonFields fields, String name, int otherwise) {
        long number = fields.numberIf(name).orElse((long) otherwise);
        if (number != (int) number) {
            throw fields.wrong(name, "is too large: " + number);
        }
        return (int) number;
    }
}
