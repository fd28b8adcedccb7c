package org.consort.scheduler.node;

import static org.consort.scheduler.Job.State.QUEUED;
import static org.consort.scheduler.Job.State.RUNNING;

import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.View;
import org.consort.database.CommitResult;
import org.consort.database.Transaction;
import org.consort.internal.PlainTextLogger;
import org.consort.scheduler.Job;
import org.consort.scheduler.JobSpec;
import org.consort.scheduler.node.OfferTable.Offer;
import org.consort.scheduler.node.OfferTable.Offers;
import org.consort.scheduler.node.OfferTable.Published;
import org.slf4j.Logger;

/** Takes queued jobs for this member, and publishes its offer of slots. Runs on the thread of the {@link JobRunner}. */
final class JobDispatcher {

    private static final Logger LOG = PlainTextLogger.of(JobDispatcher.class);

    private final Group group;
    private final JobTable table;
    private final String name;
    private final JobBoard board;
    private final RunningAttempts attempts;
    private final JobTransitions transitions;
    private final JobProgress progress;
    private final RemoteShellServer shell;
    private final Departure departure;
    private final Executor thread;
    private final Runnable wake;
    private final Declines declines;
    private final JobTrust trust;
    private final StopCheck stopCheck = new StopCheck();

    /** This member's offer that is currently being written to the table, if any. */
    private Optional<Offer> offering = Optional.empty();

    JobDispatcher(
            JobSlot.Context context,
            JobBoard board,
            RunningAttempts attempts,
            JobTransitions transitions,
            JobProgress progress,
            RemoteShellServer shell,
            Departure departure,
            Executor thread,
            Runnable wake) {
        this.group = context.group();
        this.table = context.table();
        this.name = group.self().name();
        this.board = board;
        this.attempts = attempts;
        this.transitions = transitions;
        this.progress = progress;
        this.shell = shell;
        this.departure = departure;
        this.thread = thread;
        this.wake = wake;
        this.declines = new Declines(context);
        this.trust = new JobTrust(context, progress, transitions);
    }

    /** Takes jobs for the given number of slots, if this incarnation of the member is in the view. */
    void dispatch(View view, int slots) {
        trust.retain(board);
        view.member(name)
                .filter(self -> self.id().equals(group.self()))
                .ifPresent(self -> startJobs(self, departure.stopMillis() > 0 ? 0 : slots));
    }

    boolean isOffering() {
        return offering.isPresent();
    }

    /** Stops waiting for the replies that a full heap may have swallowed. */
    void forgetRequests() {
        offering = Optional.empty();
        declines.forgetChecks();
    }

    void beginStopCheck(CompletableFuture<List<String>> losses) {
        stopCheck.begin(losses);
    }

    void answerStopCheck() {
        // A job can start in reserved slots until the offer that withdraws them is written.
        boolean mayStart = offering.isPresent() && !shell.jobs().isEmpty() && group.state() == Group.State.ACTIVE;
        if (!stopCheck.isAsked() || mayStart) {
            return;
        }
        Stream<Job> own = attempts.slots().values().stream()
                .filter(slot -> slot.result().isEmpty())
                .map(JobSlot::job);
        Stream<Job> hosted = shell.jobs().stream()
                .flatMap(id -> table.known(id).stream())
                .map(VersionedJob::job)
                .filter(job -> !attempts.isOurs(job) && JobLifecycle.slotsAt(job, name) > 0);
        stopCheck.answer(Stream.concat(own, hosted));
    }

    /**
     * Returns a message about the jobs that this node does not run, because it cannot verify their signatures or may be
     * about to stop. May be called from any thread.
     */
    Optional<String> heldJobs() {
        return trust.heldJobs().or(stopCheck::notice);
    }

    /**
     * Gives the free slots to the oldest jobs that may run at this member. A job with several ranks reserves slots as
     * they become free, so that later jobs cannot starve it. All members prefer the same job, so reservations cannot
     * deadlock.
     *
     * @param total the number of slots that this member offers
     */
    private void startJobs(Member self, int total) {
        declines.beginRound();
        Offers offers = progress.offers();
        int free = total - usedSlots();
        Optional<Offer> published = table.offers().of(self).map(Published::offer);
        int promised = Math.max(
                published.map(this::reserved).orElse(0),
                offering.map(this::reserved).orElse(0));
        Offer offer = Offer.none(total);
        for (VersionedJob queued : board.in(QUEUED)) {
            int ranks = queued.job().spec().ranks();
            if (!checkDependencies(queued) || offer.reserved() > 0) {
                continue;
            }
            if (ranks == 1 && free > promised && mayAsk(queued) && mayRun(queued, self, offers)) {
                take(queued, Map.of(self.id(), 1), Transaction.builder());
                free--;
            } else if (ranks > 1
                    && free > 0
                    && (attempts.slots().containsKey(queued.id()) || mayAsk(queued) && mayRun(queued, self, offers))) {
                offer = new Offer(total, Math.min(free, ranks), queued.id(), queued.revision());
                reserve(queued, self, offers);
            }
        }
        offer = offer.with(departure.stopMillis(), declines.reasons());
        if (offering.isEmpty() && !published.equals(Optional.of(offer)) && table.tablesExist()) {
            publish(self, offer, published.filter(old -> reserved(old) > 0));
        }
    }

