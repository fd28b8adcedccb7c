package org.consort.tcp;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.pkitesting.CertificateBuilder;
import io.netty.pkitesting.CertificateBuilder.Algorithm;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.Random;
import java.util.function.UnaryOperator;
import org.consort.certificates.Authority;
import org.consort.spi.transport.LinkAuthenticator;
import org.consort.spi.transport.LinkAuthenticator.Denied;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that a node is authenticated only if it signs with a trusted certificate that was issued for its name. */
class CertificateIdentityTest {

    private static final byte[] WHAT = {1, 2, 3};

    @TempDir
    private static Path folder;

    private static Authority authority;
    private static CertificateIdentity a;
    private static CertificateIdentity b;

    @BeforeAll
    static void make() {
        authority = new Authority(folder, "authority");
        a = identity(authority, "a", as -> as);
        b = identity(authority, "b", as -> as.addSanDnsName("other-b"));
    }

    private static CertificateIdentity identity(Authority by, String member, UnaryOperator<CertificateBuilder> with) {
        return new CertificateIdentity(Certificates.read(by.member(member, with), by.trusted(), by.password()));
    }

    private static String denial(CertificateIdentity judge, String member, byte[] sent) {
        return String.valueOf(assertThrows(Denied.class, () -> judge.check(member, WHAT, sent))
                .getMessage());
    }

    @Test
    void signature_is_accepted_for_each_name_in_the_certificate() {
        assertDoesNotThrow(() -> a.check("b", WHAT, b.sign(WHAT)));
        assertDoesNotThrow(() -> a.check("other-b", WHAT, b.sign(WHAT)));
        assertDoesNotThrow(() -> b.certificates().requireName("other-b"));
        assertTrue(assertThrows(
                        IllegalArgumentException.class, () -> b.certificates().requireName("a"))
                .getMessage()
                .contains("other-b"));
    }

    @Test
    void wrong_name_wrong_message_or_corrupted_signature_is_denied() {
        assertTrue(denial(a, "a", b.sign(WHAT)).contains("other-b"));
        denial(a, "b", b.sign(new byte[] {1, 2, 4}));
        byte[] sent = b.sign(WHAT);
        sent[sent.length - 1] ^= 1;
        denial(a, "b", sent);
    }

    @Test
    void truncated_or_malformed_signature_data_is_denied() {
        byte[] sent = b.sign(WHAT);
        for (int length = 0; length < sent.length; length += length < 16 ? 1 : 13) {
            denial(a, "b", Arrays.copyOf(sent, length));
        }
        byte[] many = sent.clone();
        many[0] = (byte) 200;
        denial(a, "b", many);
        Random random = new Random(5);
        for (int i = 0; i < 200; i++) {
            byte[] noise = new byte[random.nextInt(600)];
            random.nextBytes(noise);
            denial(a, "b", noise);
        }
    }

    @Test
    void expired_or_not_yet_valid_certificate_is_denied() {
        CertificateIdentity ended =
                identity(authority, "ended", as -> as.notAfter(Instant.now().minusSeconds(60)));
        CertificateIdentity early =
                identity(authority, "early", as -> as.notBefore(Instant.now().plus(Duration.ofDays(10))));
        assertTrue(denial(a, "ended", ended.sign(WHAT)).contains("not trusted"));
        assertTrue(denial(a, "early", early.sign(WHAT)).contains("not trusted"));
    }

    @Test
    void certificate_from_an_untrusted_authority_with_the_same_name_is_denied() {
        Authority other = new Authority(folder.resolve("elsewhere"), "authority");
        assertTrue(denial(a, "b", identity(other, "b", as -> as).sign(WHAT)).contains("not trusted"));
    }

    @Test
    void certificate_issued_by_a_member_instead_of_the_authority_is_denied() {
        Authority member = new Authority(folder.resolve("forged"), "b");
        CertificateIdentity forged = new CertificateIdentity(
                Certificates.read(member.member("c"), authority.trusted(), authority.password()));
        denial(a, "c", forged.sign(WHAT));
    }

    @Test
    @Tag("full")
    void signature_made_with_an_rsa_key_is_accepted_only_for_the_name_in_its_certificate() {
        Authority rsa = new Authority(folder.resolve("rsa"), "rsa-authority", Algorithm.rsa2048);
        CertificateIdentity c = identity(rsa, "c", as -> as);
        CertificateIdentity d = identity(rsa, "d", as -> as);
        assertDoesNotThrow(() -> c.check("d", WHAT, d.sign(WHAT)));
        assertTrue(d.sign(WHAT).length < LinkAuthenticator.TOKEN_LIMIT);
        denial(c, "c", d.sign(WHAT));
    }

    @Test
    void missing_key_store_wrong_password_or_swapped_stores_are_rejected() throws IOException {
        Path keys = folder.resolve("a.p12");
        Path another = Files.copy(authority.password(), folder.resolve("another"), StandardCopyOption.COPY_ATTRIBUTES);
        Files.writeString(another, "another");
        refused(folder.resolve("none"), authority.trusted(), authority.password());
        refused(keys, authority.trusted(), another);
        refused(authority.trusted(), keys, authority.password());
    }

    private static void refused(Path keys, Path trusted, Path password) {
        assertThrows(IllegalArgumentException.class, () -> Certificates.read(keys, trusted, password));
    }
}
