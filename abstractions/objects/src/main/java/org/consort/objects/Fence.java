package org.consort.objects;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import org.consort.NotExecutedException;
import org.consort.Registration;
import org.consort.RejectedException;
import org.consort.database.DatabaseError;
import org.consort.database.Transaction;
import org.consort.database.TransactionStep;
import org.jspecify.annotations.Nullable;

/** The grants that must all be valid for a write to take effect. */
record Fence(Set<Grant> grants) {

    /** The maximum number of grants. Each takes a step of the write's transaction. */
    static final int LIMIT = Transaction.MAX_STEPS - 96;

    static final Fence NONE = new Fence(Set.of());

    private static final ThreadLocal<@Nullable Set<Attachment>> OF_THREAD = new ThreadLocal<>();

    /** Ties a grant to a thread until it is closed. Compared by identity, so that attachments can be nested. */
    private static final class Attachment implements Registration {
        private final Set<Attachment> all;
        private final Grant grant;

        Attachment(Set<Attachment> all, Grant grant) {
            this.all = all;
            this.grant = grant;
        }

        @Override
        public void close() {
            all.remove(this);
        }
    }

    /** Adds a grant to the fence of the calling thread, until the registration is closed. */
    static Registration attach(Grant grant) {
        Set<Attachment> all = OF_THREAD.get();
        if (all == null) {
            all = ConcurrentHashMap.newKeySet();
            OF_THREAD.set(all);
        }
        Attachment attachment = new Attachment(all, grant);
        all.add(attachment);
        return attachment;
    }

    /**
     * Returns this fence with the grants that the calling thread has from the session's group.
     *
     * @throws IllegalStateException if they are too many
     */
    Fence andThread(Session session) {
        Set<Attachment> all = OF_THREAD.get();
        if (all == null || all.isEmpty()) {
            return this;
        }
        Set<Grant> more = new HashSet<>(grants);
        for (Attachment each : all) {
            if (isSameGroup(each.grant.hold().session(), session)) {
                more.add(each.grant);
            }
        }
        if (more.size() > LIMIT) {
            throw new IllegalStateException("this thread holds " + more.size() + " locks, but a write can be fenced by "
                    + LIMIT + ": write through unfenced(), or unfenced().fencedBy(grant)");
        }
        return new Fence(more);
    }

    /** A group has a session for each bundle and each node, and unrelated groups in one JVM may have the same name. */
    private static boolean isSameGroup(Session one, Session other) {
        try {
            return one.equals(other)
                    || one.group().name().equals(other.group().name())
                            && one.database().tokenBase() == other.database().tokenBase();
        } catch (NotExecutedException bundleHasStopped) {
            return true;
        }
    }

    Fence and(Fence other) {
        if (grants.containsAll(other.grants)) {
            return this;
        }
        Set<Grant> both = new HashSet<>(grants);
        both.addAll(other.grants);
        return new Fence(both);
    }

    /** Returns a transaction that the group rejects unless it still has all of the locks. */
    Transaction guard(Transaction plain) {
        if (grants.isEmpty()) {
            return plain;
        }
        List<TransactionStep> steps = new ArrayList<>();
        grants.forEach(grant -> steps.add(new TransactionStep.IfHeld(grant.handle())));
        steps.addAll(plain.steps());
        return new Transaction(steps, plain.lock(), plain.unlocks());
    }

    /**
     * Throws if this node knows that a grant has ended. The group's check is not enough: after a partition under the
     * last-survivor policy, the other side may have granted a lock with the same handle.
     */
    void check() {
        for (Grant grant : grants) {
            if (!grant.isValid()) {
                throw new RejectedException(
                        DatabaseError.STALE_TOKEN,
                        "the write is refused: " + grant.hold().loss().orElse(grant + " was released")
                                + ". Release it, acquire it again, and read again");
            }
        }
    }
}
