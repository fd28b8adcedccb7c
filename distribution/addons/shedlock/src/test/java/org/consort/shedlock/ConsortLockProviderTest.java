package org.consort.shedlock;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.lang.reflect.Proxy;
import java.time.Clock;
import java.time.Duration;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import net.javacrumbs.shedlock.core.ClockProvider;
import net.javacrumbs.shedlock.core.LockConfiguration;
import net.javacrumbs.shedlock.core.SimpleLock;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.OutcomeUnknownException;
import org.consort.database.CommitResult;
import org.consort.database.Database;
import org.consort.database.ExtendedDatabase;
import org.consort.database.Transaction;
import org.consort.junit.ConsortExtension;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

class ConsortLockProviderTest {

    @RegisterExtension
    final ConsortExtension consort = ConsortExtension.withMembers(1);

    private Group group;
    private Database database;

    @BeforeEach
    void createMap() {
        group = consort.group("a");
        database = group.get(Database.class);
        database.create("map.shedlock").join();
    }

    @AfterEach
    void resetClock() {
        advanceClock(0);
    }

    private static void advanceClock(int minutes) {
        ClockProvider.setClock(Clock.offset(Clock.systemUTC(), Duration.ofMinutes(minutes)));
    }

    private static Optional<SimpleLock> lock(Group group) {
        return new ConsortLockProvider(group)
                .lock(new LockConfiguration(ClockProvider.now(), "job", Duration.ofMinutes(10), Duration.ofMinutes(1)));
    }

    /**
     * Returns the real group, with each transaction routed through a function that injects a fault. A real network
     * fault cannot be timed precisely enough.
     */
    private Group faulty(Function<Transaction, CompletableFuture<CommitResult>> submit) {
        Database decorated = decorate(Database.class, database, "submit", steps -> submit.apply((Transaction) steps));
        return decorate(Group.class, group, "get", type -> decorated);
    }

    private static <T> T decorate(Class<T> type, T target, String name, UnaryOperator<Object> instead) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {target instanceof ExtendedDatabase ? ExtendedDatabase.class : type},
                (self, method, arguments) -> switch (method.getName()) {
                    case "equals" -> false;
                    case "nonBlocking" -> self;
                    default ->
                        method.getName().equals(name) ? instead.apply(arguments[0]) : method.invoke(target, arguments);
                }));
    }

    @Test
    void lock_call_whose_reply_is_lost_succeeds_if_it_acquired_the_lock_and_throws_otherwise() {
        Group deaf = faulty(steps -> {
            Outcome.of(database.submit(steps)).join();
            return CompletableFuture.failedFuture(new OutcomeUnknownException("lost"));
        });

        assertTrue(lock(deaf).isPresent());
        assertThrows(OutcomeUnknownException.class, () -> lock(deaf));
    }

    @Test
    void delayed_lock_call_fails_if_the_lock_was_still_held_when_the_call_began() {
        lock(group).orElseThrow().unlock();

        assertEquals(Optional.empty(), lock(delayedBy(2)));
        assertTrue(lock(group).isPresent());
    }

    @Test
    void lock_that_is_granted_only_after_its_expiry_is_not_used() {
        assertEquals(Optional.empty(), lock(delayedBy(11)));
    }

    private Group delayedBy(int minutes) {
        return faulty(steps -> {
            advanceClock(minutes);
            return database.submit(steps);
        });
    }

    @Test
    void unlock_by_an_expired_holder_does_not_release_the_next_holders_lock() {
        SimpleLock former = lock(group).orElseThrow();
        advanceClock(11);
        assertTrue(lock(group).isPresent());

        former.unlock();
        assertEquals(Optional.empty(), lock(group));
    }
}
