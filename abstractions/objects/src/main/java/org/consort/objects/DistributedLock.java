package org.consort.objects;

import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.Lock;
import org.consort.Group;
import org.consort.database.Key;
import org.consort.database.LockRequest;

/**
 * A lock across all members of a group, whose holder may still believe that it owns the lock after it was paused past
 * its {@link Grant}. The group grants the lock to one owner at a time, and rejects the
 * {@linkplain DistributedMap#fencedBy fenced} writes of an earlier owner. Give the {@link #fencingToken} to other
 * resources, so that they can do the same.
 *
 * <pre>{@code
 * Lock lock = DistributedLock.of(group, "invoice-42");
 * if (lock.tryLock(5, TimeUnit.SECONDS)) {
 *     try { send(invoice); } finally { lock.unlock(); }
 * }
 * }</pre>
 *
 * <p>The lock belongs to a thread, and is reentrant. It is fair: requests are served in the order of the group's log.
 * Any number of threads may wait. A request queues again if its member rejoins or updates the database's bundle. The
 * lock is released when its member crashes, leaves or is excluded, but not when its thread ends. Deadlocks between
 * locks are not detected.
 *
 * <p>A group has at most 16,384 locks that are held or requested. Each holder counts, also of a read lock. So does each
 * waiting thread, but only up to 512 of a member for one lock, and fewer if many wait for other locks or the group has
 * more than eight members. Further threads queue on their member, and ask the group in the order of their calls.
 *
 * <p>After the grant is lost, {@link #unlock} and attempts to lock again throw {@link LockLostException}, until the
 * thread has unlocked as often as it had locked. The {@linkplain org.consort.objects package} describes threads,
 * timeouts and other errors.
 */
public final class DistributedLock implements Lock {

    /** The locks of the current thread. */
    private static final ThreadLocal<Map<Id, Holding>> HELD = ThreadLocal.withInitial(HashMap::new);

    private final Table table;
    private final Id id;

    private record Id(Group group, Key key, boolean isExclusive) {}

    private record Holding(Grant grant, long count) {}

    DistributedLock(Group group, String name, boolean isExclusive) {
        this.table = Table.of(group, "objects.locks");
        this.id = new Id(group, Table.key(name), isExclusive);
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
     * Acquires the lock if it is free and no request waits for it in the group. Returns false if the group does not
     * answer within a second.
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

    private Optional<Grant> acquire(Deadline deadline) {
        Holding held = HELD.get().get(id);
        if (held != null) {
            throwIfLost(held.grant());
            HELD.get().put(id, new Holding(held.grant(), held.count() + 1));
            return Optional.of(held.grant());
        }
        LockRequest request = request();
        Grant.Target target = new Grant.Target(table, toString(), request, table.database()::unlock);
        // The other threads of this node wait for a writer, so the writer must not wait behind them for the read lock.
        Optional<Grant> grant =
                request.heldLock().isPresent() ? Grant.acquire(target, deadline) : acquireInTurn(target, deadline);
        grant.ifPresent(granted -> HELD.get().put(id, new Holding(granted, 1)));
        return grant;
    }

    private Optional<Grant> acquireInTurn(Grant.Target target, Deadline deadline) {
        Threads.checkMayWait();
        Session session = table.session();
        CompletableFuture<Void> admitted = new CompletableFuture<>();
        try {
            session.lockQueues().add(id.key(), admitted);
            // A short timeout may end in the queue, although the lock is free. That attempt does not wait.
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
            return id.isExclusive()
                    ? LockRequest.exclusive(table.name(), id.key())
                    : LockRequest.shared(table.name(), id.key());
        } else if (id.isExclusive()) {
            throw new IllegalStateException("this thread holds the read lock '" + id.key()
                    + "', so it would wait forever for the write lock: unlock the read lock first");
        }
        throwIfLost(other.grant());
        return LockRequest.shared(table.name(), id.key())
                .sameOwnerAs(other.grant().handle());
    }

    /**
     * Releases the lock, once it is called as often as the thread has locked. Waits until others can acquire the lock.
     * If the group does not answer within three quarters of the suspicion timeout, the release continues in the
     * background.
     *
     * @throws LockLostException if this node knows that the grant was lost before this call. The call still counts
     * @throws IllegalMonitorStateException if this thread has not locked it
     */
    @Override
    public void unlock() {
        Holding held = holding();
        if (held.count() > 1) {
            HELD.get().put(id, new Holding(held.grant(), held.count() - 1));
        } else {
            HELD.get().remove(id);
            held.grant().hold().release();
        }
        throwIfLost(held.grant());
    }

    /**
     * The grant under which this thread has locked, even if it is lost by now. Other threads may use it.
     *
     * @throws IllegalMonitorStateException if this thread has not locked it
     */
    public Grant grant() {
        return holding().grant();
    }

    /**
     * The {@linkplain Grant#fencingToken fencing token} of this thread's grant. Locking again does not change it.
     *
     * @throws IllegalMonitorStateException if this thread has not locked it
     */
    public long fencingToken() {
        return grant().fencingToken();
    }

    /** Whether this thread has locked it, and the grant {@linkplain Grant#isValid is valid}. */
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
            throw new IllegalMonitorStateException("this thread does not hold " + this
                    + ": a lock belongs to the thread that acquired it; a DistributedSemaphore's permit does not");
        }
        return held;
    }

    private static void throwIfLost(Grant grant) {
        grant.hold().loss().ifPresent(why -> {
            throw new LockLostException(why);
        });
    }

    @Override
    public String toString() {
        return (id.isExclusive() ? "lock '" : "read lock '") + id.key() + "'";
    }
}
