package org.consort.shell;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.consort.RejectedException;
import org.consort.memory.Memory;
import org.consort.memory.MemoryError;
import org.consort.memory.NumberType;
import org.consort.testkit.abstraction.UpdatableApi;
import org.junit.jupiter.api.Test;

class MemoryRequestTest {

    private static final Memory MEMORY = UpdatableApi.detached(Memory.class, Map.of("regions", Map.of()));

    @Test
    void numbers_are_read_as_people_write_them() {
        MemoryRequest asked = asked("write", "r", "0x10", "7");
        assertEquals(16, asked.offset());
        assertEquals((byte) -1, asked.number(NumberType.BYTE, "-1"));
        assertEquals(1.5, asked.number(NumberType.DOUBLE, "1.5"));
        says("'300' is not a valid byte", () -> asked.number(NumberType.BYTE, "300"));
    }

    @Test
    void wrong_words_are_answered_with_what_would_be_right() {
        says(
                "closest match: long",
                () -> asked("read", "r", "0", "--type", "lng").type());
        says("requires more arguments", () -> asked("read").offset());
        says("--force", () -> asked("drop", "r").confirmed());
        says("unknown option '--lenght'", () -> asked("read", "--lenght"));
    }

    @Test
    void anything_but_an_answer_is_told() {
        says("not executed: BUSY", () -> asked("list").answer(MEMORY.create("r", 1)));
        says(
                "rejected, nothing was changed: QUOTA",
                () -> asked("list")
                        .answer(CompletableFuture.failedFuture(new RejectedException(MemoryError.QUOTA, "full"))));
        says("timed out", () -> asked("list", "--wait", "0").answer(new CompletableFuture<>()));
    }

    private static MemoryRequest asked(String... words) {
        Arguments arguments = new Arguments(MemoryCommands.USAGE, words);
        return new MemoryRequest(arguments, arguments.words(4), MEMORY);
    }

    private static void says(String part, org.junit.jupiter.api.function.Executable asks) {
        CommandFailure failure = assertThrows(CommandFailure.class, asks);
        assertTrue(failure.text().contains(part), failure.text());
    }
}
