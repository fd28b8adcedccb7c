package org.consort.objects.suites;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Instant;
import java.util.Optional;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import net.javacrumbs.shedlock.core.AbstractSimpleLock;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import org.consort.junit.ConsortExtension;
import org.consort.objects.DistributedMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** ShedLock's tests of a lock provider. Its locks end at a time of day and outlive their holders, so they are entries of a map. */
@Tag("full")
class ShedLockSuiteTest extends AbstractExtensibleLockProviderIntegrationTest {

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(3);

    private final AtomicInteger calls = new AtomicInteger();

    private record Grant(UUID holder, Instant until) {
        boolean isOver() {
            return !until.isAfter(ClockProvider.now());
        }
    }

    /** Each call goes to another member. */
    private DistributedMap<String, Grant> grants() {
        return DistributedMap.of(
                consort.groups().get(calls.incrementAndGet() % 3), "shedlock", String.class, Grant.class);
    }

    @Override
    protected ExtensibleLockProvider getLockProvider() {
        return wanted -> {
            Grant grant = new Grant(UUID.randomUUID(), wanted.getLockAtMostUntil());
            Grant old = grants().putIfAbsent(wanted.getName(), grant);
            boolean isGranted = old == null || old.isOver() && grants().replace(wanted.getName(), old, grant);
            return isGranted ? Optional.of(new HeldLock(wanted, grant)) : Optional.empty();
        };
    }

    private final class HeldLock extends AbstractSimpleLock {

        private final Grant grant;

        HeldLock(LockConfiguration configuration, Grant grant) {
            super(configuration);
            this.grant = grant;
        }

        @Override
        protected void doUnlock() {
            grants().replace(
                            lockConfiguration.getName(),
                            grant,
                            new Grant(grant.holder(), lockConfiguration.getUnlockTime()));
        }

        @Override
        protected Optional<SimpleLock> doExtend(LockConfiguration longer) {
            Grant next = new Grant(grant.holder(), longer.getLockAtMostUntil());
            boolean isExtended = !grant.isOver() && grants().replace(longer.getName(), grant, next);
            return isExtended ? Optional.of(new HeldLock(longer, next)) : Optional.empty();
        }
    }

    @Override
    protected void assertLocked(String name) {
        assertFalse(grants().getLinearizable(name).orElseThrow().isOver());
    }

    @Override
    protected void assertUnlocked(String name) {
        assertTrue(grants().getLinearizable(name).map(Grant::isOver).orElse(true));
    }
}
