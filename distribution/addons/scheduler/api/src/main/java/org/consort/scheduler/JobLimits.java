package org.consort.scheduler;

import java.time.Duration;
import java.util.Optional;

/**
 * The resources that a job may use. If a member cannot enforce a limit, it declines the job.
 *
 * @param time the maximum time from start to end; after that time, all processes of the job are killed, and the job
 *     fails
 * @param cpu the maximum processor time of each of the job's processes, in whole seconds ({@code ulimit -t})
 * @param memoryBytes the maximum address space of each of the job's processes ({@code ulimit -v}); 0 for no limit
 * @param outputBytes how many bytes at the end of the job's output are kept, up to {@link #MAX_OUTPUT_BYTES}
 */
public record JobLimits(Optional<Duration> time, Optional<Duration> cpu, long memoryBytes, int outputBytes) {

    /** How much output is kept by default: 64 KiB. */
    public static final int DEFAULT_OUTPUT_BYTES = 64 << 10;

    /** The most output that can be kept: 512 KiB. */
    public static final int MAX_OUTPUT_BYTES = 512 << 10;

    /** No limits, except the default limit on the output. */
    public static final JobLimits NONE = new JobLimits(Optional.empty(), Optional.empty(), 0, DEFAULT_OUTPUT_BYTES);

    /**
     * Checks the ranges.
     *
     * @throws IllegalArgumentException if a limit is out of range; the message explains why
     */
    public JobLimits {
        time.ifPresent(limit -> check(limit.toMillis() >= 1, "invalid time limit " + limit + ": use at least 1 ms"));
        cpu.ifPresent(limit -> check(limit.toSeconds() >= 1, "invalid CPU limit " + limit + ": use at least 1 s"));
        check(
                memoryBytes >= 0,
                "invalid memory limit of " + memoryBytes + " bytes: use a positive number, or 0 for no limit");
        check(
                outputBytes >= 0 && outputBytes <= MAX_OUTPUT_BYTES,
                outputBytes + " bytes of output: 0 to " + MAX_OUTPUT_BYTES + " can be kept");
    }

    /** Returns a copy with a limit on the job's running time. */
    public JobLimits time(Duration most) {
        return new JobLimits(Optional.of(most), cpu, memoryBytes, outputBytes);
    }

    /** Returns a copy with a limit on processor time. */
    public JobLimits cpu(Duration most) {
        return new JobLimits(time, Optional.of(most), memoryBytes, outputBytes);
    }

    /** Returns a copy with a memory limit. */
    public JobLimits memory(long bytes) {
        return new JobLimits(time, cpu, bytes, outputBytes);
    }

    /** Returns a copy with another limit on how many bytes of output are kept. */
    public JobLimits output(int bytes) {
        return new JobLimits(time, cpu, memoryBytes, bytes);
    }

    private static void check(boolean holds, String otherwise) {
        if (!holds) {
            throw new IllegalArgumentException(otherwise);
        }
    }
}
