package org.consort.scheduler;

import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.UUID;
import java.util.regex.Pattern;

/**
 * A command, and how it is to be run. Immutable.
 *
 * @param id identifies the job: 1 to 64 characters of {@code [A-Za-z0-9._-]}, chosen by the submitter
 * @param command the program and its arguments; they are not interpreted by a shell
 * @param directory the absolute path of a working directory on shared storage; empty to give the job a private
 *     directory, which the scheduler manages
 * @param environment environment variables, in addition to the variables of the container that runs the job
 * @param limits the resources that the job may use
 * @param target the members that may run the job
 * @param after the ids of jobs that must succeed before this job starts; if one of them does not succeed, this job is
 *     skipped
 * @param attempts the maximum number of starts. A job is started again only if its member is lost or stopped while
 *     running it, and a planned stop does not count as an attempt. With 1 attempt and no checkpoint, the job runs at
 *     most once
 * @param ranks the number of slots that the job needs at the same time, on one or more members: 1 to
 *     {@link #MAX_RANKS}. The command runs once, and starts the other processes, for example with {@code mpirun}. The
 *     loss of any of these members ends the attempt
 * @param checkpoint when the job's private directory is saved for later attempts; empty if each attempt starts from the
 *     input
 */
public record JobSpec(
        String id,
        List<String> command,
        Optional<String> directory,
        Map<String, String> environment,
        JobLimits limits,
        JobTarget target,
        List<String> after,
        int attempts,
        int ranks,
        Optional<CheckpointPolicy> checkpoint) {

    /** Maximum length of command, directory and environment together, in characters. */
    public static final int MAX_COMMAND_LENGTH = 16 << 10;

    /** Maximum number of jobs in {@code after}, and of attempts. */
    public static final int MAX_COUNT = 100;

    /** The maximum number of ranks, that is, of slots that one job may need at the same time. */
    public static final int MAX_RANKS = 10_000;

    private static final Pattern ID = Pattern.compile("[A-Za-z0-9._-]{1,64}");

    /**
     * Copies the collections and validates all values.
     *
     * @throws IllegalArgumentException if a value is invalid; the message explains why
     */
    public JobSpec {
        command = List.copyOf(command);
        environment = Collections.unmodifiableMap(new TreeMap<>(environment));
        after = List.copyOf(after);
        checkId(id);
        check(!command.isEmpty() && !command.get(0).isEmpty(), "job '" + id + "' has no command");
        check(
                after.size() <= MAX_COUNT,
                "job '" + id + "' depends on " + after.size() + " jobs; the limit is " + MAX_COUNT);
        check(attempts >= 1 && attempts <= MAX_COUNT, attempts + " attempts: use 1 to " + MAX_COUNT);
        check(ranks >= 1 && ranks <= MAX_RANKS, ranks + " ranks: use 1 to " + MAX_RANKS);
        directory.ifPresent(path -> {
            check(path.startsWith("/"), "the directory '" + path + "' must be an absolute path on the members");
            check(
                    checkpoint.isEmpty(),
                    "a job in a shared directory needs no checkpoints, because its files are on all members: leave out one of the two");
        });
        List<String> texts = new ArrayList<>(command);
        directory.ifPresent(texts::add);
        environment.forEach((name, value) -> {
            check(name.matches("[A-Za-z_]\\w*"), "'" + name + "' is not a valid environment variable name");
            texts.add(name);
            texts.add(value);
        });
        check(texts.stream().noneMatch(text -> text.indexOf('\0') >= 0), "job '" + id + "' contains a zero byte");
        int length = texts.stream().mapToInt(String::length).sum();
        check(
                length <= MAX_COMMAND_LENGTH,
                "job '" + id + "' has " + length + " characters; the limit is " + MAX_COMMAND_LENGTH
                        + ": use a script");
    }

    /**
     * Returns the id if it is valid.
     *
     * @throws IllegalArgumentException unless it has 1 to 64 characters of {@code [A-Za-z0-9._-]}
     */
    public static String checkId(String id) {
        check(
                id != null && ID.matcher(id).matches(),
                "'" + id + "' is not a valid job id: use 1 to 64 letters, digits, '.', '_' or '-'");
        return id;
    }

    /** Returns a job with a random id that runs a program once, at any member. */
    public static JobSpec of(String... command) {
        return new JobSpec(
                UUID.randomUUID().toString().substring(0, 13),
                List.of(command),
                Optional.empty(),
                Map.of(),
                JobLimits.NONE,
                JobTarget.ANY,
                List.of(),
                1,
                1,
                Optional.empty());
    }

    /** Like {@link #of}, for a command line that {@code /bin/sh} executes. */
    public static JobSpec shell(String line) {
        return of("/bin/sh", "-c", line);
    }

    /** Returns a copy with this id. */
    public JobSpec id(String chosen) {
        return new JobSpec(chosen, command, directory, environment, limits, target, after, attempts, ranks, checkpoint);
    }

    /** Returns a copy with this working directory. */
    public JobSpec directory(String path) {
        return new JobSpec(
                id, command, Optional.of(path), environment, limits, target, after, attempts, ranks, checkpoint);
    }

    /** Returns a copy with one more environment variable. */
    public JobSpec environment(String name, String value) {
        Map<String, String> more = new LinkedHashMap<>(environment);
        more.put(name, value);
        return new JobSpec(id, command, directory, more, limits, target, after, attempts, ranks, checkpoint);
    }

    /** Returns a copy with these limits. */
    public JobSpec limits(JobLimits set) {
        return new JobSpec(id, command, directory, environment, set, target, after, attempts, ranks, checkpoint);
    }

    /** Returns a copy that runs only at these members. */
    public JobSpec at(JobTarget members) {
        return new JobSpec(id, command, directory, environment, limits, members, after, attempts, ranks, checkpoint);
    }

    /** Returns a copy that starts only after these jobs have succeeded. They must exist when this job is submitted. */
    public JobSpec after(String... ids) {
        return new JobSpec(
                id, command, directory, environment, limits, target, List.of(ids), attempts, ranks, checkpoint);
    }

    /**
     * Returns a copy with this maximum number of attempts. Use more than 1 only for a command that is safe to run again
     * after an interruption.
     */
    public JobSpec attempts(int most) {
        return new JobSpec(id, command, directory, environment, limits, target, after, most, ranks, checkpoint);
    }

    /** Returns a copy that needs this many slots at once. */
    public JobSpec ranks(int count) {
        return new JobSpec(id, command, directory, environment, limits, target, after, attempts, count, checkpoint);
    }

    /**
     * Returns a copy with a {@link CheckpointPolicy}. If the job has one attempt, the copy has
     * {@link CheckpointPolicy#DEFAULT_ATTEMPTS}, so that it resumes after a crash. To allow only one, call
     * {@link #attempts(int)} afterwards.
     */
    public JobSpec checkpoint(String pattern, int copies) {
        Optional<CheckpointPolicy> policy = Optional.of(new CheckpointPolicy(pattern, copies));
        int most = attempts == 1 ? CheckpointPolicy.DEFAULT_ATTEMPTS : attempts;
        return new JobSpec(id, command, directory, environment, limits, target, after, most, ranks, policy);
    }

    private static void check(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
