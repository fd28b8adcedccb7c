package org.consort.scheduler.node;

import static org.consort.scheduler.Job.State.QUEUED;
import static org.consort.scheduler.Job.State.RUNNING;

import java.time.Instant;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consort.DirectMessage;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.View;
import org.consort.database.CommitResult;
import org.consort.database.DatabaseError;
import org.consort.database.RowEvent;
import org.consort.database.Transaction;
import org.consort.database.WatchListener;
import org.consort.internal.Daemons;
import org.consort.scheduler.Job;
import org.consort.scheduler.JobOutput;
import org.consort.scheduler.node.OfferTable.Offer;
import org.consort.scheduler.node.OfferTable.Offers;
import org.consort.scheduler.node.OfferTable.Published;
import org.consort.scheduler.process.ProcessTree;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs jobs at this member. Whenever something has changed, it checks all jobs and requests the next transition of each that needs one: it takes
 * queued jobs while it has free slots, records the results of its own jobs, and handles jobs whose member has left. All members see the same jobs and
 * may request the same transition; the table carries it out once.
 *
 * <p>Everything runs on one dedicated thread. The fields are only a cache of the table: if they were lost, the next check would reach the same
 * decisions.
 */
final class JobRunner implements WatchListener, GroupListener, AutoCloseable {

    private static final Logger LOG = LoggerFactory.getLogger(JobRunner.class);
    private static final String UNPROTECTED = "runs no jobs here: the group's security level is 'none',"
            + " so any user of this machine could run commands on this node. Protect the group (docs/operations/security-levels.md),"
            + " or set 'unprotected = true' in the scheduler's configuration";

    /** Interval of the checks that repeat requests which were refused because the group was busy or blocked. */
    private static final long POLL_MILLIS = 1000;

    private static final long CLOSE_SECONDS = 5;

    private final JobSlot.Context context;
    private final Group group;
    private final JobTable table;
    private final ProcessTree tree;
    private final JobProgress progress;
    private final RemoteShellServer shell;
    private final UnprotectedWrites unprotected;
    private final ScheduledExecutorService thread;
    private final AtomicBoolean awake = new AtomicBoolean();
    /** Completes when no job runs here any more, or ever will. */
    private final CompletableFuture<Void> stopped = new CompletableFuture<>();

    private volatile Capacity capacity;

    private final JobBoard board = new JobBoard();
    private final Map<String, JobSlot> slots = new HashMap<>();

    /** Revisions of jobs for which a transition was requested. There is at most one request for each. */
    private final Set<Long> asked = new HashSet<>();

    private MemberId incarnation;
    private volatile boolean refused;

    /** The offer that is being written. */
    private Optional<Offer> offering = Optional.empty();

    JobRunner(JobSlot.Context context, Capacity capacity) {
        this.context = context;
        this.group = context.group();
        this.table = context.table();
        this.tree = context.tree();
        this.progress = new JobProgress(group, table);
        this.shell = new RemoteShellServer(tree, context.folder());
        this.unprotected = new UnprotectedWrites(table);
        this.capacity = capacity;
        this.incarnation = group.self();
        this.thread = new ScheduledThreadPoolExecutor(
                1,
                task -> Daemons.create(task, "consort-" + group.name() + "-scheduler"),
                new ThreadPoolExecutor.DiscardPolicy());
        var unused = thread.scheduleWithFixedDelay(this::wake, 0, POLL_MILLIS, TimeUnit.MILLISECONDS);
        stopBeforeLeaving();
    }

    /** Other members start this member's jobs again as soon as it has left. */
    private void stopBeforeLeaving() {
        Runnable stop = () -> thread.execute(() -> {
            killLocalJobs();
            stopped.complete(null);
        });
        try {
            var unused = stopped.thenRun(group.delayLeave(limit -> stop.run())::close);
        } catch (NotExecutedException isLeaving) {
            stop.run();
        }
    }

    /** Changes how many jobs run at once. Running jobs continue. */
    void resize(Capacity other) {
        capacity = other;
        wake();
    }

    @Override
    public void changed(long revision, List<RowEvent> events) {
        thread.execute(() -> {
            events.forEach(event -> onRowEvent(revision, event));
            wake();
        });
    }

