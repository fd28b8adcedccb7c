package org.consort.scheduler.node;

import static org.consort.scheduler.Job.State.QUEUED;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import org.consort.Group;
import org.consort.MemberId;
import org.consort.View;
import org.consort.internal.PlainTextLogger;
import org.consort.scheduler.Job;
import org.slf4j.Logger;

/**
 * Decides whether this member may trust a queued job: its submitter, its earlier attempts and its signature. Runs on
 * the thread of the {@link JobRunner}.
 */
final class JobTrust {

    private static final Logger LOG = PlainTextLogger.of(JobTrust.class);
    private static final int NAMED_JOBS = 5;

    private final Group group;
    private final JobTable table;
    private final JobProgress progress;
    private final JobTransitions transitions;

    /** The ids of the queued jobs that this member would have taken if the jobs had valid signatures. */
    private final Set<String> held = new ConcurrentSkipListSet<>();

    JobTrust(JobSlot.Context context, JobProgress progress, JobTransitions transitions) {
        this.group = context.group();
        this.table = context.table();
        this.progress = progress;
        this.transitions = transitions;
    }

    boolean allows(VersionedJob queued) {
        return isAuthorized(queued, group.view()) && isTrusted(queued);
    }

    /** Forgets the jobs that are no longer held. */
    void retain(JobBoard board) {
        held.removeIf(id -> board.get(id)
                .filter(known -> known.job().state() == QUEUED)
                .flatMap(known -> progress.hold(known.job()))
                .isEmpty());
    }

    /** Returns a message about the jobs that lack a valid signature, if any. May be called from any thread. */
    Optional<String> heldJobs() {
        List<String> ids = held.stream().limit(NAMED_JOBS).toList();
        return ids.isEmpty()
                ? Optional.empty()
                : Optional.of("holds queued jobs that none of its secrets has signed, " + held.size() + " in all: "
                        + ids + ". See 'consort job list'. Submit your own jobs again, and cancel the others");
    }

    private boolean isTrusted(VersionedJob queued) {
        boolean isTrusted = progress.hold(queued.job()).isEmpty();
        if (isTrusted) {
            held.remove(queued.id());
        } else if (table.isLatest(queued)) {
            held.add(queued.id());
        }
        return isTrusted;
    }

    /**
     * Returns true if the job was submitted by an operator and may be started. A job that this member refuses stays
     * queued, because the list of operators is a local setting and other members may accept the job.
     */
    private boolean isAuthorized(VersionedJob queued, View view) {
        Optional<String> refusal = refusal(queued.job(), view);
        if (refusal.isPresent() && table.isLatest(queued)) {
            transitions.block(queued);
            LOG.warn(
                    "group={} job={} does not run here: {}. Cancel it, and submit it at an operator",
                    group.name(),
                    queued.id(),
                    refusal.get());
        }
        return refusal.isEmpty();
    }

    private Optional<String> refusal(Job job, View view) {
        Optional<String> submitter = table.submitter(job.spec()).map(MemberId::name);
        if (submitter.isEmpty()) {
            return Optional.of("it was written without the scheduler");
        } else if (!group.spi().isOperator(submitter.get())) {
            return Optional.of("its submitter '" + submitter.get() + "' is not in security.operators");
        }
        return table.attempts().allowStart(job, view, group.spi()::isOperator)
                ? Optional.empty()
                : Optional.of("it was queued again, but the log does not show that its earlier attempts were lost");
    }
}
