package org.consort.scheduler.node;

import static org.consort.scheduler.Job.State.QUEUED;
import static org.consort.scheduler.Job.State.RUNNING;

import java.io.IOException;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.consort.DirectMessage;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.View;
import org.consort.database.CommitResult;
import org.consort.database.RowEvent;
import org.consort.database.Transaction;
import org.consort.database.WatchListener;
import org.consort.internal.FullHeap;
import org.consort.internal.HeapSensor;
import org.consort.internal.PlainTextLogger;
import org.consort.internal.Timers;
import org.consort.scheduler.Job;
import org.consort.scheduler.JobOutput;
import org.consort.scheduler.JobSpec;
import org.consort.scheduler.node.OfferTable.Offer;
import org.consort.scheduler.node.OfferTable.Offers;
import org.consort.scheduler.node.OfferTable.Published;
import org.consort.spi.Blocking;
import org.slf4j.Logger;

/**
 * Runs jobs at this member. Whenever something has changed, it checks all jobs and requests the next state transition
 * of each job that needs one. It takes queued jobs while it has free slots, records the results of its own jobs, and
 * handles jobs whose member has left. All members see the same jobs and may request the same transition, but the table
 * executes each transition only once.
 *
 * <p>All decisions are made on one dedicated thread. Apart from the attempts that run at this member, the fields are
 * only a cache of the table.
 */
final class JobRunner implements WatchListener, GroupListener, AutoCloseable {

    private static final Logger LOG = PlainTextLogger.of(JobRunner.class);
    private static final String UNPROTECTED = "runs no jobs here: the group accepts security level 'none',"
            + " so any user of this machine could run commands on this node. Protect the group (docs/operations/security-levels.md),"
            + " or set 'unprotected = true' in the scheduler's configuration";

    /**
     * The interval of the periodic checks, which retry the requests that were refused because the group was busy or
     * blocked.
     */
    private static final long POLL_MILLIS = 1000;

    private static final long CLOSE_SECONDS = 5;

    private final JobSlot.Context context;
    private final Group group;
    private final JobTable table;
    private final String name;
    private final Declines declines;
    private final Absences absences;
    private final JobProgress progress;
    private final JobTransitions transitions;
    private final JobTrust trust;
    private final RemoteShellServer shell;
    private final Timers timers;
    private final Duties duties;
    private final HeapSensor heap = new HeapSensor();

    /** Runs tasks on the thread of the timers. A task that runs out of memory is repeated before the next one. */
    private final Executor thread;

    private final AtomicBoolean awake = new AtomicBoolean();
    private final Departure departure;
    private final StopCheck stopCheck = new StopCheck();

    private volatile Capacity capacity;

    private final JobBoard board = new JobBoard(this::hasFiles);
    private final Map<String, JobSlot> slots = new ConcurrentHashMap<>();

    /**
     * The attempts that this member has requested with an unknown outcome, so that the group may have assigned them to
     * this member. Their commands have not run.
     */
    private final Map<String, Job.Attempt> unanswered = new HashMap<>();

    /** The ids of the jobs whose folder may contain an attempt's result that the group has not recorded yet. */
    private final Set<String> unreported;

    private long activeNanos = System.nanoTime();
    private long inViewNanos = System.nanoTime();
    private volatile boolean refused;
    private boolean mayHaveLostReplies;

    /** This member's offer that is currently being written to the table, if any. */
    private Optional<Offer> offering = Optional.empty();

    JobRunner(JobSlot.Context context, Capacity capacity, Duties duties) throws IOException {
        this.duties = duties;
        this.unreported = new HashSet<>(context.folders().jobs());
        this.context = context;
        this.group = context.group();
        this.table = context.table();
        table.parsedIn(board);
        this.name = group.self().name();
        this.departure = new Departure(group, table);
        this.declines = new Declines(context);
        this.absences = new Absences(group, table);
        this.progress = new JobProgress(group, table);
        this.shell = new RemoteShellServer(context);
        table.signatures().allowUnsigned(capacity.unprotected());
        this.capacity = capacity;
        this.timers = new Timers("consort-" + group.name() + "-scheduler");
        this.thread = task -> timers.after(0, FullHeap.retrying(task));
        this.transitions = new JobTransitions(context, thread);
        this.trust = new JobTrust(context, progress, transitions);
        timers.every(TimeUnit.MILLISECONDS.toNanos(POLL_MILLIS), this::poll);
        wake();
        stopBeforeLeaving();
    }

