package org.consort.scheduler.node;

import java.io.IOException;
import java.io.StringReader;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Properties;
import java.util.TreeMap;
import java.util.TreeSet;
import org.consort.MemberId;
import org.consort.database.Row;
import org.consort.internal.Digests;
import org.consort.scheduler.CheckpointPolicy;
import org.consort.scheduler.Job;
import org.consort.scheduler.Job.Attempt;
import org.consort.scheduler.JobLimits;
import org.consort.scheduler.JobSpec;
import org.consort.scheduler.JobTarget;
import org.consort.spi.ByteWriter;
import org.consort.spi.Settings;

/**
 * Writes and parses the value of a job's row, in the readable format of Java's property files. Later versions may add
 * properties, so unknown properties are ignored.
 */
final class JobText {

    private static final long ANY = Long.MAX_VALUE;

    private JobText() {}

    static byte[] write(Job job) {
        Properties out = new Properties();
        writeSpec(out, job.spec());
        out.setProperty("place", String.valueOf(job.index()));
        out.setProperty("state", job.state().name().toLowerCase(java.util.Locale.ROOT));
        out.setProperty("submitted", job.submitted().toString());
        job.ended().ifPresent(ended -> out.setProperty("ended", ended.toString()));
        job.exitCode().ifPresent(code -> out.setProperty("exit", String.valueOf(code)));
        out.setProperty("why", job.detail());
        job.attempt().ifPresent(attempt -> {
            out.setProperty("attempt.number", String.valueOf(attempt.number()));
            out.setProperty("attempt.member", attempt.member().name());
            out.setProperty(
                    "attempt.incarnation", String.valueOf(attempt.member().incarnation()));
            out.setProperty("attempt.token", String.valueOf(attempt.token()));
            out.setProperty("attempt.started", attempt.started().toString());
            out.setProperty("attempt.cancelled", String.valueOf(attempt.cancelled()));
            out.setProperty("attempt.returned", String.valueOf(attempt.returned()));
            attempt.slots().forEach((member, slots) -> {
                out.setProperty("attempt.slots." + member.name(), String.valueOf(slots));
                out.setProperty("attempt.incarnations." + member.name(), String.valueOf(member.incarnation()));
            });
        });
        return bytes(out);
    }

    /** Returns the SHA-256 hash of a job's whole specification, except its id. */
    static byte[] digest(JobSpec spec) {
        Properties fields = new Properties();
        writeSpec(fields, spec);
        ByteWriter out = new ByteWriter();
        new TreeSet<>(fields.stringPropertyNames())
                .forEach(name -> out.putText(name).putText(fields.getProperty(name)));
        return Digests.sha256().digest(out.toBytes());
    }

    private static void writeSpec(Properties out, JobSpec spec) {
        for (int i = 0; i < spec.command().size(); i++) {
            out.setProperty("command." + i, spec.command().get(i));
        }
        spec.directory().ifPresent(directory -> out.setProperty("directory", directory));
        spec.environment().forEach((name, value) -> out.setProperty("environment." + name, value));
        spec.limits().time().ifPresent(time -> out.setProperty("limit.time", time.toString()));
        spec.limits().cpu().ifPresent(cpu -> out.setProperty("limit.cpu", cpu.toString()));
        out.setProperty("limit.memory", String.valueOf(spec.limits().memoryBytes()));
        out.setProperty("limit.output", String.valueOf(spec.limits().outputBytes()));
        spec.target().member().ifPresent(member -> out.setProperty("target", member));
        spec.target().properties().forEach((name, value) -> out.setProperty("target." + name, value));
        out.setProperty("after", String.join(",", spec.after()));
        out.setProperty("attempts", String.valueOf(spec.attempts()));
        out.setProperty("ranks", String.valueOf(spec.ranks()));
        spec.checkpoint().ifPresent(policy -> {
            out.setProperty("checkpoint", policy.pattern());
            out.setProperty("copies", String.valueOf(policy.copies()));
        });
    }

