package org.consort.objects;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.consort.Group;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.Provisional;
import org.consort.Registration;
import org.consort.database.CommitResult;
import org.consort.database.Database;
import org.consort.database.DatabaseError;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.LockHandle;
import org.consort.database.LockRequest;
import org.consort.database.Row;
import org.consort.database.Transaction;
import org.consort.internal.ClientScope;
import org.consort.internal.FullHeap;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.Blocking;
import org.consort.spi.ThreadRole;
import org.slf4j.Logger;

/**
 * Elects one leader among the candidates in a group, and runs its task.
 *
 * <pre>{@code
 * LeaderElection.of(group, "scheduler").run(grant -> {
 *     while (true) {
 *         scheduleJobs();
 *         Thread.sleep(1000);
 *     }
 * });
 * }</pre>
 *
 * <p>Candidates queue for a {@link DistributedLock fair lock}. When a node leaves the group, its candidates withdraw
 * first, and their tasks have {@code leave.grace.ms} to end. Leadership is a {@link Grant}, so a leader that was paused
 * may still run for a moment after its successor has started. The task's writes to the group's objects are then
 * refused. This election has nothing to do with the leader of the group's protocol.
 */
public final class LeaderElection {

    private static final Logger LOG = PlainTextLogger.of(LeaderElection.class);
    private static final Codec<Long> TOKEN = Codec.of(Long.class);
    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final long REPORT_NANOS = TimeUnit.SECONDS.toNanos(10);

    private final Table table;
    private final Key key;

    /** The work that the leader runs. */
    @FunctionalInterface
    public interface Task {

        /**
         * Runs when the candidate becomes leader, on the candidate's own daemon thread. The thread is interrupted when
         * leadership is lost or the candidate withdraws; the task must then end. If the task returns earlier, the
         * candidate remains leader.
         *
         * @throws Exception to step down. The exception is logged, and the candidate enters the election again after a
         *     second
         */
        void run(Grant grant) throws Exception;
    }

    private LeaderElection(Table table, Key key) {
        this.table = table;
        this.key = key;
    }

    /** Returns the election of this name. A node takes part only when it calls {@link #run}. */
    public static LeaderElection of(Group group, String name) {
        return new LeaderElection(Table.of(group, "objects.leaders"), Table.key(name));
    }

    /** Returns a view whose {@link #leader} sends no message, and {@linkplain DistributedMap#local may be stale}. */
    public LeaderElection local() {
        return new LeaderElection(table.local(), key);
    }

    /**
     * Enters the election, and runs the task each time that this candidate becomes leader. Returns immediately. A
     * candidate that loses leadership re-enters the election, until the node leaves the group.
     *
     * @return a registration that withdraws the candidate when it is closed. Closing interrupts the task, and waits
     *     until the task has ended and another candidate can lead. Closing does not wait if it is called from the task
     *     itself, from a callback of a group, or from an interrupted thread
     * @throws org.consort.NotExecutedException if the node is leaving the group
     */
    public Registration run(Task task) {
        Candidate candidate = new Candidate(requireNonNull(task, "task"));
        Registration delay = table.session().group().delayLeave(candidate::nodeLeaves);
        // Stop delaying the node's leave once the candidate has withdrawn. If the candidate is the leader, its grant
        // delays the leave separately.
        CompletableFuture.anyOf(candidate.withdrawn, candidate.ended).thenRun(delay::close);
        candidate.thread.start();
        return candidate;
    }

    /**
     * Returns the leader. Returns empty if there is no leader, if the leader is withdrawing, or if this member is not
     * {@linkplain Group.State#ACTIVE active}.
     */
    public Optional<MemberId> leader() {
        return isActive() ? leaderIn(table.lookUp(key)) : Optional.empty();
    }

    /** The {@linkplain org.consort.objects asynchronous} form of {@link #leader}. */
    @Provisional
    public CompletableFuture<Optional<MemberId>> leaderAsync() {
        return isActive()
                ? table.lookUpAsync(key, this::leaderIn)
                : CompletableFuture.completedFuture(Optional.empty());
    }

    private boolean isActive() {
        return table.session().group().state() == Group.State.ACTIVE;
    }

    private Optional<MemberId> leaderIn(Optional<Row> row) {
        return row.flatMap(Row::writer).filter(leader -> !table.session().isGone(leader));
    }

    /**
     * Calls a listener with the current {@link #leader}, and again whenever the leader changes, until the registration
     * is closed. The calls are made one at a time. A slow listener skips leaders that have been replaced meanwhile.
     */
    public Registration listen(Consumer<Optional<MemberId>> listener) {
        requireNonNull(listener, "listener");
        AtomicBoolean isClosed = new AtomicBoolean();
        List<Optional<MemberId>> reported = new ArrayList<>();
        Runnable update = ListenerPool.EVENTS.serial(() -> {
            Optional<MemberId> leader = local().leader();
            if (!reported.contains(leader) && !isClosed.get()) {
                reported.clear();
                reported.add(leader);
                listener.accept(leader);
            }
        });
        Registration changes = table.onChange(KeyRange.only(key), event -> true, () -> true, update);
        update.run();
        return () -> {
            isClosed.set(true);
            changes.close();
        };
    }

    /**
     * One candidate in the election. To become leader, it locks the election's row and writes its fencing token to the
     * row. Observers identify the leader as the member that wrote the row.
     */
    private final class Candidate implements Registration {