    /**
     * Delays leaving the group until this member's jobs are handed over, because other members restart those jobs as
     * soon as this member has left.
     */
    private void stopBeforeLeaving() {
        try {
            departure.done().thenRun(group.delayLeave(this::handOver)::close);
        } catch (NotExecutedException isLeaving) {
            handOver(Duration.ZERO);
        }
    }

    /**
     * Stops taking jobs, and moves the jobs that use this member to other members. The jobs get half of the time limit
     * to exit, and the rest is for saving their last checkpoints. Returns a description of what is still to be done, or
     * empty when the hand-over is complete. May be called repeatedly, from any thread.
     */
    Optional<String> handOver(Duration limit) {
        if (departure.begin(limit)) {
            wake();
            timers.after(Departure.TOGETHER_NANOS, this::wake);
        }
        return departure.progress();
    }

    /**
     * Returns true if the job has archives. Also returns true if the table cannot be read, so that the job is not
     * removed from the history.
     */
    private boolean hasFiles(String id) {
        try {
            return table.checkpoints().has(id);
        } catch (NotExecutedException e) {
            return true;
        }
    }

    /**
     * Returns, for each job with a checkpoint policy that runs at this member, the seconds since its last checkpoint,
     * or since its start if that is later. May be called from any thread.
     */
    Map<String, Double> checkpointAges() {
        return slots.values().stream()
                .map(JobSlot::job)
                .filter(job -> job.spec().checkpoint().isPresent())
                .collect(Collectors.toMap(Job::id, progress::checkpointAgeSeconds, (one, other) -> one));
    }

    /** Returns the ids of the jobs that a stop would lose; see {@link StopCheck}. May be called from any thread. */
    CompletableFuture<List<String>> checkStop() {
        CompletableFuture<List<String>> losses = new CompletableFuture<>();
        thread.execute(() -> {
            stopCheck.begin(losses);
            wake();
        });
        // After the hand-over, nothing is left to lose, and the thread may have ended.
        return losses.applyToEither(departure.done().thenApply(over -> List.of()), same -> same);
    }

    private void answerStopCheck() {
        // A job can start in reserved slots until the offer that withdraws them is written.
        boolean mayStart = offering.isPresent() && !shell.jobs().isEmpty() && group.state() == Group.State.ACTIVE;
        if (!stopCheck.isAsked() || mayStart) {
            return;
        }
        Stream<Job> own =
                slots.values().stream().filter(slot -> slot.result().isEmpty()).map(JobSlot::job);
        Stream<Job> hosted = shell.jobs().stream()
                .flatMap(id -> table.known(id).stream())
                .map(VersionedJob::job)
                .filter(job -> !isOurs(job) && JobLifecycle.slotsAt(job, name) > 0);
        stopCheck.answer(Stream.concat(own, hosted));
    }

