package org.consort.scheduler.node;

import java.util.Optional;
import java.util.concurrent.locks.ReentrantLock;
import org.consort.MemberId;

/**
 * Knows which jobs were written before the group was protected, as far as this scheduler has seen it. Anybody could
 * write any content then, so only the revision of a job can tell. Thread-safe.
 */
final class UnprotectedWrites {

    private final ReentrantLock lock = new ReentrantLock();
    private final JobTable table;
    /** The incarnation of this node that last saw the group unprotected. */
    private Optional<MemberId> openAt = Optional.empty();

    private volatile long lastRevision;

    UnprotectedWrites(JobTable table) {
        this.table = table;
    }

    /**
     * Notes whether the group is protected. A node that has rejoined can't know when that changed, and leaves the old
     * jobs to those that do.
     */
    void observe(boolean isProtected, MemberId self) {
        lock.lock();
        try {
            if (isProtected && openAt.filter(self::equals).isPresent()) {
                lastRevision = table.revision();
            }
            openAt = isProtected ? Optional.empty() : Optional.of(self);
        } finally {
            lock.unlock();
        }
    }

    /** The database may have been replaced by one with fewer revisions. */
    void compacted() {
        lock.lock();
        try {
            lastRevision = Math.min(lastRevision, table.revision());
        } finally {
            lock.unlock();
        }
    }

    boolean includes(VersionedJob job) {
        return job.revision() <= lastRevision;
    }
}
