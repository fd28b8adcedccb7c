package org.consort.scheduler.node;

import java.time.Duration;
import java.util.HexFormat;
import java.util.Optional;
import org.consort.internal.Digests;
import org.consort.scheduler.JobLimits;
import org.consort.scheduler.JobSpec;
import org.consort.scheduler.node.CheckpointRow.Manifest;
import org.consort.spi.ByteWriter;

/**
 * The requirements that a job places on a machine. Jobs with equal requirements are declined for the same reason, so a
 * parameter sweep of thousands of jobs is checked only once.
 *
 * @param bytes the size of the archive from which the job's directory is restored
 */
record Needs(Optional<String> directory, String program, String search, JobLimits limits, long bytes) {

    private static final int KEY_BYTES = 8;

    static Needs of(JobSpec spec, CheckpointRow files) {
        return new Needs(
                spec.directory(),
                spec.command().get(0),
                spec.environment().getOrDefault("PATH", ""),
                spec.limits(),
                files.committed().stream().findFirst().map(Manifest::bytes).orElse(0L));
    }

    /** Returns a hash of these requirements, which is the same at all members. */
    String key() {
        byte[] fields = new ByteWriter()
                .putText(directory.orElse(""))
                .putText(program)
                .putText(search)
                .putLong(limits.cpu().map(Duration::toSeconds).orElse(0L))
                .putLong(limits.memoryBytes())
                .putLong(bytes)
                .toBytes();
        return HexFormat.of().formatHex(Digests.sha256().digest(fields), 0, KEY_BYTES);
    }
}
