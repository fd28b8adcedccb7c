package org.consort.objects;

import static java.util.Objects.requireNonNull;

import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.MemberId;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.Registration;
import org.consort.View;
import org.consort.database.Database;
import org.consort.database.ExtendedDatabase;
import org.consort.database.LockHandle;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.Blocking;
import org.slf4j.Logger;

/**
 * The state that all distributed objects of one group share on this node. It sends blocking requests, and maintains a
 * lease on this node's membership.
 *
 * <p>When the group excludes a member, it releases that member's locks and permits. A member that is paused or cut off
 * does not learn of its exclusion. So while it holds any lock or permit, it periodically requests a read point, which
 * the group grants only to members. It abandons its holds if it has received no answer for three quarters of the
 * suspicion timeout, counted from when it sent the last answered request. That is usually before the other members
 * exclude it. See ADR 50.
 */
final class Session {

    private static final Logger LOG = PlainTextLogger.of(Session.class);
    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);
    private static final int TICKS_PER_LEASE = 15;

    /**
     * The session of each group. The values are weak references, because a session refers to its group, and a strong
     * reference would prevent both from being garbage-collected.
     */
    private static final Map<Group, WeakReference<Session>> SESSIONS = Collections.synchronizedMap(new WeakHashMap<>());

    private final Group group;
    private final ExtendedDatabase database;
    private final long leaseNanos;
    private final Set<Hold> holds = ConcurrentHashMap.newKeySet();
    private final Map<Object, Deque<CompletableFuture<Void>>> queues = new ConcurrentHashMap<>();
    private final AsyncWrites asyncWrites = new AsyncWrites();
    private final LockQueues lockQueues;
    private final AtomicBoolean isTicking = new AtomicBoolean();

    /** The latest time at which this node is known to have still been a member. */
    private final AtomicLong confirmedNanos;

    private final OutageWarnings outageWarnings = new OutageWarnings(System.nanoTime());

    private Session(Group group) {
        this.group = group;
        this.database = ExtendedDatabase.of(group.get(Database.class));
        this.lockQueues = new LockQueues(this::members);
        this.leaseNanos = group.status().suspicionTimeout().toNanos() / 4 * 3;
        this.confirmedNanos = new AtomicLong(System.nanoTime() - leaseNanos);
    }

    /**
     * Returns the group's session, and creates it if necessary. A group must have only one session at a time, because
     * the session orders this node's writes and waiting threads.
     */
    static Session of(Group group) {
        WeakReference<Session> known = SESSIONS.get(requireNonNull(group, "group"));
        Session session = known == null ? null : known.get();
        if (session != null) {
            return session;
        }
        Session created = new Session(group);
        Session current = SESSIONS.merge(
                        group, new WeakReference<>(created), (old, own) -> old.refersTo(null) ? own : old)
                .get();
        Reference.reachabilityFence(created);
        // Retry if the merge kept another thread's session, which has been garbage-collected since.
        return current == null ? of(group) : current;
    }

    Group group() {
        return group;
    }

    ExtendedDatabase database() {
        return database;
    }

    AsyncWrites asyncWrites() {
        return asyncWrites;
    }

    LockQueues lockQueues() {
        return lockQueues;
    }

    private int members() {
        try {
            return group.view().members().size();
        } catch (IllegalStateException notJoinedYet) {
            return 1;
        }
    }

    boolean hasLeft() {
        return group.state() == Group.State.LEFT;
    }

    /**
     * Returns true if the member that wrote a row has left the group permanently. Read the row before this call, so
     * that the view is at least as new as the row. Returns false while this node is rejoining, because its rows may
     * then be newer than its view.
     */
    boolean isGone(MemberId writer) {
        View view = group.view();
        return view.contains(group.self()) && !view.contains(writer);
    }

    // Requests

    /**
     * Sends a request, and retries it as long as it fails for a transient reason without having been executed. When the
     * deadline passes, cancels the request and returns an unknown outcome.
     */
    <T> Outcome<T> send(Supplier<CompletableFuture<T>> request, Deadline deadline) {
        Threads.checkMayWait();
        for (long pauseNanos = FIRST_PAUSE_NANOS; ; pauseNanos = Math.min(2 * pauseNanos, MAX_PAUSE_NANOS)) {
            CompletableFuture<Outcome<T>> answer = Outcome.of(request.get());
            try {
                await(answer, deadline);
            } finally {
                if (!answer.isDone()) {
                    answer.cancel(false);
                }
            }
            if (answer.isCancelled()) {
                return new Outcome.Unknown<>("group '" + group.name() + "' did not answer within "
                        + TimeUnit.NANOSECONDS.toMillis(deadline.elapsedNanos()) + " ms; this node is "
                        + group.state() + " " + group.stateDetail());
            }
            Outcome<T> outcome = Blocking.join(answer);
            if (outcome instanceof Outcome.Unknown || !isTransient(outcome) || !pause(pauseNanos, deadline)) {
                return outcome;
            }
        }
    }

    /** Reads this node's replica. If the node currently has no replica, retries until the deadline. */
    <T> T readLocally(Supplier<T> read, Deadline deadline) {
        while (true) {
            try {
                return read.get();
            } catch (NotExecutedException e) {
                if (!isTransient(e.outcome()) || !Threads.mayWait() || !pause(10 * FIRST_PAUSE_NANOS, deadline)) {
                    throw e;
                }
            }
        }
    }

    /** Returns true if a request failed for a transient reason, or its outcome is unknown. */
    boolean isTransient(Outcome<?> outcome) {
        return outcome instanceof Outcome.Unknown
                || outcome instanceof Outcome.NotExecuted<?> failure
                        && failure.reason().isRetryable()
                        && !hasLeft();
    }

    /**
     * Returns true if a request was executed, or false if it failed for a transient reason. Throws for any other
     * failure.
     */
    boolean succeeded(Outcome<?> outcome) {
        if (outcome instanceof Outcome.Failure<?> failure && !isTransient(outcome)) {
            throw failure.exception();
        }
        return outcome.isDone();
    }

    /**
     * Waits for a future, and logs a warning if the wait is long because the group is unavailable. Returns false if the
     * deadline passes first.
     */
    boolean await(CompletableFuture<?> future, Deadline deadline) {
        while (!deadline.await(future, OutageWarnings.CHECK_NANOS)) {
            reportIfUnavailable(deadline);
            if (deadline.isOver()) {
                return false;
            }
        }
        return true;
    }

    /** Sleeps for the given time, or until the deadline. Returns false if the deadline has passed. */
    private boolean pause(long nanos, Deadline deadline) {
        deadline.await(new CompletableFuture<>(), nanos);
        reportIfUnavailable(deadline);
        return !deadline.isOver();
    }

    private void reportIfUnavailable(Deadline waiting) {
        Group.State state = group.state();
        outageWarnings
                .check(waiting, state, System.nanoTime())
                .ifPresent(waited -> LOG.warn(
                        "CONSORT-O102 group={} a call has been waiting for {} s, and this node is {}: {}",
                        group.name(),
                        waited.toSeconds(),
                        state,
                        group.stateDetail()));
    }

    /**
     * Sends an idempotent request, and retries it until the group has answered or this node has left. Does not block.
     * Releases need this, because the group never releases the locks of a live member by itself.
     */
    CompletableFuture<Void> sendUntilAnswered(Supplier<CompletableFuture<?>> request) {
        CompletableFuture<Void> answered = new CompletableFuture<>();
        sendUntilAnswered(request, answered, FIRST_PAUSE_NANOS);
        return answered;
    }

    private void sendUntilAnswered(
            Supplier<CompletableFuture<?>> request, CompletableFuture<Void> answered, long pauseNanos) {
        Outcome.of(request.get()).thenAccept(outcome -> {
            if (isTransient(outcome)) {
                long nextNanos = Math.min(2 * pauseNanos, 10 * MAX_PAUSE_NANOS);
                Threads.schedule(pauseNanos, () -> sendUntilAnswered(request, answered, nextNanos));
            } else {
                answered.complete(null);
            }
        });
    }

    /**
     * Runs an action after the actions that other threads of this node have started with the same key. Returns empty if
     * the deadline passes first.
     */
    <T> Optional<T> inTurn(Object key, Deadline deadline, Supplier<Optional<T>> action) {
        Threads.checkMayWait();
        CompletableFuture<Void> turn = new CompletableFuture<>();
        changeQueue(key, queue -> queue.add(turn));
        try {
            return await(turn, deadline) ? action.get() : Optional.empty();
        } finally {
            changeQueue(key, queue -> queue.remove(turn));
        }
    }

    /** Modifies the queue for a key, and then gives the turn to the waiter at its head. */
    private void changeQueue(Object key, Consumer<Deque<CompletableFuture<Void>>> change) {
        queues.compute(key, (same, old) -> {
            Deque<CompletableFuture<Void>> queue = old == null ? new ArrayDeque<>() : old;
            change.accept(queue);
            if (queue.isEmpty()) {
                return null;
            }
            queue.getFirst().complete(null);
            return queue;
        });
    }

    // The lease

    /**
     * Starts to monitor a lock or permit that the group has granted. If this node's membership cannot be confirmed,
     * releases the lock or permit and returns empty.
     *
     * @param request when the granted request was sent, and by which incarnation
     */
    Optional<Hold> hold(Grant.Target target, LockHandle handle, Request request, Deadline deadline) {
        Hold hold = new Hold(target, request.member(), handle);
        boolean isWatched = false;
        try {
            if (isConfirmed(request, deadline)) {
                hold.watch();
                isWatched = true;
            }
        } finally {
            if (!isWatched) {
                hold.giveUp();
            }
        }
        return isWatched ? Optional.of(hold) : Optional.empty();
    }

    private boolean isConfirmed(Request request, Deadline deadline) {
        confirm(request.sentNanos());
        // The grant confirms the membership only as of the time of its request, which may be long ago, so ask for a
        // newer confirmation. Ask up to twice, because the first answer may also be stale if it arrives at the end of
        // an outage.
        for (int i = 0; i < 2 && System.nanoTime() - confirmedNanos.get() > leaseNanos / 4; i++) {
            send(this::askForConfirmation, deadline);
        }
        return whyExpired(request.member()).isEmpty();
    }

    /** This node's incarnation and the time, both recorded just before a request was sent. */
    record Request(MemberId member, long sentNanos) {}

    Request newRequest() {
        return new Request(group.self(), System.nanoTime());
    }

    /**
     * Returns the reason why the given incarnation can no longer rely on its locks and permits, or empty if it still
     * can.
     */
    Optional<String> whyExpired(MemberId member) {
        // Read the confirmation time before checking the incarnation. Otherwise the time could come from a later
        // incarnation that has confirmed its own membership.
        long silentNanos = System.nanoTime() - confirmedNanos.get();
        if (silentNanos >= leaseNanos) {
            silentNanos = group.spi().sinceConfirmed().map(Duration::toNanos).orElse(silentNanos);
        }
        Group.State state = group.state();
        if (!group.self().equals(member) || state == Group.State.LEFT || state == Group.State.JOINING) {
            return Optional.of("this node is no longer the member " + member + " of the group: " + group.stateDetail());
        }
        return silentNanos < leaseNanos
                ? Optional.empty()
                : Optional.of("the group has not confirmed this node's membership for "
                        + TimeUnit.NANOSECONDS.toMillis(silentNanos)
                        + " ms: the node was paused or cut off, or the group is blocked");
    }

    /**
     * Returns true if the callback thread has delivered no confirmation for a whole lease, so that its other callbacks
     * may be delayed as well.
     */
    boolean callbacksLag() {
        return System.nanoTime() - confirmedNanos.get() >= leaseNanos;
    }

    /**
     * Waits for a release to complete, so that other callers find the lock or permit free afterwards. If the release
     * takes longer than a lease, it continues in the background.
     */
    void awaitRelease(CompletableFuture<Void> released) {
        if (Threads.mayWait()) {
            await(released, Deadline.uninterruptible(leaseNanos));
        }
    }

    void add(Hold hold) {
        holds.add(hold);
        startTicking();
    }

    void remove(Hold hold) {
        holds.remove(hold);
    }

    private void confirm(long askedNanos) {
        confirmedNanos.accumulateAndGet(askedNanos, (known, asked) -> asked - known > 0 ? asked : known);
    }

    private void startTicking() {
        if (!isTicking.get() && isTicking.compareAndSet(false, true)) {
            scheduleTick(group.listen(new GroupListener() {
                @Override
                public boolean wantsMessages() {
                    return false;
                }

                @Override
                public void onState(Group.State state, String why) {
                    holds.forEach(Hold::check);
                }
            }));
        }
    }

    private void scheduleTick(Registration stateListener) {
        Threads.schedule(leaseNanos / TICKS_PER_LEASE, Threads.despiteFullHeap(() -> tick(stateListener)));
    }

    private void tick(Registration stateListener) {
        if (holds.isEmpty()) {
            stateListener.close();
            isTicking.set(false);
            if (!holds.isEmpty()) {
                startTicking();
            }
            return;
        }
        try {
            askForConfirmation();
            holds.forEach(Hold::check);
        } catch (RuntimeException e) {
            LOG.debug("group={} a lease could not be checked, and the next tick tries again", group.name(), e);
        }
        // Schedule the next tick last, so that a tick that is restarted after an OutOfMemoryError does not schedule
        // two.
        scheduleTick(stateListener);
    }

    private CompletableFuture<Void> askForConfirmation() {
        long askedNanos = System.nanoTime();
        return group.readPoint().thenRun(() -> confirm(askedNanos));
    }
}
