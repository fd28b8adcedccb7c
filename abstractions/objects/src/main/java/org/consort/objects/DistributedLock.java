package org.consort.objects;

import static java.util.Objects.requireNonNull;

import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import java.util.function.Function;
import org.consort.Group;
import org.consort.PlainText;
import org.consort.Provisional;
import org.consort.Registration;
import org.consort.database.Key;
import org.consort.database.LockRequest;
import org.consort.spi.CallbackFuture;

/**
 * A lock across all members of a group. While a thread holds it, the thread's writes to the group's objects take effect
 * only if its {@link Grant} is still valid. So a holder that was paused, and has lost the lock without knowing it,
 * can't overwrite what the next holder has written. Pass the {@link #fencingToken} to other resources, so that they can
 * reject an earlier holder too.
 *
 * <pre>{@code
 * Lock lock = DistributedLock.of(group, "invoice-42");
 * if (lock.tryLock(5, TimeUnit.SECONDS)) {
 *     try { send(invoice); } finally { lock.unlock(); }
 * }
 * }</pre>
 *
 * <p>The lock belongs to a thread, and is reentrant, unless it was acquired with {@link #lockAsync}. It is fair:
 * requests are served in the order of the group's log. Any number of threads may wait. A request queues again if its
 * member rejoins or updates the database's bundle. The lock is released when its member crashes or leaves, but not when
 * its thread ends. If the member is only paused or cut off, the grant is lost, but the next owner waits until this
 * thread has unlocked, or for {@code database.lock.delay.ms}. Deadlocks between locks are not detected.
 *
 * <p>A group has at most 16,384 locks that are held or requested. Each holder counts towards this limit, including each
 * holder of a read lock. Waiting threads count too, but at most 512 per member and lock, and fewer if many threads wait
 * for other locks or the group has more than eight members. Further threads queue locally, and send their requests to
 * the group in the order of their calls.
 *
 * <p>After the grant is lost, {@link #unlock} and attempts to lock again throw {@link LockLostException}, until the
 * thread has unlocked as often as it had locked. The {@linkplain org.consort.objects package} describes threads,
 * timeouts and other errors.
 */
public final class DistributedLock implements Lock {

    /** The distributed locks that the current thread holds. */
    private static final ThreadLocal<Map<Id, Holding>> HELD = ThreadLocal.withInitial(HashMap::new);

    private final Table table;
    private final Id id;

    private record Id(Group group, Key key, boolean isExclusive) {}

    private record Holding(Grant grant, Registration fence, long count) {

        Holding plus(int change) {
            return new Holding(grant, fence, count + change);
        }
    }

    DistributedLock(Group group, String name, boolean isExclusive) {
        this.table = Table.of(group, "objects.locks");
        this.id = new Id(group.nonBlocking(), Table.key(name), isExclusive);
    }

    /**
     * Returns the lock of this name. It is also the write lock of the {@link DistributedReadWriteLock} of this name.
     */
    public static DistributedLock of(Group group, String name) {
        return new DistributedLock(group, name, true);
    }

    /** Acquires the lock. Waits for as long as it takes, even while the group is blocked. */
    @Override
    public void lock() {
        var unused = acquire(Deadline.uninterruptible(Long.MAX_VALUE)).orElseThrow();
    }

    @Override
    public void lockInterruptibly() throws InterruptedException {
        var unused = Deadline.orInterrupted(acquire(Deadline.interruptible(Long.MAX_VALUE)))
                .orElseThrow();
    }

    /**
     * Acquires the lock if it is free and no other request is waiting for it in the group. Returns false if the group
     * does not answer within a second.
     */
    @Override
    public boolean tryLock() {
        return acquire(Deadline.uninterruptible(0)).isPresent();
    }

    @Override
    public boolean tryLock(long time, TimeUnit unit) throws InterruptedException {
        return Deadline.orInterrupted(acquire(Deadline.interruptible(unit.toNanos(time))))
                .isPresent();
    }

    /**
     * Requests the lock for an owner that is not a thread, and waits for as long as it takes. The request is never
     * reentrant, and occupies no thread. Cancelling the future or a later stage, or letting either time out, withdraws
     * the request. If the lock has been granted by then, the stages still run, so that they can release it. A chain
     * that times out before its releasing stage, or that involves another future, can drop the handle, and the lock
     * then stays held: {@link #withLockAsync} can't. The {@linkplain org.consort.objects package} describes the threads
     * and errors of asynchronous calls.
     */
    @Provisional
    public CompletableFuture<HeldLock> lockAsync() {
        return acquireAsync(Long.MAX_VALUE, Optional::orElseThrow);
    }

    /** Like {@link #lockAsync}, but the result is empty if the timeout passes first. */
    @Provisional
    public CompletableFuture<Optional<HeldLock>> tryLockAsync(Duration timeout) {
        return acquireAsync(Math.max(0, TimeUnit.NANOSECONDS.convert(timeout)), held -> held);
    }

    /**
     * Acquires the lock as {@link #lockAsync} does, starts a task, and releases the lock when the task's stage has
     * completed, whatever happens to the returned future. That future completes after the release, with the task's
     * result or failure, or else with {@link LockLostException}. Cancelling it, or letting it time out, withdraws a
     * request that still waits.
     *
     * @param task gets the grant, with which it should {@linkplain DistributedMap#fencedBy fence} its writes
     */
    @Provisional
    public <T> CompletableFuture<T> withLockAsync(Function<Grant, ? extends CompletionStage<T>> task) {
        requireNonNull(task, "task");
        CompletableFuture<HeldLock> request = lockAsync();
        // An ordinary future, because the task's result needs no release.
        CompletableFuture<T> result = new CallbackFuture<>();
        request.thenCompose(held -> held.releaseAfter(task))
                .handle((value, failure) ->
                        failure == null ? result.complete(value) : result.completeExceptionally(failure));
        result.whenComplete((value, failure) -> request.cancel(false));
        return result;
    }

