package org.consort.scheduler.node;

import static org.consort.scheduler.Job.State.RUNNING;

import java.util.Collections;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.consort.Group;
import org.consort.MemberId;
import org.consort.NotExecutedException;
import org.consort.View;
import org.consort.internal.PlainTextLogger;
import org.consort.scheduler.Job;
import org.slf4j.Logger;

/**
 * Follows the attempts of the running jobs. It holds the slots of this member's attempts and records their results, and
 * it ends the attempts of members that have left. Runs on the thread of the {@link JobRunner}.
 */
final class RunningAttempts {

    private static final Logger LOG = PlainTextLogger.of(RunningAttempts.class);

    private final JobSlot.Context context;
    private final Group group;
    private final JobTable table;
    private final String name;
    private final JobBoard board;
    private final JobTransitions transitions;
    private final Absences absences;
    private final Map<String, JobSlot> slots = new ConcurrentHashMap<>();

    /**
     * The attempts that this member has requested with an unknown outcome, so that the group may have assigned them to
     * this member. Their commands have not run.
     */
    private final Map<String, Job.Attempt> unanswered = new HashMap<>();

    /** The ids of the jobs whose folder may contain an attempt's result that the group has not recorded yet. */
    private final Set<String> unreported;

    RunningAttempts(
            JobSlot.Context context,
            JobBoard board,
            JobTransitions transitions,
            Absences absences,
            Set<String> unreported) {
        this.context = context;
        this.group = context.group();
        this.table = context.table();
        this.name = group.self().name();
        this.board = board;
        this.transitions = transitions;
        this.absences = absences;
        this.unreported = unreported;
    }

    /** Returns a view of this member's slots, by job id. May be used from any thread. */
    Map<String, JobSlot> slots() {
        return Collections.unmodifiableMap(slots);
    }

    /** Occupies a slot for a job that this member is about to request. */
    JobSlot occupy(Job job) {
        JobSlot slot = new JobSlot(job, context);
        slots.put(job.id(), slot);
        return slot;
    }

    /**
     * Frees the slot of a request that has failed.
     *
     * @param isUnknown whether the group may have assigned the job to this member all the same
     */
    void release(JobSlot slot, boolean isUnknown) {
        Job job = slot.job();
        if (isUnknown) {
            unanswered.put(job.id(), job.attempt().orElseThrow());
        }
        slots.remove(job.id(), slot);
    }

    /** Treats each job that this member has asked for, but not begun, as one whose request had an unknown outcome. */
    void forgetRequests() {
        slots.values().stream().filter(slot -> !slot.hasBegun()).forEach(slot -> release(slot, true));
    }

    /** Forgets the attempts and the requests that are over. */
    void removeEnded() {
        slots.entrySet().removeIf(taken -> isOver(taken.getKey(), taken.getValue()));
        unanswered
                .keySet()
                .removeIf(id -> board.get(id)
                        .filter(known -> !known.job().state().isFinal())
                        .isEmpty());
    }

    /** Requests the next state transition of each attempt that needs one. */
    void followAll(View view) {
        board.in(RUNNING).forEach(running -> follow(running, view));
        unreported.removeIf(this::reportLate);
    }

    /**
     * Returns true if a slot can be freed, because its job's result is in the table or the job no longer belongs to
     * this member. Kills the processes of such a slot first.
     */
    private boolean isOver(String id, JobSlot slot) {
        if (board.get(id).filter(slot::isOpenIn).isPresent()) {
            return false;
        } else if (unreported.add(id) && slot.hasProcesses()) {
            LOG.warn(
                    "group={} job={} is killed, because the group has given up its attempt at this member",
                    group.name(),
                    id);
        }
        slot.kill("the attempt is over");
        return slot.isIdle();
    }

