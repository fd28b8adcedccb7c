package org.consort.commands;

import static java.nio.charset.StandardCharsets.UTF_16LE;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Test;

class JsonTest {

    private static final String EMPTY_STEPS = "{},".repeat(1000);

    @Test
    void memory_of_a_parsed_text_depends_on_its_values_and_not_on_its_strings() {
        assertTrue(Json.heapBytes(("[\"\\\"\\\\\"," + EMPTY_STEPS + "{}]").getBytes(UTF_8)) > 100_000);
        assertTrue(Json.heapBytes(("[\"\\\"" + EMPTY_STEPS + "\"]").getBytes(UTF_8)) < 7_000);
    }

    @Test
    void text_in_another_encoding_than_utf_8_is_refused() {
        assertThrows(Problem.class, () -> Json.readObject("{}".getBytes(UTF_16LE)));
    }
}