    /**
     * Returns the number of slots in use. A job with several ranks counts only once the table shows it as running;
     * until then, its slots are merely reserved.
     */
    private int usedSlots() {
        long single = attempts.slots().values().stream()
                .filter(slot -> slot.job().spec().ranks() == 1)
                .count();
        return (int) single
                + board.in(RUNNING).stream()
                        .map(VersionedJob::job)
                        .filter(job -> job.spec().ranks() > 1)
                        .mapToInt(job -> JobLifecycle.slotsAt(job, name))
                        .sum();
    }

    private int reserved(Offer offer) {
        return board.get(offer.job()).map(offer::reservedFor).orElse(0);
    }

    /**
     * Reserves slots for a job with several ranks, and takes the job once the members have reserved enough slots. Only
     * an operator may take such a job, because the other members must run the commands that it sends.
     */
    private void reserve(VersionedJob queued, Member self, Offers offers) {
        shell.expect(queued);
        Map<MemberId, Integer> placement = offers.place(queued, self.id());
        if (!placement.isEmpty() && mayAsk(queued) && group.spi().isOperator(name)) {
            take(queued, placement, offers.ifUnchanged(placement.keySet()));
        }
    }

    private void publish(Member self, Offer offer, Optional<Offer> replaced) {
        CompletableFuture<Outcome<CommitResult>> written = table.offers().publish(self, offer, replaced);
        offering = Optional.of(offer);
        written.thenAcceptAsync(
                reply -> {
                    offering = Optional.empty();
                    if (JobTransitions.isAnswered(reply)) {
                        wake.run();
                    }
                },
                thread);
    }

    /**
     * Returns true if all jobs that the given job depends on have succeeded. If one of them never will, marks the given
     * job as skipped.
     */
    private boolean checkDependencies(VersionedJob queued) {
        Job job = queued.job();
        for (String id : job.spec().after()) {
            Optional<Job.State> before = board.get(id).map(known -> known.job().state());
            if (before.isEmpty() || before.get().isFinal() && before.get() != Job.State.SUCCEEDED) {
                String why = "job '" + id + "', which it depends on, is "
                        + before.map(Job.State::toString).orElse("forgotten");
                transitions.change(queued, JobLifecycle.skipped(job, why, JobTable.now()), Optional.empty());
                return false;
            } else if (before.get() != Job.State.SUCCEEDED) {
                return false;
            }
        }
        return true;
    }

    private boolean mayAsk(VersionedJob queued) {
        return !attempts.slots().containsKey(queued.id()) && !transitions.isAsked(queued);
    }

    /**
     * Returns true if this member may run the job. A single-rank job with checkpoints may run only at an operator,
     * because other members later execute the files in its checkpoints.
     */
    private boolean mayRun(VersionedJob queued, Member self, Offers offers) {
        JobSpec spec = queued.job().spec();
        return spec.target().allows(self)
                && !stopCheck.holdsBack(queued.job())
                && (spec.checkpoint().isEmpty()
                        || spec.ranks() > 1
                        || group.spi().isOperator(name))
                && trust.allows(queued)
                && !declines.declines(spec, progress.needs(queued.job()))
                && progress.obstacle(queued.job(), offers).isEmpty();
    }

    /**
     * Requests the job, and starts it if the group assigns it to this member. The first member to request a job gets
     * it. The job's new revision is the fencing token of the attempt.
     */
    private void take(VersionedJob queued, Map<MemberId, Integer> placement, Transaction.Builder conditions) {
        MemberId self = placement.keySet().stream()
                .filter(member -> member.name().equals(name))
                .findFirst()
                .orElseThrow();
        Job mine = JobLifecycle.begun(queued.job(), self, placement, JobTable.now());
        JobSlot slot = attempts.occupy(mine);
        transitions
                .change(queued, mine, Optional.empty(), conditions)
                .thenAcceptAsync(
                        reply -> {
                            if (!(reply instanceof Outcome.Done<CommitResult> done)) {
                                attempts.release(slot, reply instanceof Outcome.Unknown);
                                if (mine.spec().ranks() > 1) {
                                    // Allow another request for the same revision, because the conflict may have been
                                    // caused by a changed offer rather than a changed job.
                                    transitions.allow(queued);
                                }
                            } else if (attempts.slots().get(queued.id()) == slot) {
                                slot.begin(done.value().revision())
                                        .thenAcceptAsync(result -> ended(mine, result), thread);
                            }
                            if (JobTransitions.isAnswered(reply)) {
                                wake.run();
                            }
                        },
                        thread);
    }

    private void ended(Job job, AttemptResult result) {
        wake.run();
        if (result.cause() == AttemptResult.Cause.DECLINED && departure.stopMillis() == 0) {
            LOG.warn(
                    "group={} job={} is given back: {}",
                    group.name(),
                    job.id(),
                    result.status().why());
            declines.failed(progress.needs(job), result.status().why().replaceFirst("^declined by \\S+ ", ""));
        }
    }
}
