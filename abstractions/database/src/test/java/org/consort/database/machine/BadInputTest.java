package org.consort.database.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.time.Duration;
import java.util.List;
import java.util.Optional;
import org.consort.Outcome;
import org.consort.database.Database;
import org.consort.database.DatabaseError;
import org.consort.database.Key;
import org.consort.database.KeyRange;
import org.consort.database.LockHandle;
import org.consort.database.LockRequest;
import org.consort.database.Row;
import org.consort.database.Transaction;
import org.consort.database.Watch;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/**
 * Tests that invalid input either throws immediately, with a message that explains how to fix it, or is rejected
 * without changing the database.
 */
class BadInputTest {

    private static final Key KEY = Key.of("k");
    private static final Duration ENDLESS = Duration.ofSeconds(Long.MAX_VALUE);

    private final Cluster cluster = new Cluster(2);
    private final Database database = cluster.at(0);

    @BeforeEach
    void create_table() {
        cluster.settled(database.create("seats"));
    }

    @Test
    void read_from_a_missing_table_is_rejected() {
        Outcome<Optional<Row>> reply = cluster.settled(Outcome.of(database.read("seat", KEY)));
        assertEquals(Optional.of(DatabaseError.NO_SUCH_TABLE), reply.rejection());
        assertTrue(reply.toString().contains("'seat'"), reply.toString());
        assertEquals(Optional.empty(), cluster.settled(database.read("seats", KEY)));
    }

    @Test
    void out_of_range_durations_are_rejected_immediately() {
        LockHandle grant = cluster.settled(database.lock(LockRequest.exclusive("seats", KEY)));
        for (Duration time : List.of(Duration.ofSeconds(-1), Duration.ZERO, ENDLESS)) {
            assertMessage("use 1 ms to 3650 days", () -> Outcome.of(database.renew(grant, time)));
            assertMessage("use 1 ms to 3650 days", () -> Transaction.builder().put("seats", KEY, new byte[1], time));
            assertMessage("days", () -> LockRequest.exclusive("seats", KEY).lease(time));
        }
        assertMessage("days", () -> LockRequest.exclusive("seats", KEY).timeout(Duration.ofMillis(-1)));
    }

    @Test
    void negative_revisions_are_rejected_immediately() {
        assertMessage("or 0", () -> Outcome.of(database.putIfRevision("seats", KEY, -1, new byte[1])));
        assertMessage("or 0", () -> Transaction.builder().ifRevision("seats", KEY, -1));
        assertMessage("or 0", () -> Transaction.builder().ifUnchanged("seats", KeyRange.all(), -1));
        assertMessage("revisions start at 1", () -> Watch.from(0, "seats", KeyRange.all()));
    }

    @Test
    void null_arguments_are_rejected_immediately_with_the_parameter_name() {
        assertNamed("name", () -> Outcome.of(database.put(null, KEY, new byte[1])));
        assertNamed("key", () -> Outcome.of(database.put("seats", null, new byte[1])));
        assertNamed("value", () -> Outcome.of(database.put("seats", KEY, null)));
        assertNamed("key", () -> Outcome.of(database.read("seats", null)));
        assertNamed("body", () -> Outcome.of(database.transact(null)));
        assertNamed("listener", () -> database.watch(Watch.of("seats", KeyRange.all()), null));
        assertEquals(0, database.tables().get("seats").rows());
    }

    @Test
    void session_scan_includes_own_writes_accepts_the_maximum_limit_and_rejects_limit_zero() {
        cluster.settled(database.put("seats", KEY, new byte[1]));
        var rows = Outcome.of(database.transact(session -> {
            session.put("seats", Key.of("l"), new byte[1]);
            assertThrows(IllegalArgumentException.class, () -> session.scan("seats", KeyRange.all(), 0));
            return session.scan("seats", KeyRange.all(), Integer.MAX_VALUE).size();
        }));
        assertEquals(2, cluster.settled(rows).orThrow());
    }

    @Test
    void transaction_with_an_oversized_value_fails_naming_the_limit_and_writes_nothing() {
        var reply = cluster.settled(Outcome.of(database.transact(session -> {
            session.put("seats", KEY, new byte[1]);
            session.put("seats", Key.of("l"), new byte[Transaction.MAX_VALUE_BYTES + 1]);
            return 0;
        })));
        assertTrue(reply.toString().contains("exceeds the limit of 1572864"), reply.toString());
        assertEquals(0, database.tables().get("seats").rows());
    }

    private static void assertMessage(String what, Executable call) {
        String message = assertThrows(IllegalArgumentException.class, call).getMessage();
        assertTrue(message.contains(what), message);
    }

    private static void assertNamed(String argument, Executable call) {
        String message = assertThrows(NullPointerException.class, call).getMessage();
        assertTrue(message.contains(argument), message);
    }
}
