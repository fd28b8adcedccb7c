package org.consort.host.base.security;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import org.consort.MemberId;
import org.consort.certificates.Authority;
import org.consort.spi.transport.CertificateIdentity;
import org.consort.spi.transport.Certificates;
import org.consort.spi.transport.LinkAuthenticator.Denied;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Only the member itself can sign its crash report, and nobody can change it. */
class SignedReportTest {

    private static final MemberId A = new MemberId("a", 1);
    private static final byte[] CONTENT = {1, 2, 3};

    private static Credentials secret(String path, String secret) {
        return new Credentials(path, secret.getBytes(StandardCharsets.UTF_8), Optional.empty(), List.of());
    }

    private static void denied(Credentials by, MemberId member, byte[] signed) {
        assertThrows(Denied.class, () -> SignedReport.verify(by, member, signed));
    }

    @Test
    void a_report_is_valid_only_for_its_member_group_and_secret() throws Denied {
        Credentials right = secret("g+encrypted:k1", "right");
        byte[] signed = SignedReport.sign(right, A, CONTENT);
        assertArrayEquals(CONTENT, SignedReport.verify(right, A, signed));
        denied(right, new MemberId("a", 2), signed);
        denied(right, new MemberId("b", 1), signed);
        denied(secret("g+encrypted:k1", "wrong"), A, signed);
        denied(secret("h+encrypted:k1", "right"), A, signed);
    }

    @Test
    void a_report_that_was_changed_or_cut_off_is_denied() {
        Credentials right = secret("g+encrypted:k1", "right");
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
    void with_certificates_no_member_can_report_another(@TempDir Path folder) throws Denied {
        Authority authority = new Authority(folder, "authority");
        Credentials a = certificate(authority, "a");
        Credentials b = certificate(authority, "b");
        assertArrayEquals(CONTENT, SignedReport.verify(b, A, SignedReport.sign(a, A, CONTENT)));
        denied(a, A, SignedReport.sign(b, A, CONTENT));
    }

    private static Credentials certificate(Authority by, String member) {
        CertificateIdentity identity =
                new CertificateIdentity(Certificates.read(by.member(member), by.trusted(), by.password()));
        return new Credentials("g+encrypted", new byte[0], Optional.of(identity), List.of());
    }
}
