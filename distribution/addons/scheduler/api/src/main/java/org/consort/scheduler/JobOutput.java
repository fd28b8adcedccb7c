package org.consort.scheduler;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * What a job has written to its standard output and standard error, merged in the order of writing.
 *
 * @param tail the last bytes of the output, as many as the job's {@link JobLimits} allow; read-only
 * @param total how many bytes the job has written in total
 */
public record JobOutput(ByteBuffer tail, long total) {

    /** Keeps a read-only view of the buffer, without copying the bytes. */
    public JobOutput {
        tail = tail.asReadOnlyBuffer();
    }

    /** Returns the last bytes of the output. Each call returns a buffer with its own position. */
    @Override
    public ByteBuffer tail() {
        return tail.asReadOnlyBuffer();
    }

    /** Returns the last bytes of the output, decoded as UTF-8. */
    public String text() {
        return StandardCharsets.UTF_8.decode(tail()).toString();
    }
}