    @Override
    public void compacted(long after, long to) {
        thread.execute(() -> {
            asked.clear();
            unprotected.compacted();
            board.replaceAll(table.known());
            wake();
        });
    }

    @Override
    public void onView(View view) {
        thread.execute(() -> {
            // A job that was refused may have waited for this view.
            board.in(QUEUED).forEach(queued -> asked.remove(queued.revision()));
            wake();
        });
    }

    @Override
    public void onState(Group.State state, String why) {
        wake();
    }

    @Override
    public void onStack(ProtocolStack stack, long epoch) {
        unprotected.observe(stack, group.self());
        wake();
    }

    /** Passes a request to the {@link RemoteShellServer}, if its sender may have commands run here. */
    void receive(DirectMessage request) {
        if (!group.isOperator(request.sender().name())) {
            request.reject("'" + request.sender().name() + "' is not in its security.operators");
        } else if (!capacity.unprotected() && group.stack().security().equals("none")) {
            request.reject("the group's security level is 'none'");
        } else {
            thread.execute(() -> shell.receive(request));
        }
    }

    /** Has all jobs checked soon. */
    void wake() {
        if (awake.compareAndSet(false, true)) {
            thread.execute(() -> {
                awake.set(false);
                try {
                    reconcile();
                } catch (NotExecutedException e) {
                    LOG.debug("group={} the database can't be read now; the next check tries again", group.name(), e);
                } catch (RuntimeException e) {
                    // The next check tries again. The jobs are safe in the table.
                    LOG.error("group={} the scheduler failed to process its jobs", group.name(), e);
                }
            });
        }
    }

    private void onRowEvent(long revision, RowEvent event) {
        String id = event.key().toString();
        Optional<VersionedJob> before = board.get(id);
        if (before.filter(known -> known.revision() >= revision).isPresent()) {
            return;
        }
        before.ifPresent(known -> asked.remove(known.revision()));
        Optional<VersionedJob> now = event.row().flatMap(JobTable::version);
        now.ifPresentOrElse(board::put, () -> board.remove(id));
    }

    private void reconcile() {
        boolean isIn =
                !stopped.isDone() && (group.state() == Group.State.ACTIVE || group.state() == Group.State.BLOCKED);
        if (!group.self().equals(incarnation) || !isIn && !(slots.isEmpty() && shell.isIdle())) {
            killLocalJobs();
        }
        if (isIn) {
            ProtocolStack stack = group.stack();
            unprotected.observe(stack, group.self());
            refuseIfUnprotected(stack);
            View view = group.view();
            slots.entrySet().removeIf(taken -> isOver(taken.getKey(), taken.getValue()));
            shell.retain(board, incarnation);
            if (!capacity.unprotected()) {
                // This comes first, since only one transition is requested for each revision of a job.
                board.all().stream().filter(unprotected::includes).forEach(job -> endUnlessRunning(job, view));
            }
            board.in(RUNNING).forEach(running -> follow(running, view));
            view.member(incarnation.name()).ifPresent(self -> startJobs(self, view));
            forgetOldest();
        }
    }

    /** The group continues without this member and may run its jobs elsewhere, so all their processes here must end. */
    private void killLocalJobs() {
        if (!slots.isEmpty()) {
            LOG.warn(
                    "group={} this node is no longer in the group; stopping its jobs: {}",
                    group.name(),
                    slots.keySet());
        }
        tree.kill();
        slots.values().forEach(JobSlot::cancel);
        slots.clear();
        shell.clear();
        incarnation = group.self();
    }

    /** Whether a slot is free again: the result of its job is in the table, or the job is no longer this member's. */
    private boolean isOver(String id, JobSlot slot) {
        boolean isOpen = board.get(id)
                .map(VersionedJob::job)
                .filter(job ->
                        job.state() == QUEUED && !slot.isRecordedIn(job) || job.state() == RUNNING && isOurs(job))
                .isPresent();
        if (!isOpen) {
            slot.cancel();
        }
        return !isOpen;
    }

    private boolean isOurs(Job job) {
        return job.attempt().filter(last -> last.member().equals(incarnation)).isPresent();
    }

