package org.consort.links;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.Optional;
import org.consort.MemberId;
import org.consort.spi.transport.ChannelHandler.ConnectFailure;
import org.junit.jupiter.api.Test;

class RejectionTest {

    private static final MemberId SELF = new MemberId("a", 2);
    private static final MemberId OTHER = new MemberId("b", 1);

    private static Optional<ConnectFailure> checkIdentity(MemberId from, Optional<MemberId> expected) {
        return Rejection.checkIdentity(SELF, from, expected).map(Rejection::refusal);
    }

    @Test
    void handshake_from_another_member_that_expects_this_member_or_any_member_is_accepted() {
        assertEquals(Optional.empty(), checkIdentity(OTHER, Optional.of(SELF)));
        assertEquals(Optional.empty(), checkIdentity(OTHER, Optional.empty()));
    }

    @Test
    void handshake_from_self_from_the_same_name_or_for_another_incarnation_is_rejected() {
        MemberId earlier = new MemberId("a", 1);

        assertEquals(Optional.of(ConnectFailure.SELF), checkIdentity(SELF, Optional.empty()));
        assertEquals(Optional.of(ConnectFailure.SAME_NAME), checkIdentity(earlier, Optional.of(SELF)));
        assertEquals(Optional.of(ConnectFailure.OTHER_MEMBER), checkIdentity(OTHER, Optional.of(earlier)));
        assertTrue(Rejection.checkIdentity(SELF, OTHER, Optional.of(earlier))
                .orElseThrow()
                .why()
                .contains("a#2"));
    }
}