    /** Applies new settings, such as how many jobs may run at the same time. Running jobs continue. */
    void resize(Capacity other) {
        table.signatures().allowUnsigned(other.unprotected());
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
            transitions.allowAll();
            board.replaceAll(table.known());
            wake();
        });
    }

    @Override
    public void onView(View view) {
        thread.execute(() -> {
            // Reconsider the queued jobs, because a job that was refused earlier may be allowed to start in the new
            // view.
            board.in(QUEUED).forEach(transitions::allow);
            wake();
        });
    }

    @Override
    public void onState(Group.State state, String why) {
        if (state != Group.State.ACTIVE) {
            thread.execute(absences::interrupt);
        }
        wake();
    }

    /**
     * Passes a request to the {@link RemoteShellServer} if its sender is allowed to run commands at this member, and
     * rejects it otherwise.
     */
    void receive(DirectMessage request) {
        if (!group.spi().isOperator(request.sender().name())) {
            request.reject("'" + request.sender().name() + "' is not in its security.operators");
        } else if (!capacity.unprotected() && !group.admin().security().isProtected()) {
            request.reject("the group accepts security level 'none'");
        } else {
            thread.execute(() -> {
                shell.receive(request);
                shell.handOver(departure.stopMillis());
            });
        }
    }

    /** Schedules a check of all jobs, unless one is already scheduled. */
    void wake() {
        if (awake.compareAndSet(false, true)) {
            thread.execute(this::poll);
        }
    }

    private void poll() {
        awake.set(false);
        try {
            try {
                reconcile();
            } finally {
                answerStopCheck();
            }
        } catch (NotExecutedException e) {
            LOG.debug("group={} the database can't be read now; the next check tries again", group.name(), e);
        } catch (RuntimeException e) {
            // It is safe to log and continue: the next check tries again, and the jobs are stored in the table.
            LOG.error("group={} the scheduler failed to process its jobs", group.name(), e);
        } catch (LinkageError e) {
            duties.failed("the check of the jobs", e);
        }
    }

    /**
     * Reads the table again after a full heap, which may have swallowed any event or reply. A job that this member has
     * asked for, but not begun, is treated as one whose request had an unknown outcome.
     */
    private void recoverFromFullHeap() {
        mayHaveLostReplies |= heap.hasFilledAgain();
        if (mayHaveLostReplies) {
            board.replaceAll(table.known());
            transitions.allowAll();
            offering = Optional.empty();
            declines.forgetChecks();
            for (JobSlot slot : slots.values()) {
                if (!slot.hasBegun()) {
                    unanswered.put(slot.job().id(), slot.job().attempt().orElseThrow());
                    slots.remove(slot.job().id());
                }
            }
            mayHaveLostReplies = false;
        }
    }

    private void onRowEvent(long revision, RowEvent event) {
        String id = event.key().toString();
        Optional<VersionedJob> before = board.get(id);
        if (before.filter(known -> known.revision() >= revision).isPresent()) {
            return;
        }
        before.ifPresent(transitions::allow);
        Optional<VersionedJob> now = event.row().flatMap(JobTable::version);
        now.ifPresentOrElse(board::put, () -> board.remove(id));
    }

    private void reconcile() {
        Group.State state = group.state();
        long nowNanos = System.nanoTime();
        boolean isIn = state == Group.State.ACTIVE || state == Group.State.BLOCKED;
        activeNanos = state == Group.State.ACTIVE ? nowNanos : activeNanos;
        inViewNanos = isIn ? nowNanos : inViewNanos;
        absences.beginRound(capacity.absence());
        if (state == Group.State.LEFT
                || nowNanos - inViewNanos > capacity.absence().toNanos()) {
            // Kill the local jobs, because the group continues without this member and may run those jobs elsewhere.
            slots.values().forEach(slot -> slot.kill("member " + name + " left the group"));
            shell.clear();
        }
        if (departure.stopMillis() > 0) {
            slots.values().forEach(slot -> slot.handOver(name, Duration.ofMillis(departure.stopMillis())));
            shell.handOver(departure.stopMillis());
            departure.check(
                    new Departure.Work(slots, shell.jobs(), shell.busyJobs(), board.in(RUNNING), offering.isPresent()),
                    nowNanos - activeNanos);
        }
        if (isIn) {
            recoverFromFullHeap();
            refuseIfUnprotected(group.admin().security().isProtected());
            View view = group.view();
            slots.entrySet().removeIf(taken -> isOver(taken.getKey(), taken.getValue()));
            shell.retain(board, name);
            unanswered
                    .keySet()
                    .removeIf(id -> board.get(id)
                            .filter(known -> !known.job().state().isFinal())
                            .isEmpty());
            trust.retain(board);
            board.in(RUNNING).forEach(running -> follow(running, view));
            unreported.removeIf(this::reportLate);
            view.member(name).filter(self -> self.id().equals(group.self())).ifPresent(self -> startJobs(self));
            transitions.forget(board.excessHistory(capacity.history()));
            if (table.tablesExist()) {
                table.signatures().renewIfDue();
            }
        }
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
    private boolean isOurs(Job job) {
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
     * Refuses to run jobs in an unprotected group, unless the settings allow it. Anyone who can join the group can run
     * commands on its members, and at security level {@code none}, every user of this machine can join.
     */
    private void refuseIfUnprotected(boolean isProtected) {
        boolean isOpen = capacity.slots() > 0 && !capacity.unprotected() && !isProtected;
        if (isOpen && !refused) {
            LOG.error("scheduler={} {}", group.name(), UNPROTECTED);
        }
        refused = isOpen;
    }

    /** Returns the reason why this node runs no jobs although it has slots, if any. May be called from any thread. */
    Optional<String> refusal() {
        return refused ? Optional.of(UNPROTECTED) : Optional.empty();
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
     */
    private void startJobs(Member self) {
        declines.beginRound();
        Offers offers = progress.offers();
        int total = refused || departure.stopMillis() > 0 ? 0 : capacity.slots();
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
                    && (slots.containsKey(queued.id()) || mayAsk(queued) && mayRun(queued, self, offers))) {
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
        long single = slots.values().stream()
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
                        wake();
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
        return !slots.containsKey(queued.id()) && !transitions.isAsked(queued);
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
        JobSlot slot = new JobSlot(mine, context);
        slots.put(queued.id(), slot);
        transitions
                .change(queued, mine, Optional.empty(), conditions)
                .thenAcceptAsync(
                        reply -> {
                            if (!(reply instanceof Outcome.Done<CommitResult> done)) {
                                slots.remove(queued.id(), slot);
                                if (reply instanceof Outcome.Unknown) {
                                    unanswered.put(queued.id(), mine.attempt().orElseThrow());
                                }
                                if (mine.spec().ranks() > 1) {
                                    // Allow another request for the same revision, because the conflict may have been
                                    // caused by a changed offer rather than a changed job.
                                    transitions.allow(queued);
                                }
                            } else if (slots.get(queued.id()) == slot) {
                                slot.begin(done.value().revision())
                                        .thenAcceptAsync(result -> ended(mine, result), thread);
                            }
                            if (JobTransitions.isAnswered(reply)) {
                                wake();
                            }
                        },
                        thread);
    }

    private void ended(Job job, AttemptResult result) {
        wake();
        if (result.cause() == AttemptResult.Cause.DECLINED && departure.stopMillis() == 0) {
            LOG.warn(
                    "group={} job={} is given back: {}",
                    group.name(),
                    job.id(),
                    result.status().why());
            declines.failed(progress.needs(job), result.status().why().replaceFirst("^declined by \\S+ ", ""));
        }
    }

    /** Returns the output so far of a job that runs at this member. May be called from any thread. */
    Optional<JobOutput> output(String id) {
        return Optional.ofNullable(slots.get(id)).flatMap(JobSlot::output);
    }

    /**
     * Hands the jobs over, but waits only a few seconds. If the group does not accept their results, the next scheduler
     * on this node reports them.
     */
    void handOverQuickly() {
        handOver(Duration.ofSeconds(CLOSE_SECONDS));
        Blocking.awaitUninterruptibly(departure.done(), TimeUnit.SECONDS.toNanos(CLOSE_SECONDS));
    }

    /** Kills the remaining jobs, and records in the table that they were stopped. */
    @Override
    public void close() {
        timers.closeNow();
        boolean hasStopped = awaitStop(() -> timers.awaitEnd(TimeUnit.SECONDS.toNanos(CLOSE_SECONDS)));
        slots.values().forEach(slot -> slot.handOver(name, Duration.ZERO));
        Blocking.awaitUninterruptibly(shell.clear(), TimeUnit.SECONDS.toNanos(CLOSE_SECONDS));
        // If this fails because the member has left, its offer no longer counts anyway.
        table.offers().withdraw(group.self());
        context.workers().shutdownNow();
        awaitStop(() -> context.workers().awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS));
        if (hasStopped) {
            reportStopped();
        }
        departure.done().complete(null);
    }

    private interface Stop {
        boolean await() throws InterruptedException;
    }

    private boolean awaitStop(Stop stop) {
        try {
            if (stop.await()) {
                return true;
            }
            LOG.warn("group={} a thread of the scheduler did not stop", group.name());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
        return false;
    }

    /**
     * Records that the jobs of this member were stopped. It reads the table instead of the board, because the board may
     * lack the jobs that this member has taken most recently.
     */
    private void reportStopped() {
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