    private void follow(VersionedJob running, View view) {
        Job job = running.job();
        JobSlot slot = slots.get(job.id());
        if (isOurs(job) && slot != null) {
            if (JobLifecycle.isCancelled(job)) {
                slot.cancel();
            }
            Job.Attempt attempt = job.attempt().orElseThrow();
            attempt.slots().keySet().stream()
                    .filter(member -> JobLifecycle.hasLeft(member, attempt.token() - table.tokenBase(), view))
                    .forEach(member -> slot.interrupt("member " + member.name() + " left the group"));
            if (slot.result().isPresent()) {
                record(running, slot.result());
            }
        } else if (isOurs(job)) {
            // A job of this member without a slot was started by an earlier scheduler, which was stopped.
            change(running, JobLifecycle.stopped(job, JobTable.now()), Optional.empty());
        } else if (JobLifecycle.isOrphaned(job, view, table.tokenBase())) {
            change(running, JobLifecycle.orphaned(job, JobTable.now()), Optional.empty());
        }
    }

    /** Everybody who can join the group can have commands run by its members. At the level {@code none}, that is each user of this machine. */
    private void refuseIfUnprotected(ProtocolStack stack) {
        boolean isOpen = capacity.slots() > 0
                && !capacity.unprotected()
                && stack.security().equals("none");
        if (isOpen && !refused) {
            LOG.error("scheduler={} {}", group.name(), UNPROTECTED);
        }
        refused = isOpen;
    }

    /** Why this node runs no jobs although it has slots. Any thread. */
    Optional<String> refusal() {
        return refused ? Optional.of(UNPROTECTED) : Optional.empty();
    }

    /** Ends a job that anybody may have written. If it only claims to be running, it would be queued again. */
    private void endUnlessRunning(VersionedJob untrusted, View view) {
        Job job = untrusted.job();
        boolean runs = job.state() == RUNNING
                && (isOurs(job)
                        ? slots.containsKey(job.id())
                        : job.attempt()
                                .filter(last -> view.contains(last.member()))
                                .isPresent());
        if (!runs && !job.state().isFinal()) {
            String why =
                    "anyone could have written this job while the group's security level was 'none': if it is yours, submit it with a new id";
            Job end = job.state() == QUEUED
                    ? JobLifecycle.skipped(job, why, JobTable.now())
                    : JobLifecycle.lost(job, why, JobTable.now());
            change(untrusted, end, Optional.empty());
        }
    }

