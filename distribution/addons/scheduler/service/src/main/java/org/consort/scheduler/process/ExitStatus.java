package org.consort.scheduler.process;

import java.nio.ByteBuffer;
import java.util.OptionalInt;
import org.consort.scheduler.JobOutput;

/**
 * The result of a command.
 *
 * @param exitCode of the command; empty if it did not end by itself
 * @param why it ended, in that case; else empty
 * @param output of the command
 */
public record ExitStatus(OptionalInt exitCode, String why, JobOutput output) {

    /** The status of a command without an exit code and output. */
    public static ExitStatus because(String why) {
        return new ExitStatus(OptionalInt.empty(), why, new JobOutput(ByteBuffer.allocate(0), 0));
    }
}
