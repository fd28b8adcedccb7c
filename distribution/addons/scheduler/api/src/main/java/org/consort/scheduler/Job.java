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
 * @param index its position in the queue: the revision at which it was submitted. It also distinguishes the job from a
 *     later one with the same id
 * @param state its state
 * @param attempt the last attempt; empty if it was never started
 * @param submitted time of the submission, by the clock of the member that accepted it
 * @param ended time when it finished, by the clock of the member that recorded it; empty until then
 * @param exitCode exit code of its command; empty if the command was killed or has not ended
 * @param detail why it is in this state, as a message for operators; may be empty
 * @param archives the copies of its directory that can be {@linkplain Scheduler#fetch fetched}, the newest first. They
 *     are deleted when the job is cancelled. The results of {@link Scheduler#submit} and {@link Scheduler#cancel} do
 *     not list them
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
         * Waits for a free slot, for a member that may run it or has its checkpoint, or for the jobs that it depends
         * on.
         */
        QUEUED,
        /** A member runs it. */
        RUNNING,
        /** Its command ended with exit code 0. */
        SUCCEEDED,
        /** Its command ended with another exit code, or was killed at a limit. */
        FAILED,
        /** It was cancelled. */
        CANCELLED,
        /** Its member was lost or stopped while it ran, and it may not be started again. Its progress is unknown. */
        LOST,
        /** It never ran, because a job that it depends on did not succeed. */
        SKIPPED;

        /** Whether the state is final. */
        public boolean isFinal() {
            return compareTo(RUNNING) > 0;
        }
    }

    /**
     * One run of a job.
     *
     * @param number 1 for the first
     * @param member the member that runs it, or ran it
     * @param token the revision at which the member took the job. It is a fencing token,
     *     {@linkplain org.consort.database.ExtendedDatabase#tokenBase greater} than that of any earlier attempt. The
     *     command gets it in the environment variable {@code CONSORT_TOKEN}
     * @param started time of its start, by the clock of that member
     * @param cancelled whether its cancellation was requested
     * @param slots how many ranks each member has, including the one that runs the command
     * @param returned whether its member gave the job back, because it was stopped or could not start the command. The
     *     next attempt then has the same number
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
     * @param name of the file that has caused a checkpoint; otherwise {@code input} or {@code result}
     * @param attempt the number of the attempt that wrote it; 0 for the input
     * @param bytes the size of one copy
     * @param sha256 its digest, in hexadecimal
     * @param written when the scheduler took it, by the clock of the member that did
     * @param holders the names of the current members that have a copy
     */
    public record Archive(
            Kind kind, String name, int attempt, long bytes, String sha256, Instant written, List<String> holders) {

        /** When an archive was made. */
        public enum Kind {
            /** At the submission. It is kept until there is a later archive. */
            INPUT,
            /** During an attempt. The last two are kept; after the job's end only one, and none if it has succeeded. */
            CHECKPOINT,
            /** At the end of the job, unless the directory was empty. */
            RESULT
        }

        /** Copies the list. */
        public Archive {
            holders = List.copyOf(holders);
        }
    }

    /** Its archives of one kind, the newest first. */
    public List<Archive> archives(Archive.Kind kind) {
        return archives.stream().filter(each -> each.kind() == kind).toList();
    }

    /** The id of the job. */
    public String id() {
        return spec.id();
    }
}
