package org.consort.testkit.fuzz;

import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class FuzzTest {

    @Test
    void fuzzed_host_frames_are_either_decoded_or_rejected_as_malformed() {
        Fuzzing.survives(HostFrames.class);
    }

    @Test
    void a_planted_bug_is_found() {
        AssertionError found = assertThrows(AssertionError.class, () -> Fuzzing.survives(Planted.class, 3_000_000));
        assertTrue(String.valueOf(found.getMessage()).contains("the planted bug"), found.getMessage());
    }

    @Test
    void an_input_that_takes_too_much_memory_is_found() {
        AssertionError found = assertThrows(AssertionError.class, () -> Fuzzing.survives(Hoarding.class));
        assertTrue(String.valueOf(found.getMessage()).contains("OutOfMemoryError"), found.getMessage());
    }
}
