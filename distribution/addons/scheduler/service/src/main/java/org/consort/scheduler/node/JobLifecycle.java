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
 *   │  ◀── interrupted ─┘└─── interrupted ──▶ LOST, CANCELLED
 *   └── cancelled, skipped ──▶ CANCELLED, SKIPPED
 * </pre>
 */
final class JobLifecycle {

    /**
     * A placeholder for the revision of the log entry that will write the job, because that revision is not known in
     * advance.
     */
    private static final long THIS_ENTRY = 0;

    private JobLifecycle() {}

    static Job submitted(JobSpec spec, Instant now) {
        return new Job(
                spec, THIS_ENTRY, QUEUED, Optional.empty(), now, Optional.empty(), OptionalInt.empty(), "", List.of());
    }

    /** Returns the job with its revision placeholders replaced by the revision of the log entry that wrote it. */
    static Job written(Job job, long revision) {
        Optional<Attempt> attempt = job.attempt()
                .map(last ->
                        last.token() == THIS_ENTRY ? with(last, revision, last.cancelled(), last.returned()) : last);
        return inSameState(
                job, job.index() == THIS_ENTRY ? revision : job.index(), attempt, job.detail(), job.archives());
    }

    /** Returns the job after a member has taken it and begun a new attempt. */
    static Job begun(Job job, MemberId by, Instant now) {
        return begun(job, by, Map.of(by, 1), now);
    }

    /** Returns the job after a member has begun a new attempt with slots on several members. */
    static Job begun(Job job, MemberId by, Map<MemberId, Integer> slots, Instant now) {
        return with(job, RUNNING, new Attempt(usedAttempts(job) + 1, by, THIS_ENTRY, now, false, slots, false), "");
    }

    /** Returns the job after its command and all its processes have ended. */
    static Job ended(Job job, ExitStatus status, Instant now) {
        if (isCancelled(job)) {
            return finished(job, CANCELLED, ExitStatus.because("cancelled while running"), now);
        }
        int code = status.exitCode().orElse(-1);
        return finished(job, code == 0 ? SUCCEEDED : FAILED, status, now);
    }

    /**
     * Returns the job after its member has left the group. It is unknown how far the job got, so it is queued again
     * only if its submitter has allowed another attempt.
     */
    static Job orphaned(Job job, Instant now) {
        return interrupted(job, "member " + job.attempt().orElseThrow().member().name() + " left the group", now);
    }

    /**
     * Returns the job after its member was found missing when the group became active again. The member may have been
     * stopped on purpose. A job that may run more than once is queued again, without using up an attempt. For any other
     * job the result is empty: the job must wait for that member, because only that member can report how the attempt
     * ended.
     */
    static Optional<Job> missed(Job job, Instant now) {
        String why = "member " + job.attempt().orElseThrow().member().name() + " has not returned with the group";
        return job.spec().attempts() > 1 || isCancelled(job) ? Optional.of(returned(job, why, now)) : Optional.empty();
    }

    /** Like {@link #orphaned}, for any cause that is not the command's fault. */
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

    /**
     * Returns the job after its member was stopped on purpose. This does not use up an attempt, but a job that must run
     * at most once becomes LOST.
     */
    static Job handedOver(Job job, String cause, Instant now) {
        return isRepeatable(job) ? returned(job, cause, now) : interrupted(job, cause, now);
    }

    /** Returns true if the job may start again after its member was stopped on purpose. */
    static boolean isRepeatable(Job job) {
        return job.spec().attempts() > 1 || job.spec().checkpoint().isPresent();
    }

    /** Returns the job after its member has put it back in the queue, without using up an attempt. */
    static Job returned(Job job, String why, Instant now) {
        Attempt last = job.attempt().orElseThrow();
        return last.cancelled()
                ? interrupted(job, why, now)
                : with(job, QUEUED, with(last, last.token(), false, true), why);
    }

    /**
     * Returns the job after a request to cancel it. A queued job ends immediately, and a running job is marked so that
     * its member kills it. A finished job is also only marked, so that its files are deleted.
     */
    static Job cancelled(Job job, Instant now) {
        if (job.state() == QUEUED) {
            return finished(job, CANCELLED, ExitStatus.because("cancelled while queued"), now);
        }
        Optional<Attempt> attempt = job.attempt().map(last -> with(last, last.token(), true, last.returned()));
        String detail = job.state() == RUNNING ? "is being cancelled" : job.detail();
        return inSameState(job, job.index(), attempt, detail, job.archives());
    }

    /** Returns the job with a note appended to its detail. */
    static Job noted(Job job, String note) {
        return described(job, join(job.detail(), note), job.archives());
    }

    /** Returns the job in the same state, with the given detail and archives. */
    static Job described(Job job, String detail, List<Job.Archive> archives) {
        return inSameState(job, job.index(), job.attempt(), detail, archives);
    }

    static Job lost(Job job, String because, Instant now) {
        return finished(job, LOST, ExitStatus.because(because), now);
    }

    static Job skipped(Job job, String because, Instant now) {
        return finished(job, SKIPPED, ExitStatus.because(because), now);
    }

    /**
     * Returns true if a member that was in the group at the given log index has since left. That is the case if a later
     * view does not contain the member, or if any view contains a later incarnation of its node. An earlier view
     * without the member proves nothing, because the member may have joined after that view.
     */
    static boolean hasLeft(MemberId member, long index, View view) {
        boolean isBack = view.member(member.name())
                .filter(now -> now.id().succeeds(member))
                .isPresent();
        return isBack || view.index() > index && !view.contains(member);
    }

    static boolean mayStartAgain(Job job) {
        return !job.state().isFinal() && !isCancelled(job);
    }

    static boolean isRunning(Job job, long token) {
        return job.state() == RUNNING && job.attempt().orElseThrow().token() == token;
    }

    /**
     * Returns how many slots a job occupies at a node. The node is matched by name, because an attempt can outlast an
     * incarnation.
     */
    static int slotsAt(Job job, String node) {
        return job.state() != RUNNING
                ? 0
                : job.attempt().orElseThrow().slots().entrySet().stream()
                        .filter(each -> each.getKey().name().equals(node))
                        .mapToInt(Map.Entry::getValue)
                        .sum();
    }

    /** Joins two parts of a job's detail, either of which may be empty. */
    static String join(String first, String second) {
        return first.isEmpty() || second.isEmpty() ? first + second : first + "; " + second;
    }

    static int usedAttempts(Job job) {
        return job.attempt()
                .map(last -> last.number() - (last.returned() ? 1 : 0))
                .orElse(0);
    }

    static boolean isCancelled(Job job) {
        return job.attempt().filter(Attempt::cancelled).isPresent();
    }

    private static Attempt with(Attempt last, long token, boolean cancelled, boolean returned) {
        return new Attempt(last.number(), last.member(), token, last.started(), cancelled, last.slots(), returned);
    }

    private static Job inSameState(
            Job job, long index, Optional<Attempt> attempt, String detail, List<Job.Archive> archives) {
        return new Job(
                job.spec(),
                index,
                job.state(),
                attempt,
                job.submitted(),
                job.ended(),
                job.exitCode(),
                detail,
                archives);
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
                job.archives());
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
                job.archives());
    }
}
