package org.consort.scheduler;

import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.TreeMap;
import org.consort.MemberId;

/**
 * A job and its state in the group.
 *
 * @param spec the job as it was submitted
 * @param index the job's position in the queue, which is the database revision at which it was submitted. The index
 *     also distinguishes the job from a later job with the same id
 * @param state the job's state
 * @param attempt the last attempt; empty if the job was never started
 * @param submitted the time of the submission, by the clock of the member that accepted the job
 * @param ended the time at which the job finished, by the clock of the member that recorded its end; empty until then
 * @param exitCode the exit code of the job's command; empty if the command was killed or has not ended
 * @param detail why the job is in this state, as a message for operators; may be empty
 * @param archives the copies of the job's directory that can be {@linkplain Scheduler#fetch fetched}, newest first.
 *     They are deleted when the job is cancelled. The jobs that {@link Scheduler#submit} and {@link Scheduler#cancel}
 *     return do not list them
 */
public record Job(
        JobSpec spec,
        long index,
        State state,
        Optional<Attempt> attempt,
        Instant submitted,
        Optional<Instant> ended,
        OptionalInt exitCode,
        String detail,
        List<Archive> archives) {

    /** Copies the list. */
    public Job {
        archives = List.copyOf(archives);
    }

    /** The state of a job. */
    public enum State {
        /**
         * The job waits for a free slot, for a member that may run it or has its checkpoint, or for the jobs that it
         * depends on.
         */
        QUEUED,
        /** A member is running the job. */
        RUNNING,
        /** The job's command ended with exit code 0. */
        SUCCEEDED,
        /** The job's command ended with a non-zero exit code, or was killed because it exceeded a limit. */
        FAILED,
        /** The job was cancelled. */
        CANCELLED,
        /**
         * The member that ran the job was lost or stopped, and the job is not allowed to start again. It is unknown how
         * far the job got.
         */
        LOST,
        /** The job never ran, because a job that it depends on did not succeed. */
        SKIPPED;

        /** Returns true if this is a final state, which a job never leaves. */
        public boolean isFinal() {
            return compareTo(RUNNING) > 0;
        }
    }

    /**
     * One run of a job.
     *
     * @param number the number of the attempt, starting at 1
     * @param member the member that runs or ran the attempt
     * @param token the database revision at which the member took the job. It is a fencing token,
     *     {@linkplain org.consort.database.ExtendedDatabase#tokenBase greater} than the token of any earlier attempt.
     *     The command receives it in the environment variable {@code CONSORT_TOKEN}
     * @param started the time at which the attempt started, by the clock of that member
     * @param cancelled whether the job's cancellation was requested
     * @param slots the number of ranks at each member, including the member that runs the command
     * @param returned whether the member returned the job to the queue, because the member was stopped or could not
     *     start the command. The next attempt then has the same number
     */
    public record Attempt(
            int number,
            MemberId member,
            long token,
            Instant started,
            boolean cancelled,
            Map<MemberId, Integer> slots,
            boolean returned) {

        /** Copies and sorts the map. */
        public Attempt {
            slots = Collections.unmodifiableMap(new TreeMap<>(slots));
        }
    }

    /**
     * A copy of the job's directory.
     *
     * @param name for a checkpoint, the name of the file that triggered it; otherwise {@code input} or {@code result}
     * @param attempt the number of the attempt that wrote the archive; 0 for the input
     * @param bytes the size of one copy
     * @param sha256 the archive's digest, in hexadecimal
     * @param written when the scheduler created the archive, by the clock of the member that created it
     * @param holders the names of the current members that have a copy
     */
    public record Archive(
            Kind kind, String name, int attempt, long bytes, String sha256, Instant written, List<String> holders) {

        /** The kind of an archive, which indicates when it was made. */
        public enum Kind {
            /** The input, which is archived when the job is submitted. It is kept until there is a later archive. */
            INPUT,
            /**
             * A checkpoint, which is archived during an attempt. The last two checkpoints are kept. After the job has
             * ended, only one is kept, or none if the job has succeeded.
             */
            CHECKPOINT,
            /** The result, which is archived when the job ends, unless its directory is empty. */
            RESULT
        }

        /** Copies the list. */
        public Archive {
            holders = List.copyOf(holders);
        }
    }

    /** Returns the job's archives of the given kind, newest first. */
    public List<Archive> archives(Archive.Kind kind) {
        return archives.stream().filter(each -> each.kind() == kind).toList();
    }

    /** The id of the job. */
    public String id() {
        return spec.id();
    }
}
