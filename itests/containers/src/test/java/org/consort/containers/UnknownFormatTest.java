package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.consort.Node;
import org.consort.database.Database;
import org.consort.database.machine.DatabaseFactory;
import org.consort.internal.formats.FormatOneRules;
import org.consort.spi.model.ModelFactory;
import org.junit.jupiter.api.Test;

/** Starts a node on logs of groups without services, which have the same bytes in formats 1 and 2. */
class UnknownFormatTest extends FrozenLogFixture {

    private static final Path FORMAT_1 = Path.of("src/test/resources/formats/fd3a8460");

    /** Format 1 has refused the table 'refused', and then acknowledged a row in the empty table 'map.m'. */
    private static final Path AT_THE_LIMIT = FORMAT_1.resolve("at-the-table-limit");

    private static final String SEGMENT = "000001-000001-000001.log";

    @Test
    void log_whose_results_depend_on_its_format_is_refused_until_the_operator_names_the_format() throws IOException {
        copy(AT_THE_LIMIT, log());

        assertRefused("would drop table 'map.m'");
        assertRefused("'format-2'");
        assertArrayEquals(
                Files.readAllBytes(AT_THE_LIMIT.resolve(SEGMENT)), Files.readAllBytes(log().resolve(SEGMENT)));

        Files.createFile(log().resolve("format-2"));
        try (Node node = start(data)) {
            assertTrue(join(node).get(Database.class).tables().containsKey("refused"));
        }
    }

    @Test
    void entries_of_this_version_in_an_old_log_are_not_refused() throws IOException {
        copy(FORMAT_1.resolve("without-services"), log());
        Path crashed = data.resolve("crashed");
        try (Node node = start(data)) {
            Database database = join(node).get(Database.class);
            CompletableFuture.allOf(IntStream.range(0, 1024)
                            .mapToObj(i -> database.create("map." + i))
                            .toArray(CompletableFuture[]::new))
                    .join();
            copy(log(), crashed.resolve(data.relativize(log())));
        }

        try (Node node = start(crashed)) {
            assertFalse(join(node).get(Database.class).tables().containsKey("map.0"));
        }
    }

    @Test
    void new_log_shows_its_format() {
        try (Node node = start(data)) {
            join(node).get(Database.class).create("t").join();
        }

        assertTrue(Files.exists(log().resolve("format-2")));
    }

    @Test
    void log_with_a_security_level_in_its_stack_is_refused() throws IOException {
        copy(FORMAT_1.resolve("encrypted-without-services"), log());

        assertRefused("consort migrate");
    }

    @Test
    void node_says_so_if_its_heap_is_too_small_to_read_the_log() throws IOException {
        copy(AT_THE_LIMIT, log());
        DatabaseFactory database = new DatabaseFactory();
        ModelFactory withoutMemory = (ModelFactory) Proxy.newProxyInstance(
                getClass().getClassLoader(), DatabaseFactory.class.getInterfaces(), (proxy, method, arguments) -> {
                    if (method.getDeclaringClass() == FormatOneRules.class) {
                        throw new OutOfMemoryError("planted");
                    }
                    return method.invoke(database, arguments);
                });

        assertRefused("raise -Xmx", withoutMemory);
    }

    private void assertRefused(String why, ModelFactory... models) {
        try (Node node = start(data)) {
            String refusal = assertThrows(CompletionException.class, () -> join(node, models))
                    .getMessage();
            assertTrue(refusal.contains(why), refusal);
        }
    }
}
