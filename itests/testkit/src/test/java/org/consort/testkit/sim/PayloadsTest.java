package org.consort.testkit.sim;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.util.Optional;
import org.consort.Delivery;
import org.consort.MemberId;
import org.consort.testkit.check.SubmissionTag;
import org.junit.jupiter.api.Test;

class PayloadsTest {

    private static final int PADDING = 10_000;

    @Test
    void a_change_to_any_byte_of_the_padding_is_detected() {
        SubmissionTag tag = new SubmissionTag(new MemberId("a", 3), Delivery.BEST_EFFORT, 5);
        ByteBuffer payload = Payloads.of(tag, PADDING);
        assertEquals(Optional.of(tag), Payloads.read(payload));

        for (int i = payload.limit() - PADDING; i < payload.limit(); i++) {
            byte original = payload.get(i);
            assertEquals(Optional.empty(), Payloads.read(payload.put(i, (byte) ~original)), "byte " + i);
            payload.put(i, original);
        }
    }
}
