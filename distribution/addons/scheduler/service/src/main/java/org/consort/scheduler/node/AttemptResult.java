package org.consort.scheduler.node;

import java.nio.ByteBuffer;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.OptionalInt;
import org.consort.scheduler.Job;
import org.consort.scheduler.JobLimits;
import org.consort.scheduler.JobOutput;
import org.consort.scheduler.node.CheckpointRow.Manifest;
import org.consort.scheduler.process.ExitStatus;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;

/**
 * How an attempt has ended, with everything that is needed to record its last state transition. The result is also kept
 * on the member's disk until it is recorded, so that a node that stops while its group is blocked can record it after a
 * restart.
 *
 * @param archives the attempt's last checkpoint and its result, in that order, each only if it is new
 * @param note a description of any problem with these archives
 * @param isSaved false if the job's result exists only in its directory
 */
record AttemptResult(Cause cause, ExitStatus status, List<Manifest> archives, String note, boolean isSaved) {

    private static final int FORMAT = 1;

    /** Why an attempt has ended. */
    enum Cause {
        /** The command has exited, or was killed because of a limit or a cancellation. */
        COMMAND,
        /** The member declined the job, so the command never ran. */
        DECLINED,
        /** A member is stopping, and hands the job over to the other members. */
        HAND_OVER,
        /** A member that took part in the attempt was lost. */
        FAULT
    }

    static AttemptResult of(Cause cause, ExitStatus status) {
        return new AttemptResult(cause, status, List.of(), "", true);
    }

    static AttemptResult of(Cause cause, String why) {
        return of(cause, ExitStatus.because(why));
    }

    AttemptResult with(List<Manifest> newArchives, String more) {
        return new AttemptResult(cause, status, newArchives, JobLifecycle.join(note, more), isSaved);
    }

    AttemptResult unsaved(String why) {
        return new AttemptResult(cause, status, archives, JobLifecycle.join(note, why), false);
    }

    /** Returns the job in the state that follows from this result. */
    Job next(Job running, Instant now) {
        Job next = switch (cause) {
            case COMMAND -> JobLifecycle.ended(running, status, now);
            case DECLINED -> JobLifecycle.returned(running, status.why(), now);
            case HAND_OVER -> JobLifecycle.handedOver(running, status.why(), now);
            case FAULT -> JobLifecycle.interrupted(running, status.why(), now);
        };
        return next.state() == Job.State.CANCELLED ? next : JobLifecycle.noted(next, note);
    }

    /**
     * Applies this result late, to a job that other members have requeued or declared lost in the meantime. Returns
     * empty if the result adds no information.
     */
    Optional<Job> late(Job job, Instant now) {
        if (job.state() == Job.State.QUEUED) {
            return cause == Cause.FAULT ? Optional.empty() : Optional.of(next(job, now));
        } else if (cause != Cause.COMMAND && archives.isEmpty() && isSaved) {
            return Optional.empty();
        }
        // The job has already been reported as finished, so keep its state and only extend its detail.
        String news = status.exitCode().isPresent() && cause == Cause.COMMAND
                ? "its command has exited with code " + status.exitCode().getAsInt()
                : "its member has reported its files";
        String detail = job.detail().split("; since then, ", 2)[0] + "; since then, " + JobLifecycle.join(news, note);
        return Optional.of(JobLifecycle.described(job, detail, List.of()));
    }

    byte[] write() {
        return new ByteWriter()
                .putByte(FORMAT)
                .putByte(cause.ordinal())
                .putInt(status.exitCode().orElse(-1))
                .putText(status.why())
                .putBytes(status.output().tail())
                .putLong(status.output().total())
                .putList(archives, (out, each) -> each.write(out))
                .putText(note)
                .putFlag(isSaved)
                .toBytes();
    }

    /** Decodes a result. Throws {@link MalformedException} if the bytes are incomplete. */
    static AttemptResult read(byte[] bytes) {
        ByteReader in = ByteReader.of(ByteBuffer.wrap(bytes));
        in.check(in.getByte() == FORMAT, "an unknown format");
        Cause cause = in.getEnum(Cause.values());
        int code = in.getInt();
        ExitStatus status = new ExitStatus(
                code < 0 ? OptionalInt.empty() : OptionalInt.of(code),
                in.getText(),
                new JobOutput(in.getBytesView(JobLimits.MAX_OUTPUT_BYTES), in.getCounter()));
        return new AttemptResult(cause, status, in.getList(2, Manifest::read), in.getText(), in.getFlag());
    }
}
