package org.consort.deployer;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.netty.pkitesting.CertificateBuilder;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.util.Hashtable;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.jar.JarFile;
import java.util.zip.ZipEntry;
import java.util.zip.ZipFile;
import java.util.zip.ZipInputStream;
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
    void only_jars_that_are_completely_signed_by_a_trusted_signer_are_deployed() throws Exception {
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

    /** If a jar has no entry {@code text}, Java and Felix fall back to reading the directory entry {@code text/}. */
    @Test
    void jar_in_which_a_signed_file_was_replaced_by_a_directory_entry_with_content_is_rejected() throws Exception {
        Map<String, byte[]> files = unzip(signed(authority.member("signer")));
        files.remove("text");
        files.put("text/", "forged".getBytes(StandardCharsets.UTF_8));
        assertRefused(TestJar.zip(files), "text/ is not signed");
    }

    @Test
    void signed_jar_with_an_added_directory_entry_is_rejected_unless_the_entry_is_empty() throws Exception {
        Map<String, byte[]> files = unzip(signed(authority.member("signer")));
        files.put("Added.class/", new byte[1]);
        assertRefused(TestJar.zip(files), "Added.class/ is not signed");

        files.put("Added.class/", new byte[0]);
        deploy(feature("shop", "{}", Map.of(SHOP.id, TestJar.zip(files))));
    }

    @Test
    void jar_from_which_a_signed_file_was_removed_is_rejected() throws Exception {
        Map<String, byte[]> files = unzip(signed(authority.member("signer")));
        files.remove("text");
        assertRefused(TestJar.zip(files), "text was removed after it was signed");

        String manifest = new String(files.get(JarFile.MANIFEST_NAME), StandardCharsets.UTF_8);
        files.put(
                JarFile.MANIFEST_NAME,
                manifest.substring(0, manifest.indexOf("Name: text")).getBytes(StandardCharsets.UTF_8));
        assertRefused(TestJar.zip(files), "is refused");
    }

    @Test
    void jar_with_a_modified_or_shadowed_manifest_is_rejected() throws Exception {
        Map<String, byte[]> files = unzip(signed(authority.member("signer")));
        byte[] original = files.get(JarFile.MANIFEST_NAME);
        byte[] forged = ("Bundle-Activator: Other\r\n" + new String(original, StandardCharsets.UTF_8))
                .getBytes(StandardCharsets.UTF_8);
        files.put(JarFile.MANIFEST_NAME, forged);
        assertRefused(TestJar.zip(files), "is refused");

        files.put("meta-inf/manifest.mf", original);
        assertRefused(TestJar.zip(files), "is refused");
    }

    @Test
    void settings_with_which_a_deployment_would_fail_are_a_problem() throws IOException {
        SettingsCheck check = new SettingsCheck(context, admin);
        assertEquals(List.of(), check.problems());

        for (String[] wrong : new String[][] {
            {"repositorys", "x", "closest match: 'repositories'"},
            {"repositories", "htps:/x", "invalid repository"},
            {"truststore", "absent.p12", "absent.p12 can't be read"},
        }) {
            configure(Map.of(wrong[0], wrong[1]));
            assertTrue(check.problems().toString().contains(wrong[2]), check.problems()::toString);
        }
    }

    @Test
    void invalid_truststore_settings_do_not_disable_signature_verification() throws IOException {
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

    private static Map<String, byte[]> unzip(byte[] jar) throws IOException {
        Map<String, byte[]> files = new LinkedHashMap<>();
        try (ZipInputStream in = new ZipInputStream(new ByteArrayInputStream(jar))) {
            for (ZipEntry entry = in.getNextEntry(); entry != null; entry = in.getNextEntry()) {
                files.put(entry.getName(), in.readAllBytes());
            }
        }
        return files;
    }

    private byte[] changed(byte[] jar, String entry) throws IOException {
        Path file = Files.write(home.resolve("changed.jar"), jar);
        try (FileSystem zip = FileSystems.newFileSystem(file)) {
            Files.writeString(zip.getPath(entry), "changed");
        }
        return Files.readAllBytes(file);
    }
}