    /**
     * Records the result of an attempt that the group has already abandoned, unless a later attempt has begun. Returns
     * true if nothing is left to report for the job.
     */
    private boolean reportLate(String id) {
        if (slots.containsKey(id)
                || !table.tablesExist()
                || table.known(id)
                        .filter(known -> known.job().state() == RUNNING && isOurs(known.job()))
                        .isPresent()) {
            return false;
        }
        Optional<VersionedJob> known = table.awaitingReport(id).filter(each -> isOurs(each.job()));
        Optional<AttemptResult> result = known.flatMap(each -> context.folders().read(each.job()));
        Optional<Job> next = result.flatMap(how -> how.late(known.orElseThrow().job(), JobTable.now()));
        next.ifPresent(end -> transitions.record(known.orElseThrow(), end, result.orElseThrow()));
        return next.isEmpty();
    }

    /**
     * Returns true if the job's last attempt belongs to this node. Nodes are compared by name, because an attempt can
     * outlast an incarnation.
     */
    boolean isOurs(Job job) {
        return job.attempt().filter(last -> last.member().name().equals(name)).isPresent();
    }

    private void follow(VersionedJob running, View view) {
        Job job = running.job();
        Job.Attempt attempt = job.attempt().orElseThrow();
        JobSlot slot = slots.get(job.id());
        if (!isOurs(job)) {
            Optional<Job> next = switch (absences.of(attempt.member(), attempt.token(), view)) {
                case EXPECTED -> Optional.empty();
                case LOST -> Optional.of(JobLifecycle.orphaned(job, JobTable.now()));
                case MISSING ->
                    JobLifecycle.missed(job, JobTable.now())
                            .filter(any -> group.spi().isOperator(name));
            };
            next.ifPresent(end -> transitions.change(running, end, Optional.empty()));
        } else if (slot == null) {
            transitions.record(running, endOf(job));
        } else if (slot.hasBegun()
                && JobLifecycle.isRunning(
                        job, slot.job().attempt().orElseThrow().token())) {
            if (JobLifecycle.isCancelled(job)) {
                slot.cancel();
            }
            followRanks(slot, attempt, view);
            slot.result().ifPresent(result -> transitions.record(running, result));
        }
    }

    /**
     * Returns the result of an attempt that the table assigns to this node, but that has no slot here. Either an
     * earlier scheduler on this node ran the attempt, or the request to take the job had an unknown outcome.
     */
    private AttemptResult endOf(Job job) {
        Job.Attempt attempt = job.attempt().orElseThrow();
        Job.Attempt requested = unanswered.get(job.id());
        if (requested != null
                && requested.member().equals(attempt.member())
                && requested.started().equals(attempt.started())) {
            return AttemptResult.of(
                    AttemptResult.Cause.DECLINED, "member " + name + " was cut off before it could start");
        }
        return context.folders()
                .read(job)
                .orElse(AttemptResult.of(AttemptResult.Cause.FAULT, "member " + name + " left the group"));
    }

    private void followRanks(JobSlot slot, Job.Attempt attempt, View view) {
        for (MemberId member : attempt.slots().keySet()) {
            if (!member.name().equals(name)
                    && absences.of(member, attempt.token(), view) != Absences.Verdict.EXPECTED) {
                slot.interrupt("member " + member.name() + " left the group");
            }
        }
    }

    /**
     * Records that the jobs of this member were stopped. It reads the table instead of the board, because the board may
     * lack the jobs that this member has taken most recently.
     */
    void reportStopped() {
        try {
            slots.forEach((id, slot) -> table.known(id)
                    .filter(known -> known.job().state() == RUNNING && isOurs(known.job()))
                    .filter(known -> slot.isOpenIn(known) && !slot.hasProcesses())
                    .ifPresent(running -> transitions.recordStopped(running, slot)));
        } catch (NotExecutedException e) {
            LOG.warn(
                    "group={} the scheduler can't report that it has ended its jobs {}: start it again",
                    group.name(),
                    slots.keySet(),
                    e);
        }
    }
}
