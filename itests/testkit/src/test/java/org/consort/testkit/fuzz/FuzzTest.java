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
    void fuzzer_finds_the_input_that_triggers_a_planted_bug() {
        AssertionError found = assertThrows(AssertionError.class, () -> Fuzzing.survives(Planted.class, 3_000_000));
        assertTrue(String.valueOf(found.getMessage()).contains("the planted bug"), found.getMessage());
    }

    @Test
    void fuzzer_reports_an_input_that_causes_an_out_of_memory_error() {
        AssertionError found = assertThrows(AssertionError.class, () -> Fuzzing.survives(Hoarding.class));
        assertTrue(String.valueOf(found.getMessage()).contains("OutOfMemoryError"), found.getMessage());
    }
}
