package org.consort.scheduler.process;

import java.nio.ByteBuffer;
import java.util.OptionalInt;
import org.consort.scheduler.JobOutput;

/**
 * The result of a command.
 *
 * @param exitCode the command's exit code; empty if the command did not exit by itself
 * @param why the reason why the command was ended, if it did not exit by itself; otherwise a likely cause of its
 *     failure, or empty
 * @param output the command's output
 */
public record ExitStatus(OptionalInt exitCode, String why, JobOutput output) {

    /** Returns the status of a command that has no exit code and no output. */
    public static ExitStatus because(String why) {
        return new ExitStatus(OptionalInt.empty(), why, new JobOutput(ByteBuffer.allocate(0), 0));
    }
}