    /**
     * Gives the free slots to the oldest jobs that may run here. A job with several ranks reserves them as they become free, so that later jobs can't
     * starve it. All members prefer the same job, so reservations can't deadlock.
     */
    private void startJobs(Member self, View view) {
        int total = refused ? 0 : capacity.slots();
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
            if (ranks == 1 && free > promised && mayAsk(queued) && mayRun(queued, self, view)) {
                take(queued, Map.of(incarnation, 1), Transaction.builder());
                free--;
            } else if (ranks > 1
                    && free > 0
                    && (slots.containsKey(queued.id()) || mayAsk(queued) && mayRun(queued, self, view))) {
                offer = new Offer(total, Math.min(free, ranks), queued.id(), queued.revision());
                reserve(queued, view);
            }
        }
        if (offering.isEmpty() && !published.equals(Optional.of(offer)) && table.tablesExist()) {
            publish(self, offer, published.filter(old -> reserved(old) > 0));
        }
    }

    /** A job with several ranks counts once the table shows it as running. Until then, its slots are only reserved. */
    private int usedSlots() {
        long single = slots.values().stream()
                .filter(slot -> slot.job().spec().ranks() == 1)
                .count();
        return (int) single
                + board.in(RUNNING).stream()
                        .map(VersionedJob::job)
                        .filter(job -> job.spec().ranks() > 1)
                        .mapToInt(job -> JobLifecycle.slotsAt(job, incarnation))
                        .sum();
    }

    private int reserved(Offer offer) {
        return board.get(offer.job()).map(offer::reservedFor).orElse(0);
    }

    /** Takes the job once it has enough slots. Only an operator can, because the others have to run its commands. */
    private void reserve(VersionedJob queued, View view) {
        shell.expect(queued);
        Offers offers = table.offers().in(view);
        Map<MemberId, Integer> placement = offers.place(queued, incarnation);
        if (!placement.isEmpty() && mayAsk(queued) && group.isOperator(incarnation.name())) {
            take(queued, placement, offers.ifUnchanged(placement.keySet()));
        }
    }

    private void publish(Member self, Offer offer, Optional<Offer> replaced) {
        CompletableFuture<Outcome<CommitResult>> written = table.offers().publish(self, offer, replaced);
        offering = Optional.of(offer);
        var unused = written.thenAcceptAsync(
                reply -> {
                    offering = Optional.empty();
                    if (isAnswered(reply)) {
                        wake();
                    }
                },
                thread);
    }

    /** Whether all jobs that this one depends on have succeeded. Skips it if one never will. */
    private boolean checkDependencies(VersionedJob queued) {
        Job job = queued.job();
        for (String id : job.spec().after()) {
            Optional<Job.State> before = board.get(id).map(known -> known.job().state());
            if (before.isEmpty() || before.get().isFinal() && before.get() != Job.State.SUCCEEDED) {
                String why = "job '" + id + "', which it depends on, is "
                        + before.map(Job.State::toString).orElse("forgotten");
                change(queued, JobLifecycle.skipped(job, why, JobTable.now()), Optional.empty());
                return false;
            } else if (before.get() != Job.State.SUCCEEDED) {
                return false;
            }
        }
        return true;
    }

    private boolean mayAsk(VersionedJob queued) {
        return !slots.containsKey(queued.id()) && !asked.contains(queued.revision());
    }

    private boolean mayRun(VersionedJob queued, Member self, View view) {
        return queued.job().spec().target().allows(self)
                && progress.obstacle(queued.job()).isEmpty()
                && isAuthorized(queued, view);
    }

    /** A job that this member refuses stays queued, since the setting is local. */
    private boolean isAuthorized(VersionedJob queued, View view) {
        Optional<String> refusal = refusal(queued.job(), view);
        if (refusal.isPresent() && table.isLatest(queued)) {
            asked.add(queued.revision());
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
        } else if (!group.isOperator(submitter.get())) {
            return Optional.of("its submitter '" + submitter.get() + "' is not in security.operators");
        }
        return table.attempts().allowStart(job, view)
                ? Optional.empty()
                : Optional.of("it was queued again, but the log does not show that its earlier attempts were lost");
    }

    /**
     * Requests the job, and starts it when it is assigned to this member. The first member to request it gets it. The
     * new revision of the job is the fencing token of the attempt.
     */
    private void take(VersionedJob queued, Map<MemberId, Integer> placement, Transaction.Builder conditions) {
        Job mine = JobLifecycle.begun(queued.job(), incarnation, placement, JobTable.now());
        JobSlot slot = new JobSlot(mine, context, thread);
        slots.put(queued.id(), slot);
        var unused = change(queued, mine, Optional.empty(), conditions)
                .thenAcceptAsync(
                        reply -> {
                            if (!(reply instanceof Outcome.Done<CommitResult> done)) {
                                slots.remove(queued.id(), slot);
                                if (mine.spec().ranks() > 1) {
                                    // An offer may have changed, rather than the job.
                                    asked.remove(queued.revision());
                                }
                            } else if (slots.get(queued.id()) == slot) {
                                var unusedToo =
                                        slot.begin(done.value().revision()).thenRun(this::wake);
                            }
                            if (isAnswered(reply)) {
                                wake();
                            }
                        },
                        thread);
    }

    /** The state of a job after its attempt at this member. Without a result, the scheduler has stopped it. */
    private Job after(VersionedJob running, Optional<JobSlot.Result> result) {
        Job job = running.job();
        Instant now = JobTable.now();
        Job next = result.map(how -> how.interruption()
                        .map(why -> JobLifecycle.interrupted(job, why, now))
                        .orElseGet(() -> JobLifecycle.ended(job, how.status(), now)))
                .orElseGet(() -> JobLifecycle.stopped(job, now));
        return next.state() == QUEUED && !capacity.unprotected() && unprotected.includes(running)
                ? JobLifecycle.lost(job, next.detail(), now)
                : next;
    }

    private static Optional<JobOutput> finalOutput(Job next, Optional<JobSlot.Result> result) {
        return next.state().isFinal() ? result.map(how -> how.status().output()) : Optional.empty();
    }

    private void record(VersionedJob running, Optional<JobSlot.Result> result) {
        Job end = after(running, result);
        var unused = change(running, end, finalOutput(end, result))
                .thenAcceptAsync(
                        reply -> {
                            if (reply.isRejected(DatabaseError.QUOTA)) {
                                // The result is more important than the output, so it is written without.
                                LOG.warn(
                                        "group={} job={} its output is not kept: {}",
                                        group.name(),
                                        running.id(),
                                        reply);
                                change(running, end, Optional.empty());
                            }
                        },
                        thread);
    }

    private void forgetOldest() {
        List<VersionedJob> old = board.excessHistory(capacity.history());
        List<Long> revisions = old.stream().map(VersionedJob::revision).toList();
        if (asked.addAll(revisions)) {
            var unused = table.forget(old).thenRunAsync(() -> revisions.forEach(asked::remove), thread);
        }
    }

    /** Requests a transition of a job, once for each of its revisions. A request that was refused for lack of space or members is repeated. */
    private CompletableFuture<Outcome<CommitResult>> change(VersionedJob was, Job next, Optional<JobOutput> output) {
        return change(was, next, output, Transaction.builder());
    }

    private CompletableFuture<Outcome<CommitResult>> change(
            VersionedJob was, Job next, Optional<JobOutput> output, Transaction.Builder conditions) {
        if (!asked.add(was.revision())) {
            return new CompletableFuture<>();
        }
        return table.replace(was, next, output, conditions)
                .thenApplyAsync(
                        reply -> {
                            LOG.debug("job={} {} → {}: {}", was.id(), was.job().state(), next.state(), reply);
                            if (!isAnswered(reply)) {
                                asked.remove(was.revision());
                            }
                            return reply;
                        },
                        thread);
    }

    /** Whether the job has a new revision now, written by this member or by another that was faster. */
    private static boolean isAnswered(Outcome<CommitResult> reply) {
        return reply.isDone() || reply.isRejected(DatabaseError.CONFLICT);
    }

    /** Returns the output so far of a job that runs at this member. */
    CompletableFuture<Optional<JobOutput>> output(String id) {
        CompletableFuture<Optional<JobOutput>> output = CompletableFuture.supplyAsync(
                () -> Optional.ofNullable(slots.get(id)).flatMap(JobSlot::output), thread);
        // A closed thread drops its tasks.
        return CompletableFuture.anyOf(output, stopped).thenApply(first -> output.getNow(Optional.empty()));
    }

    /** Ends all jobs of this member, and reports that. If the group refuses the report, the next scheduler at this node makes it. */
    @Override
    public void close() {
        shutDown(thread);
        tree.kill();
        // If this fails because the member has left, its offer no longer counts anyway.
        var unused = table.offers().withdraw(group.self());
        shutDown(context.workers());
        if (thread.isTerminated()) {
            reportStopped();
        }
        stopped.complete(null);
    }

    private void shutDown(ExecutorService threads) {
        threads.shutdownNow();
        try {
            if (!threads.awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS)) {
                LOG.warn("group={} a thread of the scheduler did not stop", group.name());
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    /** Reads the table, because the board may lack the last jobs that this member has taken. */
    private void reportStopped() {
        try {
            slots.forEach((id, slot) -> table.known(id)
                    .filter(known -> known.job().state() == RUNNING && isOurs(known.job()))
                    .ifPresent(running -> reportStopped(running, slot.result())));
        } catch (NotExecutedException e) {
            LOG.warn(
                    "group={} the scheduler can't report that it has ended its jobs {}: start it again",
                    group.name(),
                    slots.keySet(),
                    e);
        }
    }

    private void reportStopped(VersionedJob running, Optional<JobSlot.Result> result) {
        Job job = running.job();
        Job next = after(running, result);
        var unused = table.replace(running, next, finalOutput(next, result)).thenAccept(reply -> {
            if (!isAnswered(reply)) {
                LOG.warn(
                        "group={} job={} was ended, but is listed as running until this node leaves or starts its scheduler again: {}",
                        group.name(),
                        job.id(),
                        reply);
            }
        });
    }
}
