package org.consort.aeron;

import org.consort.testkit.fuzz.Fuzzing;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("full")
class FuzzTest {

    @Test
    void fuzzed_handshake_requests_and_responses_are_either_decoded_or_rejected() {
        Fuzzing.survives(FuzzedHandshakes.class);
    }
}
