package org.consort.scheduler;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;

/**
 * What a job has written to its standard output and standard error, together and in order.
 *
 * @param tail the last bytes, as many as its {@link JobLimits} allow; read-only
 * @param total how many bytes it has written in total
 */
public record JobOutput(ByteBuffer tail, long total) {

    /** Takes a read-only view of the bytes. */
    public JobOutput {
        tail = tail.asReadOnlyBuffer();
    }

    /** The bytes. Each call returns a buffer with its own position. */
    @Override
    public ByteBuffer tail() {
        return tail.asReadOnlyBuffer();
    }

    /** The bytes, decoded as UTF-8. */
    public String text() {
        return StandardCharsets.UTF_8.decode(tail()).toString();
    }
}
