package org.consort.shedlock;

import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import java.util.function.BooleanSupplier;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.consort.Group;
import org.consort.OutcomeUnknownException;
import org.consort.objects.Codec;
import org.consort.objects.DistributedMap;

/**
 * Stores ShedLock's locks in the map {@code shedlock} of a group. Thread-safe. Calls block and fail as those of a
 * {@link DistributedMap} do.
 *
 * <p>These locks end at a time of day, and outlive their holders. So the members' clocks must agree, and only a durable
 * group keeps its locks when all members restart.
 */
public final class ConsortLockProvider implements ExtensibleLockProvider {

    private final Group group;
    private final DistributedMap<String, Grant> grants;

    /** Stored as text, for operators who read the map. The first word is the version of the format. */
    record Grant(Instant until, String holder) {

        static final Codec<Grant> CODEC = Codec.of(Grant::encode, Grant::decode);

        private byte[] encode() {
            return ("1 " + until + " " + holder).getBytes(StandardCharsets.UTF_8);
        }

        private static Grant decode(byte[] bytes) {
            String[] words = new String(bytes, StandardCharsets.UTF_8).split(" ", 3);
            if (words.length < 3 || !words[0].equals("1")) {
                throw new IllegalArgumentException("this is not a lock of this version of consort-shedlock");
            }
            return new Grant(Instant.parse(words[1]), words[2]);
        }

        boolean isOver() {
            return !until.isAfter(ClockProvider.now());
        }
    }

    /** Creates a provider. All providers of a group share their locks. */
    public ConsortLockProvider(Group group) {
        this.group = group;
        this.grants = DistributedMap.of(group, "shedlock", Codec.of(String.class), Grant.CODEC);
    }

    @Override
    public Optional<SimpleLock> lock(LockConfiguration wanted) {
        // A call that waits for the group must not repeat a job that another member has run meanwhile.
        Instant asked = ClockProvider.now();
        Grant grant = new Grant(wanted.getLockAtMostUntil(), group.self().name() + " " + UUID.randomUUID());
        return acquire(wanted, grant, () -> {
            Grant old = grants.putIfAbsent(wanted.getName(), grant);
            return old == null || !old.until().isAfter(asked) && grants.replace(wanted.getName(), old, grant);
        });
    }

    private Optional<SimpleLock> acquire(LockConfiguration wanted, Grant grant, BooleanSupplier write) {
        try {
            if (!write.getAsBoolean()) {
                return Optional.empty();
            }
        } catch (OutcomeUnknownException e) {
            if (!grants.getLinearizable(wanted.getName()).equals(Optional.of(grant))) {
                throw e;
            }
        }
        // After a late answer, another member may have the lock already. ShedLock's contract also has locks
        // that are shorter than a round trip. They exclude nobody, but must be granted.
        boolean isTooLate = grant.isOver() && wanted.getLockAtMostFor().toSeconds() > 0;
        return isTooLate ? Optional.empty() : Optional.of(new HeldLock(wanted, grant));
    }

    private final class HeldLock extends AbstractSimpleLock {

        private final Grant grant;

        HeldLock(LockConfiguration configuration, Grant grant) {
            super(configuration);
            this.grant = grant;
        }

        @Override
        protected void doUnlock() {
            grants.replace(
                    lockConfiguration.getName(), grant, new Grant(lockConfiguration.getUnlockTime(), grant.holder()));
        }

        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration longer) {
            Grant next = new Grant(longer.getLockAtMostUntil(), grant.holder());
            return acquire(longer, next, () -> !grant.isOver() && grants.replace(longer.getName(), grant, next));
        }
    }
}
