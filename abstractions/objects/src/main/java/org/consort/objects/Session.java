package org.consort.objects;

import static java.util.Objects.requireNonNull;

import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.util.ArrayDeque;
import java.util.Collections;
import java.util.Deque;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.consort.Group;
import org.consort.MemberId;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.View;
import org.consort.database.Database;
import org.consort.database.ExtendedDatabase;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.Blocking;
import org.consort.spi.ThreadRole;
import org.slf4j.Logger;

/** The state that all distributed objects of one group share on this node. It sends blocking requests. */
final class Session {

    private static final Logger LOG = PlainTextLogger.of(Session.class);
    private static final long FIRST_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(1);
    private static final long MAX_PAUSE_NANOS = TimeUnit.MILLISECONDS.toNanos(100);

    /**
     * The session of each group. The values are weak references, because a session refers to its group, and a strong
     * reference would prevent both from being garbage-collected.
     */
    private static final Map<Group, WeakReference<Session>> SESSIONS = Collections.synchronizedMap(new WeakHashMap<>());

    private final Group group;
    private final ExtendedDatabase database;
    private final MembershipLease lease;
    private final Map<Object, Deque<CompletableFuture<Void>>> queues = new ConcurrentHashMap<>();
    private final AsyncWrites asyncWrites = new AsyncWrites();
    private final AsyncReads asyncReads = new AsyncReads(this::catchUp);
    private final AsyncReads localAsyncReads = new AsyncReads(this::awaitReplica);
    private final Room lockRoom = new Room("asynchronous lock requests");
    private final EphemeralEntries ephemeralEntries = new EphemeralEntries();
    private final LockQueues lockQueues;
    private final ReadPoints<?> readPoints;
    private final OutageWarnings outageWarnings = new OutageWarnings(System.nanoTime());

    private Session(Group group) {
        this.group = group;
        this.database = ExtendedDatabase.of(group.get(Database.class));
        this.readPoints = new ReadPoints<>(database::catchUp, ListenerPool.READERS::execute);
        this.lockQueues = new LockQueues(this::members);
        this.lease = new MembershipLease(this, group);
    }

    /**
     * Returns the group's session, and creates it if necessary. A group must have only one session at a time, because
     * the session orders this node's writes and waiting threads. It uses the group's non-blocking view, because its
     * requests have their own deadlines and retries, and its timer must not block.
     */
    static Session of(Group opened) {
        Group group = requireNonNull(opened, "group").nonBlocking();
        WeakReference<Session> known = SESSIONS.get(group);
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

    /** Waits until this node's replica has everything that was acknowledged on any member before this call. */
    Outcome<?> catchUp(Deadline deadline) {
        return send(readPoints::request, deadline);
    }

    /** Like {@link #catchUp(Deadline)}, but throws if it fails. */
    void catchUp() {
        Outcome<?> outcome = catchUp(Deadline.forRequest());
        if (!outcome.isDone()) {
            throw Table.notExecuted(outcome).asFailure().exception();
        }
    }

    private void awaitReplica() {
        var unused = readLocally(database::revision, Deadline.forRequest());
    }

    AsyncReads asyncReads(boolean isLocal) {
        return isLocal ? localAsyncReads : asyncReads;
    }

    EphemeralEntries ephemeralEntries() {
        return ephemeralEntries;
    }

    Room lockRoom() {
        return lockRoom;
    }

    LockQueues lockQueues() {
        return lockQueues;
    }

    MembershipLease lease() {
        return lease;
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

    /**
     * Sends a request, and retries it as long as it fails for a transient reason without having been executed. When the
     * deadline passes, cancels the request and returns an unknown outcome.
     */
    <T> Outcome<T> send(Supplier<CompletableFuture<T>> request, Deadline deadline) {
        Threads.checkMayWait();
        for (long pauseNanos = FIRST_PAUSE_NANOS; ; pauseNanos = Math.min(2 * pauseNanos, MAX_PAUSE_NANOS)) {
            Outcome<T> outcome = outcome(Outcome.of(request.get()), deadline);
            if (outcome instanceof Outcome.Unknown || !isTransient(outcome) || !pause(pauseNanos, deadline)) {
                return outcome;
            }
        }
    }

    /** Waits for the answer to a request. When the deadline passes, cancels it and returns an unknown outcome. */
    <T> Outcome<T> outcome(CompletableFuture<Outcome<T>> answer, Deadline deadline) {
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
        return Blocking.join(answer);
    }

    /** Reads this node's replica. If the node currently has no replica, retries until the deadline. */
    <T> T readLocally(Supplier<T> read, Deadline deadline) {
        while (true) {
            try {
                return read.get();
            } catch (NotExecutedException e) {
                if (!isTransient(e.outcome()) || !ThreadRole.mayWait() || !pause(10 * FIRST_PAUSE_NANOS, deadline)) {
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

    /** Returns true if a thread of this node has the turn for this key. */
    boolean isTurnTaken(Object key) {
        return queues.containsKey(key);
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
}
