package org.consort.spring.integration;

import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import org.consort.junit.ConsortExtension;
import org.consort.processes.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.springframework.integration.leader.DefaultCandidate;
import org.springframework.integration.support.leader.LockRegistryLeaderInitiator;
import org.springframework.integration.support.locks.LockRegistry;

class ConsortLockRegistryTest {

    @RegisterExtension
    final ConsortExtension consort =
            ConsortExtension.withMembers(3).settings(settings -> settings.with("database.lock.delay.ms", "500"));

    private LockRegistry registry(String member) {
        return new ConsortLockRegistry(consort.group(member));
    }

    @Test
    void any_string_key_gives_a_reentrant_lock_that_excludes_other_members() throws Exception {
        for (String key : List.of("invoice", "", "a\0b", "ü".repeat(128), "ü".repeat(129))) {
            registry("a").executeLocked(key, () -> {
                assertFalse(registry("b").obtain(key).tryLock());
                assertTrue(registry("b").executeLocked(key + "2", Duration.ofSeconds(30), () -> true));
                assertTrue(registry("a").executeLocked(key, Duration.ZERO, () -> true));
            });
            assertTrue(registry("b").executeLocked(key, Duration.ofSeconds(30), () -> true));
        }
        assertThrows(IllegalArgumentException.class, () -> registry("a").obtain(new Object()));
    }

    @Test
    @Tag("full")
    void leader_initiator_loses_leadership_when_partitioned_and_can_lead_again() {
        var a = new LockRegistryLeaderInitiator(registry("a"), new DefaultCandidate("a", "leader"));
        var b = new LockRegistryLeaderInitiator(registry("b"), new DefaultCandidate("b", "leader"));
        try {
            a.start();
            Await.until("a leads", () -> a.getContext().isLeader());
            b.start();

            consort.cut("a");
            Await.until("a gives up", () -> !a.getContext().isLeader());
            Await.until("b leads", () -> b.getContext().isLeader());

            consort.heal();
            consort.awaitView("a", "b", "c");
            assertFalse(a.getContext().isLeader());
            b.stop();
            Await.until("a leads again", () -> a.getContext().isLeader());
        } finally {
            a.destroy();
            b.destroy();
        }
    }
}
