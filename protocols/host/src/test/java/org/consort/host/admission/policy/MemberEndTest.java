package org.consort.host.admission.policy;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.List;
import org.consort.host.admission.policy.MemberEnd.Fate;
import org.consort.host.admission.policy.MemberEnd.Request;
import org.consort.host.kernel.context.End;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class MemberEndTest {

    /**
     * Covers every combination of the cause of the member's end, the user's request, and the trust in the member's
     * state.
     */
    @ParameterizedTest
    @CsvSource({
        // Columns: the cause, then the expected fate of a trusted state, of a distrusted state, and of a distrusted
        // state that other members have taken over.
        "LEFT, KEEP, RESCUE, DROP",
        "EXCLUDED, KEEP, RESCUE, DROP",
        "MUST_REJOIN, KEEP, RESCUE, DROP",
        "MOVED, KEEP, RESCUE, DROP",
        "PROTOCOL_FAILED, KEEP, RESCUE, DROP",
        "EJECTED, KEEP_FOR_FULL_TRANSFER, RESCUE, DROP",
        "DIVERGED, RESCUE, RESCUE, RESCUE",
        "FAILED, RESCUE, RESCUE, RESCUE"
    })
    void trusted_state_is_dropped_only_when_the_user_asks_to_leave(
            End cause, Fate trusted, Fate distrusted, Fate handedOver) {
        assertEquals(List.of(trusted, trusted, distrusted, handedOver), fates(cause, Request.NONE));
        assertEquals(List.of(trusted, trusted, distrusted, handedOver), fates(cause, Request.SUSPEND));
        assertEquals(List.of(trusted, trusted, distrusted, handedOver), fates(cause, Request.STOP));
        assertEquals(List.of(Fate.DROP, Fate.DROP, Fate.DROP, Fate.DROP), fates(cause, Request.DROP));
    }

    private static List<Fate> fates(End cause, Request request) {
        return List.of(
                new MemberEnd(cause, request, false, false).fate(),
                new MemberEnd(cause, request, false, true).fate(),
                new MemberEnd(cause, request, true, false).fate(),
                new MemberEnd(cause, request, true, true).fate());
    }
}
