package org.consort.database.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.concurrent.CompletableFuture;
import org.consort.Outcome;
import org.consort.database.CommitResult;
import org.consort.database.DatabaseError;
import org.consort.database.ExtendedDatabase;
import org.consort.database.Key;
import org.consort.database.Row;
import org.consort.database.Transaction;
import org.consort.internal.Utf8;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class AdditionTest {

    private static final Key K = Key.of("k");
    private static final long LOOKS_LIKE_TEXT =
            ByteBuffer.wrap(Utf8.encode("20270109")).getLong();

    private final Cluster cluster = new Cluster(2);
    private final ExtendedDatabase database = ExtendedDatabase.of(cluster.at(0));

    @BeforeEach
    void table() {
        cluster.settled(database.create("t"));
    }

    private static Transaction add(long delta) {
        return Transaction.builder().add("t", K, delta).build();
    }

    private void put(String text) {
        cluster.settled(database.put("t", K, Utf8.encode(text)));
    }

    private Row sum(CompletableFuture<CommitResult> added) {
        return cluster.settled(added).rows().get(0).orElseThrow();
    }

    private void assertRefused(CompletableFuture<CommitResult> added, String unchanged) {
        assertTrue(cluster.settled(Outcome.of(added)).isRejected(DatabaseError.CONFLICT));
        assertEquals(unchanged, database.get("t", K).orElseThrow().text());
    }

    @ParameterizedTest
    @ValueSource(strings = {"20270109", "Z\u00fcrich1", "1234567\n", "12"})
    void binary_addition_refuses_text(String text) {
        cluster.raised();
        put(text);

        assertRefused(database.submit(add(1)), text);
    }

    @ParameterizedTest
    @CsvSource({
        "20270109, 1, 20270110",
        "99999999, 1, 100000000",
        "0, -3, -3",
        "-9223372036854775808, 1, -9223372036854775807"
    })
    void textual_addition_keeps_a_decimal_number_as_text(String before, long delta, String after) {
        cluster.raised();
        put(before);

        assertEquals(after, sum(database.submitTextual(add(delta))).text());
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"", "00000007", "+7", "1.5", "7 ", "eighteen", "9223372036854775807", "9223372036854775808"})
    void textual_addition_refuses_other_text_and_an_overflow(String text) {
        cluster.raised();
        put(text);

        assertRefused(database.submitTextual(add(1)), text);
    }

    @Test
    void sum_that_looks_like_text_stays_a_number_through_updates_and_snapshots() {
        cluster.raised();
        long lease = cluster.settled(database.grantLease("t", Duration.ofDays(1)));
        sum(database.submit(add(LOOKS_LIKE_TEXT - 1)));
        cluster.settled(database.submit(Transaction.builder()
                .update("t", K, Optional.empty(), OptionalLong.of(lease))
                .build()));
        cluster.join();

        assertEquals(LOOKS_LIKE_TEXT, sum(cluster.at(2).submit(add(1))).number());
        assertEquals(LOOKS_LIKE_TEXT + 1, sum(database.submitTextual(add(1))).number());
    }

    @Test
    void counter_of_the_distributed_objects_can_be_set_to_any_number() {
        cluster.raised().settled(database.create("objects.counters"));
        Transaction setAndAdd = Transaction.builder()
                .put("objects.counters", K, Utf8.encode("20270109"))
                .add("objects.counters", K, 1)
                .build();

        assertEquals(LOOKS_LIKE_TEXT + 1, sum(database.submitTextual(setAndAdd)).number());
    }

    @Test
    void any_eight_bytes_are_a_number_until_the_level_is_raised() {
        put("20270109");

        assertEquals(LOOKS_LIKE_TEXT + 1, sum(database.submitTextual(add(1))).number());
        assertEquals(LOOKS_LIKE_TEXT + 2, sum(database.submit(add(1))).number());
    }
}
