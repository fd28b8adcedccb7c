package org.consort.objects;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;
import org.consort.Group;
import org.consort.database.Key;

/**
 * Limits how many callers in the group do something at the same time.
 *
 * <pre>{@code
 * try (var permit = DistributedSemaphore.of(group, "exports", 3).acquire()) {
 *     export();
 * }
 * }</pre>
 *
 * <p>A permit belongs to a member, and any thread may close it. It returns to the semaphore when its member crashes or
 * leaves. It can be lost in the same ways as a {@link Grant}, and then returns when it is closed, or after
 * {@code database.lock.delay.ms}. A holder that is paused for longer may exceed the limit. Waiting members are served
 * in turn, and so are the waiting threads within a member. All semaphores of a group together can have 16,384 permits
 * in use. The {@linkplain org.consort.objects package} describes threads, timeouts and errors.
 */
public final class DistributedSemaphore {

    private static final int PERMIT_LIMIT = 10_000;

    private final Grant.Target target;
    private final int permits;

    private DistributedSemaphore(Group group, String name, int permits) {
        Table table = Table.of(group, "objects.semaphores");
        Key key = Table.key(name);
        this.permits = permits;
        this.target = new Grant.Target(
                table,
                "a permit of semaphore '" + name + "'",
                false,
                true,
                timeout -> table.database().acquirePermit(table.name(), key, permits, timeout),
                table.database()::unlock);
    }

    /**
     * Returns the semaphore of this name.
     *
     * @param permits from 1 to 10,000. While permits are held or requested with another number, acquiring one throws a
     *     {@link org.consort.RejectedException} with the code {@code CONFLICT}
     */
    public static DistributedSemaphore of(Group group, String name, int permits) {
        if (permits < 1 || permits > PERMIT_LIMIT) {
            throw new IllegalArgumentException("invalid number of permits " + permits + ": use 1 to " + PERMIT_LIMIT);
        }
        return new DistributedSemaphore(group, name, permits);
    }

    /** Acquires a permit. Waits for as long as it takes. */
    public Permit acquire() throws InterruptedException {
        Deadline deadline = Deadline.interruptible(Long.MAX_VALUE);
        // Unless a thread of this node is waiting, ask for a free permit first, which many threads can do at once.
        Optional<Permit> free =
                target.table().session().isTurnTaken(turnKey()) ? Optional.empty() : acquire(Deadline.interruptible(0));
        return Deadline.orInterrupted(free.or(() -> acquireInTurn(deadline))).orElseThrow();
    }

    /**
     * Acquires a permit, or returns empty after the timeout. With a timeout of zero, it takes only a permit that is
     * free and that no other caller is waiting for.
     */
    public Optional<Permit> tryAcquire(Duration timeout) throws InterruptedException {

        Deadline deadline = Deadline.interruptible(timeout);
        Optional<Permit> permit = acquire(Deadline.interruptible(0));
        if (permit.isEmpty() && !deadline.isOver()) {
            permit = acquireInTurn(deadline);
        }
        return Deadline.orInterrupted(permit);
    }

    /**
     * Acquires a permit after the earlier callers at this node. Only one caller per node waits in the group, so that
     * waiting threads do not use up the group's limit on lock requests.
     */
    private Optional<Permit> acquireInTurn(Deadline deadline) {
        return target.table().session().inTurn(turnKey(), deadline, () -> acquire(deadline));
    }

    private Object turnKey() {
        return List.of(target.what(), permits);
    }

    private Optional<Permit> acquire(Deadline deadline) {
        return Grant.acquire(target, deadline).map(grant -> new Permit(grant.hold()));
    }

    /** One permit of a semaphore. Thread-safe. */
    public static final class Permit implements AutoCloseable {

        private final Hold hold;

        private Permit(Hold hold) {
            this.hold = hold;
        }

        /** Whether the permit is neither closed nor known to be lost. See {@link Grant#isValid}. */
        public boolean isValid() {
            return hold.isValid();
        }

        /** Calls a listener if the permit is lost. See {@link Grant#onLost}. */
        public void onLost(Consumer<String> listener) {
            hold.onLost(listener);
        }

        /**
         * Releases the permit, and waits for the release as {@link DistributedLock#unlock} does. Close a lost permit
         * too, so that it returns at once. Has no effect if the permit is already closed.
         */
        @Override
        public void close() {
            hold.release();
        }
    }
}