        private final Task task;
        private final Thread thread = Threads.daemon("consort-leader-" + key, FullHeap.retrying(this::campaign));
        private final CompletableFuture<Void> withdrawn = new CompletableFuture<>();
        private final CompletableFuture<Void> ended = new CompletableFuture<>();

        private volatile Optional<Duration> leaveLimit = Optional.empty();

        Candidate(Task task) {
            this.task = task;
        }

        private void campaign() {
            while (!withdrawn.isDone() && !table.session().hasLeft()) {
                CompletableFuture<Void> resigned = new CompletableFuture<>();
                Grant.Target target = new Grant.Target(
                        table,
                        "leadership of '" + key + "'",
                        true,
                        LockRequest.exclusive(table.name(), key).lockDelay(Duration.ZERO),
                        handle -> resign(handle, resigned));
                try {
                    Optional<Grant> grant = Grant.acquire(target, Deadline.forStandby());
                    if (grant.isPresent()) {
                        lead(grant.get(), resigned);
                    }
                } catch (Throwable e) {
                    failed(e);
                }
                // Clear the interrupt flag. If the interrupt came from a withdrawal, the loop condition still detects
                // the withdrawal.
                Thread.interrupted();
            }
            ended.complete(null);
        }

        private void lead(Grant grant, CompletableFuture<Void> resigned) throws Exception {
            CompletableFuture<Void> interrupted =
                    grant.hold().end().thenAccept(loss -> loss.ifPresent(why -> thread.interrupt()));
            // Resign when the candidate's bundle stops. Otherwise the row would name this member as the leader for as
            // long as the member lives.
            Registration resignation = table.session().group() instanceof ClientScope scope
                    ? scope.sendAtEnd(node -> resign(node.get(Database.class), grant.handle()))
                    : () -> {};
            try {
                Transaction.Builder announcement = Transaction.builder()
                        .put(table.name(), key, TOKEN.encode(grant.fencingToken()))
                        .withLock(grant.handle());
                table.submit(announcement, Deadline.interruptible(Long.MAX_VALUE))
                        .orThrow();
                withdrawn.thenRun(() -> retract(grant));
                if (!withdrawn.isDone() && grant.isValid()) {
                    try (Registration unused = grant.fenceThisThread()) {
                        task.run(grant);
                    }
                    Blocking.join(CompletableFuture.anyOf(withdrawn, interrupted));
                }
            } catch (Exception e) {
                // Rethrow only while the grant is valid. After leadership is lost, an exception is the expected way for
                // the task to end.
                if (grant.isValid()) {
                    throw e;
                }
                LOG.debug("election={} the task of a former leader has ended", key, e);
            } finally {
                Blocking.join(grant.hold().written());
                // If the node is leaving, run the onLost listeners before the release. A task that has returned may
                // have started work that only such a listener stops.
                leaveLimit.ifPresent(
                        limit -> Blocking.awaitUninterruptibly(grant.hold().revoke(), limit.toNanos()));
                grant.hold().release();
                // Keep the resignation registered until the group has answered, because a release that continues in the
                // background stops with the bundle.
                resigned.thenRun(resignation::close);
                // Wait until any interrupt for this loss has been delivered, so that it cannot hit the next term of
                // leadership.
                Blocking.join(interrupted);
            }
        }

        /**
         * Deletes the election's row when the leader withdraws. The lock stays held until the task has ended, but
         * observers should no longer rely on this leader.
         */
        private void retract(Grant grant) {
            if (grant.isValid()) {
                table.database()
                        .submit(Transaction.builder()
                                .delete(table.name(), key)
                                .withLock(grant.handle())
                                .build());
            }
        }

        private CompletableFuture<?> resign(LockHandle handle, CompletableFuture<Void> answered) {
            CompletableFuture<?> result = resign(table.database(), handle);
            Outcome.of(result).thenAccept(outcome -> {
                if (!table.session().isTransient(outcome) && !table.session().hasLeft()) {
                    answered.complete(null);
                }
            });
            return result;
        }

        private CompletableFuture<?> resign(Database database, LockHandle handle) {
            Transaction held = Transaction.builder()
                    .delete(table.name(), key)
                    .withLockThenUnlock(handle)
                    .build();
            Transaction released = Transaction.builder()
                    .ifValue(table.name(), key, TOKEN.encode(handle.token().index()))
                    .delete(table.name(), key)
                    .build();
            CompletableFuture<CommitResult> result = database.submit(held);
            return Outcome.of(result)
                    .thenCompose(outcome ->
                            outcome.isRejected(DatabaseError.STALE_TOKEN) ? database.submit(released) : result);
        }

        private void nodeLeaves(Duration limit) {
            leaveLimit = Optional.of(limit);
            withdraw();
        }

        private void withdraw() {
            if (withdrawn.complete(null)) {
                thread.interrupt();
            }
        }

        private void failed(Throwable failure) {
            if (!withdrawn.isDone() && !table.session().hasLeft()) {
                LOG.error("CONSORT-O105 election={} a candidate failed, and enters again in a second", key, failure);
                Deadline.uninterruptible(RETRY_NANOS).await(withdrawn, RETRY_NANOS);
            }
        }

        @Override
        public void close() {
            boolean isOwnThread = Thread.currentThread().equals(thread);
            withdraw();
            Deadline never = new Deadline(System.nanoTime(), Long.MAX_VALUE, true, false);
            while (!isOwnThread && ThreadRole.mayWait() && !never.await(ended, REPORT_NANOS) && !never.isOver()) {
                LOG.warn("CONSORT-O106 election={} the leader's task has not ended yet; waiting for it", key);
            }
        }
    }
}
