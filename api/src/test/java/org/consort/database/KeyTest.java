package org.consort.database;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Arrays;
import org.junit.jupiter.api.Test;

class KeyTest {

    private static Key longest(int last) {
        byte[] bytes = new byte[Key.LIMIT];
        Arrays.fill(bytes, (byte) 'a');
        bytes[Key.LIMIT - 1] = (byte) last;
        return Key.of(bytes);
    }

    @Test
    void next_key_is_greater_even_for_a_key_of_maximum_length() {
        assertTrue(Key.of("a").next().compareTo(Key.of("a")) > 0);
        assertTrue(Key.of("a").next().compareTo(Key.of("aa")) < 0);
        assertEquals(longest('b'), longest('a').next());
        assertTrue(longest(0xff).next().compareTo(longest(0xff)) > 0);
        assertFalse(
                KeyRange.from(longest('a').next()).contains(longest('a')),
                "a page would begin with the last one's end");
    }

    @Test
    void keys_are_ordered_byte_by_byte() {
        assertTrue(Key.of("aa").compareTo(Key.of("b")) < 0);
        assertTrue(Key.of("a").compareTo(Key.of("aa")) < 0);
        assertTrue(Key.of(-1).compareTo(Key.of(1)) < 0);
    }

    @Test
    void prefix_range_contains_exactly_the_keys_that_start_with_the_prefix() {
        KeyRange range = KeyRange.prefix("a");
        assertTrue(range.contains(Key.of("a")) && range.contains(Key.of("az")));
        assertFalse(range.contains(Key.of("b")) || range.contains(Key.of("A")));
        assertTrue(KeyRange.prefix(Key.of(new byte[] {-1})).contains(Key.of(new byte[] {-1, -1})));
    }
}
