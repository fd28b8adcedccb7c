package org.consort.scheduler.node;

import static org.consort.scheduler.Job.State.CANCELLED;
import static org.consort.scheduler.Job.State.FAILED;
import static org.consort.scheduler.Job.State.LOST;
import static org.consort.scheduler.Job.State.QUEUED;
import static org.consort.scheduler.Job.State.RUNNING;
import static org.consort.scheduler.Job.State.SKIPPED;
import static org.consort.scheduler.Job.State.SUCCEEDED;

import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import org.consort.MemberId;
import org.consort.View;
import org.consort.scheduler.Job;
import org.consort.scheduler.Job.Attempt;
import org.consort.scheduler.JobSpec;
import org.consort.scheduler.process.ExitStatus;

/**
 * The states of a job and the transitions between them. All functions are pure: each returns the job in its next state,
 * which {@link JobTable} then writes, at most once.
 *
 * <pre>
 * QUEUED ── begun ──▶ RUNNING ── ended ──▶ SUCCEEDED, FAILED, CANCELLED
 *   │  ◀── orphaned ────┘└────── orphaned ──▶ LOST, CANCELLED
 *   └── cancelled, skipped ──▶ CANCELLED, SKIPPED
 * </pre>
 */
final class JobLifecycle {

    /** Placeholder for the revision of the log entry that will write the job, which is not known before. */
    private static final long THIS_ENTRY = 0;

    private JobLifecycle() {}

    static Job submitted(JobSpec spec, Instant now) {
        return new Job(
                spec, THIS_ENTRY, QUEUED, Optional.empty(), now, Optional.empty(), OptionalInt.empty(), "", List.of());
    }

    /** Returns the job as written by the log entry of this revision. */
    static Job written(Job job, long revision) {
        return new Job(
                job.spec(),
                job.index() == THIS_ENTRY ? revision : job.index(),
                job.state(),
                job.attempt()
                        .map(last -> last.token() == THIS_ENTRY
                                ? new Attempt(
                                        last.number(),
                                        last.member(),
                                        revision,
                                        last.started(),
                                        last.cancelled(),
                                        last.slots())
                                : last),
                job.submitted(),
                job.ended(),
                job.exitCode(),
                job.detail(),
                job.checkpoints());
    }

    /** A member has taken the job. */
    static Job begun(Job job, MemberId by, Instant now) {
        return begun(job, by, Map.of(by, 1), now);
    }

    /** The same with slots on several members. */
    static Job begun(Job job, MemberId by, Map<MemberId, Integer> slots, Instant now) {
        int number = starts(job) + 1;
        return with(job, RUNNING, new Attempt(number, by, THIS_ENTRY, now, false, slots), "");
    }

    /** The command and all its processes have ended. */
    static Job ended(Job job, ExitStatus status, Instant now) {
        if (isCancelled(job)) {
            return finished(job, CANCELLED, ExitStatus.because("cancelled while running"), now);
        }
        int code = status.exitCode().orElse(-1);
        return finished(job, code == 0 ? SUCCEEDED : FAILED, status, now);
    }

    /**
     * Its member has left. It is unknown how far the job got, so it is started again only if its submitter has allowed
     * that.
     */
    static Job orphaned(Job job, Instant now) {
        return interrupted(job, "member " + job.attempt().orElseThrow().member().name() + " left the group", now);
    }

    /** The same if only the member's scheduler has stopped, for example for an update. */
    static Job stopped(Job job, Instant now) {
        return interrupted(
                job,
                "the scheduler of member "
                        + job.attempt().orElseThrow().member().name() + " was stopped",
                now);
    }

    /** The same for any cause that is not the command's fault. */
    static Job interrupted(Job job, String cause, Instant now) {
        Attempt last = job.attempt().orElseThrow();
        String why = cause + " during attempt " + last.number();
        if (last.cancelled()) {
            return finished(job, CANCELLED, ExitStatus.because(why), now);
        }
        return last.number() < job.spec().attempts()
                ? with(job, QUEUED, last, why)
                : finished(job, LOST, ExitStatus.because(why), now);
    }

    /** The job was cancelled: a queued job ends at once, a running one soon. */
    static Job cancelled(Job job, Instant now) {
        if (job.state() == QUEUED) {
            return finished(job, CANCELLED, ExitStatus.because("cancelled while queued"), now);
        } else if (job.state().isFinal()) {
            return job;
        }
        Attempt last = job.attempt().orElseThrow();
        return with(
                job,
                RUNNING,
                new Attempt(last.number(), last.member(), last.token(), last.started(), true, last.slots()),
                "is being cancelled");
    }

    static Job lost(Job job, String because, Instant now) {
        return finished(job, LOST, ExitStatus.because(because), now);
    }

    static Job skipped(Job job, String because, Instant now) {
        return finished(job, SKIPPED, ExitStatus.because(because), now);
    }

    /**
     * Whether the member that runs the job has left the group. That is so if a view after the entry that assigned the job does not have the member,
     * or if a view has a later incarnation of its node. An earlier view without the member proves nothing, because the member may have joined since.
     */
    static boolean isOrphaned(Job job, View view, long tokenBase) {
        Attempt last = job.attempt().orElseThrow();
        return hasLeft(last.member(), last.token() - tokenBase, view);
    }

    /** The same for a member that was in the group at this log index. */
    static boolean hasLeft(MemberId member, long index, View view) {
        boolean isBack = view.member(member.name())
                .filter(now -> now.id().succeeds(member))
                .isPresent();
        return isBack || view.index() > index && !view.contains(member);
    }

    static boolean mayStartAgain(Job job) {
        return !job.state().isFinal()
                && !isCancelled(job)
                && starts(job) < job.spec().attempts();
    }

    static boolean isRunning(Job job, long token) {
        return job.state() == RUNNING && job.attempt().orElseThrow().token() == token;
    }

    /** How many slots a job occupies at a member. */
    static int slotsAt(Job job, MemberId member) {
        return job.state() == RUNNING ? job.attempt().orElseThrow().slots().getOrDefault(member, 0) : 0;
    }

    /** Joins two parts of a job's detail, which may be empty. */
    static String join(String first, String second) {
        return first.isEmpty() || second.isEmpty() ? first + second : first + "; " + second;
    }

    static int starts(Job job) {
        return job.attempt().map(Attempt::number).orElse(0);
    }

    static boolean isCancelled(Job job) {
        return job.attempt().filter(Attempt::cancelled).isPresent();
    }

    private static Job with(Job job, Job.State state, Attempt attempt, String why) {
        return new Job(
                job.spec(),
                job.index(),
                state,
                Optional.of(attempt),
                job.submitted(),
                Optional.empty(),
                OptionalInt.empty(),
                why,
                job.checkpoints());
    }

    private static Job finished(Job job, Job.State state, ExitStatus how, Instant now) {
        return new Job(
                job.spec(),
                job.index(),
                state,
                job.attempt(),
                job.submitted(),
                Optional.of(now),
                how.exitCode(),
                how.why(),
                job.checkpoints());
    }
}
