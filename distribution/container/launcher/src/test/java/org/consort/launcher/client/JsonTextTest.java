package org.consort.launcher.client;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.junit.jupiter.api.Test;

class JsonTextTest {

    @Test
    void what_is_read_is_written_as_it_was() {
        String text = "{\"a\":[1,-2.50,true,\"\\u0007\\\"\\\\\",{}],\"b\":{\"c\":[]},\"\u00e4\":\"\"}";

        assertEquals(text, JsonText.write(JsonText.read(text)));
        assertEquals("{\"a\":\"\"}", JsonText.write(JsonText.read(" { \"a\" : null } ")));
        assertEquals("a\nb/\u00e4", JsonText.read("\"a\\nb\\/\\u00e4\""));
    }

    @Test
    void what_is_no_json_is_refused_with_its_place() {
        for (String wrong :
                new String[] {"", "{", "[1", "{\"a\"}", "[1 2]", "nil", "\"a", "\"\\u00", "1 1", "[".repeat(100)}) {
            assertThrows(IllegalArgumentException.class, () -> JsonText.read(wrong), wrong);
        }
    }
}