    private <T> CompletableFuture<T> acquireAsync(long timeoutNanos, Function<Optional<HeldLock>, T> result) {
        return AsyncAcquisition.start(
                new Grant.Target(table, toString(), false, plainRequest(), table.database()::unlock),
                id.key(),
                Deadline.uninterruptible(timeoutNanos),
                grant -> result.apply(grant.map(HeldLock::new)));
    }

    private Optional<Grant> acquire(Deadline deadline) {
        Holding held = HELD.get().get(id);
        if (held != null) {
            throwIfLost(held.grant());
            HELD.get().put(id, held.plus(1));
            return Optional.of(held.grant());
        }
        LockRequest request = request();
        Grant.Target target = new Grant.Target(table, toString(), true, request, table.database()::unlock);
        // A thread that holds the write lock bypasses the local queue when it takes the read lock. The queued threads
        // are waiting for that write lock, so queuing behind them would deadlock.
        Optional<Grant> grant =
                request.heldLock().isPresent() ? Grant.acquire(target, deadline) : acquireInTurn(target, deadline);
        grant.ifPresent(granted -> HELD.get().put(id, new Holding(granted, granted.fenceThisThread(), 1)));
        return grant;
    }

    private Optional<Grant> acquireInTurn(Grant.Target target, Deadline deadline) {
        Threads.checkMayWait();
        Session session = table.session();
        CompletableFuture<Void> admitted = new CompletableFuture<>();
        try {
            session.lockQueues().add(id.key(), admitted);
            // A short timeout may expire in the local queue although the lock is free. In that case, still make one
            // attempt that does not wait.
            return session.await(admitted, deadline) || !deadline.withGrace().isOver()
                    ? Grant.acquire(target, deadline)
                    : Optional.empty();
        } finally {
            session.lockQueues().remove(id.key(), admitted);
        }
    }

    private LockRequest request() {
        Holding other = HELD.get().get(new Id(id.group(), id.key(), !id.isExclusive()));
        if (other == null) {
            return plainRequest();
        } else if (id.isExclusive()) {
            throw new IllegalStateException("this thread holds the read lock '"
                    + PlainText.line(id.key().toString())
                    + "', so it would wait forever for the write lock: unlock the read lock first");
        }
        throwIfLost(other.grant());
        return plainRequest().sameOwnerAs(other.grant().handle());
    }

    private LockRequest plainRequest() {
        return id.isExclusive()
                ? LockRequest.exclusive(table.name(), id.key())
                : LockRequest.shared(table.name(), id.key());
    }

    /**
     * Decrements the thread's hold count, and releases the lock when the count reaches zero. The release follows the
     * thread's asynchronous writes. Waits until other threads can acquire the lock. If the group does not answer within
     * three quarters of the suspicion timeout, the release continues in the background.
     *
     * @throws LockLostException if this node has detected that the grant was lost before this call. The hold count is
     *     still decremented. If the thread has lost several locks of one group, only the release of the last one throws
     * @throws IllegalMonitorStateException if this thread has not acquired the lock
     */
    @Override
    public void unlock() {
        Holding held = holding();
        if (held.count() > 1) {
            HELD.get().put(id, held.plus(-1));
        } else {
            HELD.get().remove(id);
            held.fence().close();
            held.grant().hold().release();
            if (held.grant().hold().loss().isPresent() && hasLostAnother()) {
                // An exception would skip the next unlock in the same finally block. That one reports the loss.
                return;
            }
        }
        throwIfLost(held.grant());
    }

    private boolean hasLostAnother() {
        return HELD.get().entrySet().stream()
                .anyMatch(other -> other.getKey().group().equals(id.group())
                        && other.getValue().grant().hold().loss().isPresent());
    }

    /**
     * Returns the grant under which this thread acquired the lock, even if the grant has been lost since. Other threads
     * may use the grant.
     *
     * @throws IllegalMonitorStateException if this thread has not acquired the lock
     */
    public Grant grant() {
        return holding().grant();
    }

    /**
     * Returns the {@linkplain Grant#fencingToken fencing token} of this thread's grant. Locking reentrantly does not
     * change the token.
     *
     * @throws IllegalMonitorStateException if this thread has not acquired the lock
     */
    public long fencingToken() {
        return grant().fencingToken();
    }

    /** Returns true if this thread has acquired the lock and its grant {@linkplain Grant#isValid is valid}. */
    public boolean isHeldByCurrentThread() {
        Holding held = HELD.get().get(id);
        return held != null && held.grant().isValid();
    }

    /** Throws {@link UnsupportedOperationException}. To wait for other members, use a latch, a queue or a listener. */
    @Override
    public Condition newCondition() {
        throw new UnsupportedOperationException(
                "a distributed lock has no conditions: use a latch, a queue or a listener of a map");
    }

    private Holding holding() {
        Holding held = HELD.get().get(id);
        if (held == null) {
            throw new IllegalMonitorStateException(
                    "this thread does not hold " + this
                            + ": a lock belongs to the thread that acquired it; lockAsync gives a handle that any thread may release");
        }
        return held;
    }

    static void throwIfLost(Grant grant) {
        grant.hold().loss().ifPresent(why -> {
            throw new LockLostException(why);
        });
    }

    @Override
    public String toString() {
        return (id.isExclusive() ? "lock '" : "read lock '") + id.key() + "'";
    }
}
