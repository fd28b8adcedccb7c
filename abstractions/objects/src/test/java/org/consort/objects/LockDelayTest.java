package org.consort.objects;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.consort.Outcome;
import org.consort.database.Database;
import org.consort.database.Key;
import org.consort.database.LockHandle;
import org.consort.database.LockRequest;
import org.consort.junit.ConsortExtension;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests who waits for a holder that was excluded. The lock delay is longer than any test. */
class LockDelayTest {

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(3)
            .settings(settings ->
                    settings.with("suspicion.timeout.ms", "1000").with("database.lock.delay.ms", "3600000"));

    private DistributedLock lock(String member) {
        return DistributedLock.of(consort.group(member), "x");
    }

    private DistributedSemaphore semaphore(String member) {
        return DistributedSemaphore.of(consort.group(member), "s", 1);
    }

    private void exclude() {
        consort.pause("c");
        consort.awaitView("a", "b");
    }

    private void rejoin() {
        consort.resume("c");
        consort.awaitView("a", "b", "c");
    }

    @Test
    void lost_lock_and_permit_wait_for_their_holder_but_leadership_does_not() throws InterruptedException {
        CompletableFuture<Void> first = new CompletableFuture<>();
        CompletableFuture<Void> second = new CompletableFuture<>();
        LeaderElection.of(consort.group("c"), "e").run(grant -> first.complete(null));
        first.join();
        LeaderElection.of(consort.group("a"), "e").run(grant -> second.complete(null));
        lock("c").lock();
        DistributedSemaphore.Permit permit = semaphore("c").acquire();

        exclude();
        second.join();
        rejoin();

        assertFalse(lock("c").isHeldByCurrentThread() || permit.isValid());
        assertFalse(lock("a").tryLock());
        assertTrue(semaphore("a").tryAcquire(Duration.ZERO).isEmpty());
        assertThrows(LockLostException.class, lock("c")::unlock);
        permit.close();
        lock("a").lock();
        lock("a").unlock();
        semaphore("a").acquire().close();
    }

    @Test
    void rejoined_node_releases_a_lock_that_was_granted_to_it_without_its_knowledge() {
        Database paused = consort.group("c").get(Database.class);
        Database other = consort.group("a").get(Database.class);
        LockRequest request = LockRequest.exclusive("t", Key.of("k"));
        other.create("t").join();
        LockHandle held = other.lock(request).join();
        CompletableFuture<LockHandle> unanswered = paused.lock(request);
        Caller.awaitLocks(consort.group("c"), 2);
        consort.cut("c");
        other.unlock(held).join();
        consort.awaitView("a", "b");
        assertEquals(1, other.locks().join().size());

        consort.heal();

        other.unlock(other.lock(request).join()).join();
        assertTrue(Outcome.of(unanswered).join() instanceof Outcome.Unknown);
    }

    @Test
    void lock_passes_on_when_its_excluded_holder_is_killed() {
        lock("c").lock();
        exclude();
        assertFalse(lock("a").tryLock());

        consort.kill("c");

        lock("a").lock();
        lock("a").unlock();
    }

    @Test
    void lock_passes_on_when_its_excluded_holder_closes_its_node() {
        lock("c").lock();
        exclude();

        consort.resume("c");
        consort.stop("c");

        lock("a").lock();
        lock("a").unlock();
    }
}
