package org.consort.host.base.security;

import static org.consort.SecurityLevel.ENCRYPTED;
import static org.consort.SecurityLevel.NONE;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.util.Arrays;
import org.consort.MemberId;
import org.consort.spi.transport.LinkAuthenticator.Denied;
import org.junit.jupiter.api.Test;

/**
 * Tests that only a node that has one of the group's secrets can sign a crash report, and that a modified report is
 * rejected.
 */
class SignedReportTest {

    private static final MemberId A = new MemberId("a", 1);
    private static final byte[] CONTENT = {1, 2, 3};

    private static LinkPolicy secret(String group, String secret) {
        return TestKeyExchange.policy(group, ENCRYPTED, ENCRYPTED, secret);
    }

    private static void denied(LinkPolicy by, MemberId member, byte[] signed) {
        assertThrows(Denied.class, () -> SignedReport.verify(by, member, signed));
    }

    @Test
    void crash_report_is_denied_if_verified_with_another_member_incarnation_group_or_secret() throws Denied {
        LinkPolicy right = secret("g", "right");
        byte[] signed = SignedReport.sign(right, A, CONTENT);
        assertArrayEquals(CONTENT, SignedReport.verify(right, A, signed));
        denied(right, new MemberId("a", 2), signed);
        denied(right, new MemberId("b", 1), signed);
        denied(secret("g", "wrong"), A, signed);
        denied(secret("h", "right"), A, signed);
    }

    @Test
    void modified_truncated_or_extended_report_is_denied() {
        LinkPolicy right = secret("g", "right");
        byte[] signed = SignedReport.sign(right, A, CONTENT);
        for (int i = 0; i < signed.length; i++) {
            byte[] changed = signed.clone();
            changed[i] ^= 1;
            denied(right, A, changed);
            denied(right, A, Arrays.copyOf(signed, i));
        }
        denied(right, A, Arrays.copyOf(signed, signed.length + 1));
    }

    @Test
    void report_signed_with_any_known_secret_is_accepted_and_unsigned_only_if_level_none_is_allowed() throws Denied {
        LinkPolicy rotating = secret("g", "new, old");
        assertArrayEquals(CONTENT, SignedReport.verify(rotating, A, SignedReport.sign(secret("g", "old"), A, CONTENT)));

        byte[] unsigned = SignedReport.sign(TestKeyExchange.policy("g", NONE, NONE, ""), A, CONTENT);
        denied(rotating, A, unsigned);
        assertArrayEquals(
                CONTENT, SignedReport.verify(TestKeyExchange.policy("g", NONE, ENCRYPTED, "new"), A, unsigned));
    }
}
