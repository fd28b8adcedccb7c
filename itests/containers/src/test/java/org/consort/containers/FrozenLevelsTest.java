package org.consort.containers;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionException;
import java.util.function.BiConsumer;
import org.consort.Group;
import org.consort.Node;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.RejectedException;
import org.consort.database.Database;
import org.consort.database.DatabaseError;
import org.consort.database.ExtendedDatabase;
import org.consort.database.Key;
import org.consort.database.LockHandle;
import org.consort.database.LockRequest;
import org.consort.database.Transaction;
import org.consort.objects.DistributedCountDownLatch;
import org.consort.objects.DistributedMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/**
 * Reads a log with the entries and the state that levels 1 and 2 of the database have added. Never change these files;
 * see {@link FrozenFilesTest}. The same data is once in the snapshot, and once in the entries after it.
 */
@NeedsAddons
class FrozenLevelsTest extends FrozenLogFixture {

    private static final Path LEVEL_0 = Path.of("src/test/resources/formats/0a8d3a74e", LOG);
    private static final Path LEVEL_1 = Path.of("src/test/resources/levels/formats/database-1", LOG);
    private static final Path LEVEL_2 = Path.of("src/test/resources/levels/formats/database-2", LOG);
    private static final List<String> PARTS = List.of("snapshot", "entries");
    private static final Key TEXT = Key.of("text");
    private static final Key NUMBER = Key.of("number");
    private static final Key HELD = Key.of("held");
    private static final Key FORFEITED = Key.of("forfeited");
    private static final byte[] DIGITS = "20270109".getBytes(UTF_8);
    private static final long LOOKS_LIKE_TEXT = ByteBuffer.wrap(DIGITS).getLong();

    @Test
    void node_recovers_from_a_log_of_level_1() throws IOException {
        copy(LEVEL_1, log());
        try (Node node = start(data)) {
            Group group = join(node);
            Database database = group.get(Database.class);
            for (String part : PARTS) {
                assertEquals(
                        "20270110",
                        database.read(part, TEXT).join().orElseThrow().text());
                assertTrue(database.get(part, HELD).isPresent()
                        && database.get(part, FORFEITED).isPresent());
                assertEquals(
                        LOOKS_LIKE_TEXT + 1,
                        database.submit(Transaction.builder()
                                        .add(part, NUMBER, 1)
                                        .build())
                                .join()
                                .rows()
                                .get(0)
                                .orElseThrow()
                                .number());
                assertEquals(2, DistributedCountDownLatch.of(group, part, 3).getCount());
                assertThrows(RejectedException.class, DistributedCountDownLatch.of(group, part, 4)::getCount);
            }
            assertEquals(List.of(), database.locks().join());
        }
    }

    @Test
    void node_recovers_from_a_log_of_level_2() throws IOException {
        copy(LEVEL_2, log());
        try (Node node = start(data)) {
            Group group = join(node);
            for (String part : PARTS) {
                var map = DistributedMap.of(group, part, String.class, Integer.class);
                assertEquals(Map.of("permanent", 0, "older", 2, "newer", 3), map);
                map.withMaximumSize(2).put("newest", 4);
                assertEquals(Map.of("permanent", 0, "newer", 3, "newest", 4), map);
            }
        }
    }

    @Test
    void group_of_level_1_refuses_ephemeral_and_evictable_entries_until_its_level_is_raised() throws IOException {
        copy(LEVEL_1, log());
        try (Node node = start(data)) {
            Group group = join(node);
            var map = DistributedMap.of(group, "m", String.class, Integer.class);
            var refusal = assertThrows(
                    NotExecutedException.class, () -> map.withMaximumSize(1).put("k", 1));
            assertTrue(refusal.getMessage().contains("consort versions raise"), refusal.getMessage());
            assertThrows(CompletionException.class, map.putEphemeral("k", 1).written()::join);

            group.admin().raiseVersionLevels().join();

            map.putEphemeral("k", 2).written().join();
            assertEquals(Map.of("k", 2), map);
        }
    }

    @Test
    void group_of_level_0_delays_no_lock_until_its_level_is_raised() throws IOException {
        copy(LEVEL_0, log());
        try (Node node = start(data)) {
            Group group = join(node);
            ExtendedDatabase database = ExtendedDatabase.of(group.get(Database.class));
            LockRequest request = LockRequest.exclusive("entries", HELD).timeout(Duration.ZERO);
            database.forfeit(database.lock(request).join()).join();
            assertEquals(List.of(), database.locks().join());

            group.admin().raiseVersionLevels().join();

            database.forfeit(database.lock(request).join()).join();
            assertTrue(Outcome.of(database.lock(request)).join().isRejected(DatabaseError.LOCKED));
        }
    }

    @Test
    @EnabledIfSystemProperty(named = "consort.freeze.database", matches = "1")
    void generate_the_frozen_log_of_level_1() throws IOException {
        freeze(LEVEL_1, FrozenLevelsTest::write);
    }

    @Test
    @EnabledIfSystemProperty(named = "consort.freeze.database", matches = "2")
    void generate_the_frozen_log_of_level_2() throws IOException {
        freeze(LEVEL_2, (group, part) -> {
            var map = DistributedMap.of(group, part, String.class, Integer.class);
            map.put("permanent", 0);
            map.withMaximumSize(2).put("evicted", 1);
            map.withMaximumSize(2).put("older", 2);
            map.withMaximumSize(2).put("newer", 3);
            map.putEphemeral("closed", 4).close();
            map.putEphemeral("ends with its member", 5).written().join();
        });
    }

    private void freeze(Path frozen, BiConsumer<Group, String> write) throws IOException {
        assertFalse(Files.exists(frozen));
        Files.createDirectories(log());
        try (Node node = start(data.resolve("first"));
                OutputStream backup = Files.newOutputStream(log().resolve("backup"))) {
            Group group = join(node);
            write.accept(group, "snapshot");
            group.admin().backup(backup).join();
        }
        try (Node node = start(data)) {
            write.accept(join(node), "entries");
        }
        copy(log(), frozen);
    }

    private static void write(Group group, String part) {
        ExtendedDatabase database = ExtendedDatabase.of(group.get(Database.class));
        database.create(part).join();
        database.submitTextual(Transaction.builder()
                        .put(part, TEXT, DIGITS)
                        .add(part, TEXT, 1)
                        .add(part, NUMBER, LOOKS_LIKE_TEXT)
                        .build())
                .join();
        LockHandle held = database.lock(LockRequest.exclusive(part, HELD)).join();
        database.submit(Transaction.builder()
                        .put(part, HELD, DIGITS)
                        .withLock(held)
                        .build())
                .join();
        database.forfeit(database.lock(LockRequest.exclusive(part, FORFEITED)).join())
                .join();
        database.put(part, FORFEITED, DIGITS).join();
        DistributedCountDownLatch.of(group, part, 3).countDown();
    }
}
