package org.consort.shedlock;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.concurrent.atomic.AtomicInteger;
import net.javacrumbs.shedlock.core.ExtensibleLockProvider;
import net.javacrumbs.shedlock.test.support.AbstractExtensibleLockProviderIntegrationTest;
import org.consort.Group;
import org.consort.junit.ConsortExtension;
import org.consort.objects.Codec;
import org.consort.objects.DistributedMap;
import org.consort.shedlock.ConsortLockProvider.Grant;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs ShedLock's own test suite for lock providers. */
@Tag("full")
class ShedLockSuiteTest extends AbstractExtensibleLockProviderIntegrationTest {

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(3);

    private final AtomicInteger calls = new AtomicInteger();

    /** Returns the group at a different member for each call, in turn. */
    private Group group() {
        return consort.groups().get(calls.incrementAndGet() % 3);
    }

    private boolean isFree(String name) {
        return DistributedMap.of(group(), "shedlock", Codec.of(String.class), Grant.CODEC)
                .getLinearizable(name)
                .map(Grant::isOver)
                .orElse(true);
    }

    @Override
    protected ExtensibleLockProvider getLockProvider() {
        return wanted -> new ConsortLockProvider(group()).lock(wanted);
    }

    @Override
    protected void assertLocked(String name) {
        assertFalse(isFree(name));
    }

    @Override
    protected void assertUnlocked(String name) {
        assertTrue(isFree(name));
    }
}