    /**
     * Parses a row.
     *
     * @throws RuntimeException if the row is not a valid job; the exact type varies
     */
    static Job read(Row row) {
        Settings in = new Settings("job " + row.key(), values(row.text()));
        Job job = new Job(
                readSpec(row.key().toString(), in),
                in.number("place", 0, 0, ANY),
                in.choice("state", Job.State.QUEUED),
                in.values().containsKey("attempt.number")
                        ? Optional.of(readAttempt(in.under("attempt")))
                        : Optional.empty(),
                instant(in, "submitted").orElse(Instant.EPOCH),
                instant(in, "ended"),
                in.values().containsKey("exit")
                        ? OptionalInt.of((int) in.number("exit", 0, 0, Integer.MAX_VALUE))
                        : OptionalInt.empty(),
                in.text("why", ""),
                List.of());
        if (job.state() == Job.State.RUNNING && job.attempt().isEmpty()) {
            throw new IllegalArgumentException("it is running without an attempt");
        }
        return JobLifecycle.written(job, row.revision());
    }

    private static Attempt readAttempt(Settings in) {
        Map<MemberId, Integer> slots = new TreeMap<>();
        for (String name : in.under("slots").values().keySet()) {
            MemberId member = new MemberId(name, in.number("incarnations." + name, 0, Long.MIN_VALUE, ANY));
            slots.put(member, (int) in.number("slots." + name, 1, 1, JobSpec.MAX_RANKS));
        }
        return new Attempt(
                (int) in.number("number", 1, 1, JobSpec.MAX_COUNT),
                new MemberId(in.text("member", ""), in.number("incarnation", 0, Long.MIN_VALUE, ANY)),
                in.number("token", 0, 0, ANY),
                instant(in, "started").orElse(Instant.EPOCH),
                in.flag("cancelled", false),
                slots,
                in.flag("returned", false));
    }

    private static JobSpec readSpec(String id, Settings in) {
        List<String> command = new ArrayList<>();
        Map<String, String> words = in.under("command").values();
        for (int i = 0; i < words.size(); i++) {
            command.add(words.getOrDefault(String.valueOf(i), ""));
        }
        String after = in.text("after", "");
        int copies = (int) in.number("copies", 1, 1, CheckpointPolicy.MAX_COPIES);
        Settings limits = in.under("limit");
        return new JobSpec(
                id,
                command,
                Optional.ofNullable(in.values().get("directory")),
                in.under("environment").values(),
                new JobLimits(
                        duration(limits, "time"), duration(limits, "cpu"), limits.number("memory", 0, 0, ANY), (int)
                                limits.number("output", JobLimits.DEFAULT_OUTPUT_BYTES, 0, JobLimits.MAX_OUTPUT_BYTES)),
                new JobTarget(
                        Optional.ofNullable(in.values().get("target")),
                        in.under("target").values()),
                after.isEmpty() ? List.of() : List.of(after.split(",")),
                (int) in.number("attempts", 1, 1, JobSpec.MAX_COUNT),
                (int) in.number("ranks", 1, 1, JobSpec.MAX_RANKS),
                Optional.ofNullable(in.values().get("checkpoint"))
                        .map(pattern -> new CheckpointPolicy(pattern, copies)));
    }

    private static Optional<Instant> instant(Settings in, String name) {
        return Optional.ofNullable(in.values().get(name)).map(Instant::parse);
    }

    private static Optional<Duration> duration(Settings in, String name) {
        return Optional.ofNullable(in.values().get(name)).map(Duration::parse);
    }

    private static byte[] bytes(Properties properties) {
        StringWriter out = new StringWriter();
        try {
            properties.store(out, null);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot happen with an in-memory stream", e);
        }
        // Drop the first line, which is a comment with the current time.
        String text = out.toString();
        return text.substring(text.indexOf('\n') + 1).getBytes(java.nio.charset.StandardCharsets.UTF_8);
    }

    private static Map<String, String> values(String text) {
        Properties properties = new Properties();
        try {
            properties.load(new StringReader(text));
        } catch (IOException e) {
            throw new UncheckedIOException("cannot happen with an in-memory stream", e);
        }
        Map<String, String> values = new TreeMap<>();
        properties.stringPropertyNames().forEach(name -> values.put(name, properties.getProperty(name)));
        return values;
    }
}
