package org.consort.deployer;

import io.netty.pkitesting.CertificateBuilder;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Hashtable;
import java.util.Map;
import java.util.zip.ZipFile;
import jdk.security.jarsigner.JarSigner;
import org.consort.certificates.Authority;
import org.consort.spi.feature.FeatureTask;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class JarSignaturesTest extends EmbeddedFelix {

    private static final TestJar SHOP = TestJar.library("shop", 1).entry("text", "original");

    private Authority authority;

    @BeforeEach
    void trust() throws IOException {
        authority = new Authority(home.resolve("ca"), "ca");
        configure(Map.of("truststore", "ca/trusted.p12", "password", "ca/password"));
    }

    @Test
    void only_a_jar_that_a_trusted_signer_has_signed_completely_runs() throws Exception {
        Path signer = authority.member("signer");
        assertRefused(SHOP.bytes(), "is not signed");
        assertRefused(changed(signed(signer), "text"), "changed after it was signed");
        assertRefused(changed(signed(signer), "META-INF/added"), "META-INF/added is not signed");
        assertRefused(signed(new Authority(home.resolve("other"), "ca").member("signer")), "not trusted");
        assertRefused(
                signed(authority.member("server", CertificateBuilder::addExtendedKeyUsageServerAuth)),
                "not for code signing");

        deploy(feature("shop", "{}", Map.of(SHOP.id, signed(signer))));
        assertBundles("shop 1 active");
    }

    @Test
    void a_mistake_in_the_settings_does_not_turn_the_check_off() throws IOException {
        configure(Map.of("trustore", "ca/trusted.p12"));
        assertRefused(SHOP.bytes(), "truststore");
        configure(Map.of("truststore", "absent.p12"));
        assertRefused(SHOP.bytes(), "absent.p12 can't be read");
    }

    private void configure(Map<String, Object> settings) throws IOException {
        admin.getConfiguration(DeployerSettings.PID, "?").update(new Hashtable<>(settings));
    }

    private void assertRefused(byte[] jar, String part) {
        FeatureTask task = task(feature("shop", "{}", Map.of(SHOP.id, jar)));
        assertFails(runtime.prepare(task), part);
        assertFails(runtime.commit(task), part);
        assertBundles();
    }

    private byte[] signed(Path keystore) throws Exception {
        char[] password = Authority.PASSWORD.toCharArray();
        KeyStore keys = KeyStore.getInstance(keystore.toFile(), password);
        var key = (KeyStore.PrivateKeyEntry)
                keys.getEntry(keys.aliases().nextElement(), new KeyStore.PasswordProtection(password));
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try (ZipFile plain =
                new ZipFile(Files.write(home.resolve("plain.jar"), SHOP.bytes()).toFile())) {
            new JarSigner.Builder(key).build().sign(plain, out);
        }
        return out.toByteArray();
    }

    private byte[] changed(byte[] jar, String entry) throws IOException {
        Path file = Files.write(home.resolve("changed.jar"), jar);
        try (FileSystem zip = FileSystems.newFileSystem(file)) {
            Files.writeString(zip.getPath(entry), "changed");
        }
        return Files.readAllBytes(file);
    }
}
