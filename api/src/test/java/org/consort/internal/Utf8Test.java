package org.consort.internal;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import org.consort.control.Change;
import org.consort.database.Key;
import org.junit.jupiter.api.Test;

class Utf8Test {

    @Test
    void strings_with_unpaired_surrogates_are_rejected_and_surrogate_pairs_are_preserved() {
        assertThrows(IllegalArgumentException.class, () -> Key.of("a\ud83d"));
        assertThrows(IllegalArgumentException.class, () -> Change.of("type", "\ude00a"));
        assertEquals("a\ud83d\ude00", Key.of("a\ud83d\ude00").toString());
    }
}
