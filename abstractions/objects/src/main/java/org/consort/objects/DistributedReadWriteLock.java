package org.consort.objects;

import java.util.concurrent.locks.ReadWriteLock;
import org.consort.Group;

/**
 * A pair of {@link DistributedLock}s: many threads in the group may hold the read lock, or one thread may hold the
 * write lock. Requests are served in the order of the group's log, so readers can't starve a writer.
 *
 * <p>A thread that holds the write lock may also take the read lock. A thread that holds only the read lock gets an
 * {@link IllegalStateException} when it asks for the write lock.
 */
public final class DistributedReadWriteLock implements ReadWriteLock {

    private final DistributedLock readLock;
    private final DistributedLock writeLock;

    private DistributedReadWriteLock(Group group, String name) {
        readLock = new DistributedLock(group, name, false);
        writeLock = new DistributedLock(group, name, true);
    }

    /** Returns the group's read-write lock with the given name. */
    public static DistributedReadWriteLock of(Group group, String name) {
        return new DistributedReadWriteLock(group, name);
    }

    @Override
    public DistributedLock readLock() {
        return readLock;
    }

    @Override
    public DistributedLock writeLock() {
        return writeLock;
    }
}
