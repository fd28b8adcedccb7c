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
 * Stores ShedLock's locks in the map {@code shedlock} of a group. Thread-safe. Calls block and fail in the same way as
 * the calls of a {@link DistributedMap}.
 *
 * <p>These locks expire at a wall-clock time, and are not released when their holders die. Therefore the members'
 * clocks must agree, and only a durable group keeps its locks when all members restart.
 */
public final class ConsortLockProvider implements ExtensibleLockProvider {

    private final Group group;
    private final DistributedMap<String, Grant> grants;

    /**
     * The holder and expiry time of a lock. It is stored as text, so that operators can read the map. The first word is
     * the version of the format.
     */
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
        this.grants = DistributedMap.of(group, "shedlock", Codec.of(String.class), Grant.CODEC)
                .unfenced();
    }

    @Override
    public Optional<SimpleLock> lock(LockConfiguration wanted) {
        // Compare the old lock's expiry with the time of this call, not the current time. Otherwise a call that was
        // delayed by the group could repeat a job that another member has run in the meantime.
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
        // If the reply arrives after the grant has expired, another member may already have the lock, so the grant is
        // not used. Locks shorter than a second are an exception: ShedLock's contract requires granting locks that are
        // shorter than a round trip, although they exclude nobody.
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
