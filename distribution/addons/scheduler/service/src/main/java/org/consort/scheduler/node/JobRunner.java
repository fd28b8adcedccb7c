package org.consort.scheduler.node;

import static org.consort.scheduler.Job.State.QUEUED;
import static org.consort.scheduler.Job.State.RUNNING;

import java.io.IOException;
import java.time.Duration;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.Collectors;
import org.consort.DirectMessage;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.NotExecutedException;
import org.consort.View;
import org.consort.database.RowEvent;
import org.consort.database.WatchListener;
import org.consort.internal.FullHeap;
import org.consort.internal.HeapSensor;
import org.consort.internal.PlainTextLogger;
import org.consort.internal.Timers;
import org.consort.scheduler.Job;
import org.consort.scheduler.JobOutput;
import org.consort.spi.Blocking;
import org.slf4j.Logger;

/**
 * Runs jobs at this member. Whenever something has changed, it checks all jobs: {@link RunningAttempts} follows those
 * that run, and {@link JobDispatcher} takes those that are queued. All members see the same jobs and may request the
 * same state transition, but the table executes each transition only once.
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
    private final Absences absences;
    private final JobProgress progress;
    private final JobTransitions transitions;
    private final RunningAttempts attempts;
    private final JobDispatcher dispatcher;
    private final RemoteShellServer shell;
    private final Timers timers;
    private final Duties duties;
    private final HeapSensor heap = new HeapSensor();

    /** Runs tasks on the thread of the timers. A task that runs out of memory is repeated before the next one. */
    private final Executor thread;

    private final AtomicBoolean awake = new AtomicBoolean();
    private final Departure departure;

    private volatile Capacity capacity;

    private final JobBoard board = new JobBoard(this::hasFiles);

    private long activeNanos = System.nanoTime();
    private long inViewNanos = System.nanoTime();
    private volatile boolean refused;
    private boolean mayHaveLostReplies;

    JobRunner(JobSlot.Context context, Capacity capacity, Duties duties) throws IOException {
        Set<String> leftOver = new HashSet<>(context.folders().jobs());
        this.duties = duties;
        this.context = context;
        this.group = context.group();
        this.table = context.table();
        table.parsedIn(board);
        this.name = group.self().name();
        this.departure = new Departure(group, table);
        this.absences = new Absences(group, table);
        this.progress = new JobProgress(group, table);
        this.shell = new RemoteShellServer(context);
        table.signatures().allowUnsigned(capacity.unprotected());
        this.capacity = capacity;
        this.timers = new Timers("consort-" + group.name() + "-scheduler");
        this.thread = task -> timers.after(0, FullHeap.retrying(task));
        this.transitions = new JobTransitions(context, thread);
        this.attempts = new RunningAttempts(context, board, transitions, absences, leftOver);
        this.dispatcher = new JobDispatcher(
                context, board, attempts, transitions, progress, shell, departure, thread, this::wake);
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
        return attempts.slots().values().stream()
                .map(JobSlot::job)
                .filter(job -> job.spec().checkpoint().isPresent())
                .collect(Collectors.toMap(Job::id, progress::checkpointAgeSeconds, (one, other) -> one));
    }

    /** Returns the ids of the jobs that a stop would lose; see {@link StopCheck}. May be called from any thread. */
    CompletableFuture<List<String>> checkStop() {
        CompletableFuture<List<String>> losses = new CompletableFuture<>();
        thread.execute(() -> {
            dispatcher.beginStopCheck(losses);
            wake();
        });
        // After the hand-over, nothing is left to lose, and the thread may have ended.
        return losses.applyToEither(departure.done().thenApply(over -> List.of()), same -> same);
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
                dispatcher.answerStopCheck();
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

    /** Reads the table again after a full heap, which may have swallowed any event or reply. */
    private void recoverFromFullHeap() {
        mayHaveLostReplies |= heap.hasFilledAgain();
        if (mayHaveLostReplies) {
            board.replaceAll(table.known());
            transitions.allowAll();
            dispatcher.forgetRequests();
            attempts.forgetRequests();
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
            attempts.slots().values().forEach(slot -> slot.kill("member " + name + " left the group"));
            shell.clear();
        }
        if (departure.stopMillis() > 0) {
            attempts.slots().values().forEach(slot -> slot.handOver(name, Duration.ofMillis(departure.stopMillis())));
            shell.handOver(departure.stopMillis());
            departure.check(
                    new Departure.Work(
                            attempts.slots(),
                            shell.jobs(),
                            shell.busyJobs(),
                            board.in(RUNNING),
                            dispatcher.isOffering()),
                    nowNanos - activeNanos);
        }
        if (isIn) {
            recoverFromFullHeap();
            refuseIfUnprotected(group.admin().security().isProtected());
            View view = group.view();
            attempts.removeEnded();
            shell.retain(board, name);
            attempts.followAll(view);
            dispatcher.dispatch(view, refused ? 0 : capacity.slots());
            transitions.forget(board.excessHistory(capacity.history()));
            if (table.tablesExist()) {
                table.signatures().renewIfDue();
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

    /** See {@link JobDispatcher#heldJobs}. */
    Optional<String> heldJobs() {
        return dispatcher.heldJobs();
    }

    /** Returns the output so far of a job that runs at this member. May be called from any thread. */
    Optional<JobOutput> output(String id) {
        return Optional.ofNullable(attempts.slots().get(id)).flatMap(JobSlot::output);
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
        attempts.slots().values().forEach(slot -> slot.handOver(name, Duration.ZERO));
        Blocking.awaitUninterruptibly(shell.clear(), TimeUnit.SECONDS.toNanos(CLOSE_SECONDS));
        // If this fails because the member has left, its offer no longer counts anyway.
        table.offers().withdraw(group.self());
        context.workers().shutdownNow();
        awaitStop(() -> context.workers().awaitTermination(CLOSE_SECONDS, TimeUnit.SECONDS));
        if (hasStopped) {
            attempts.reportStopped();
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
}
