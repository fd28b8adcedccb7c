package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.jar.Attributes;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import org.consort.processes.Await;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * Builds a custom protocol from the template and runs it in a group under load. Follows
 * {@code docs/guide/extending.md}, as an external developer would.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("full")
class OwnProtocolTest {

    @TempDir
    private static Path folder;

    private TemplateBuild build;
    private List<TestHome> homes = List.of();

    /** Compiles, runs the contract suite and the simulator, and makes a bundle. */
    @BeforeAll
    void build() throws Exception {
        build = new TemplateBuild(folder);
        build.maven("verify", "-Dconsort.scale=0.05").expect(0).prints("SequencerContractTest");
    }

    @AfterEach
    void stopAll() throws Exception {
        TestHome.destroy(homes);
    }

    @Test
    void protocol_bundle_embeds_the_view_agreement_library_and_imports_only_the_api() throws IOException {
        try (JarFile jar = new JarFile(build.jar().toFile())) {
            String imports = jar.getManifest().getMainAttributes().getValue("Import-Package");

            assertTrue(jar.stream().anyMatch(entry -> entry.getName().equals("org/consort/views/ViewAgreement.class")));
            assertTrue(imports.contains("org.consort.spi.protocol"), imports);
            assertTrue(!imports.contains("org.consort.views") && !imports.contains("org.consort.host"), imports);
        }
    }

    @Test
    void group_under_load_switches_to_the_custom_protocol_and_back_only_when_all_members_have_it() throws Exception {
        homes = TestHome.make(folder.resolve("own"), "a", "b", "c");
        try (LineLoad load = new LineLoad(folder)) {
            for (TestHome home : homes) {
                load.into(home);
                home.run("start", "--wait", "60").expect(0);
            }
            load.begin(homes.size());
            load.awaitMore(500);

            install(homes.get(0));
            install(homes.get(1));
            homes.get(0)
                    .run("shell", "stack set sequencer")
                    .expect(1)
                    .prints("nothing was changed")
                    .prints("c can't: it has no protocol 'sequencer', only [quorum, ring]");
            load.awaitMore(500);

            install(homes.get(2));
            homes.get(2).run("shell", "stack set sequencer").expect(0).prints("changed");
            load.awaitMore(2_000);
            TestHome other = homes.get(1);
            Await.until(
                    "the sequencer's counters are shown",
                    () -> other.run("shell", "group statistics").output().contains("sequencer.delivered"),
                    other::log);
            homes.get(0).run("shell", "stack set sequencer window.bytes=4096").expect(0);
            load.awaitMore(500);
            other.run("shell", "stack set ring").expect(0).prints("changed");
            load.awaitMore(1_000);

            load.endsExactlyOnce();
        }
    }

    @Test
    void status_reports_a_missing_package_version_and_a_bundle_that_provides_no_service() throws Exception {
        homes = TestHome.make(folder.resolve("bad"), "a");
        TestHome home = homes.get(0);
        home.run("start", "--wait", "60").expect(0);
        String spi = "org.consort.spi.protocol";
        bundle(home, "com.example.late", spi + ";version=\"[9,10)\"");
        bundle(home, "com.example.idle", spi);

        Await.until("the first is reported", () -> statusContains(home, "was not installed"), home::log);
        Await.until("the other is reported", () -> statusContains(home, "provides no service"), home::log);
        home.run("status")
                .expect(2)
                .prints("com.example.late.jar was not installed: it needs package " + spi
                        + " of version >= 9.0.0 and < 10.0.0, but the available versions are ")
                .prints("com.example.idle 1.0.0 uses " + spi
                        + " but provides no service: annotate its class with @Component");
        home.run("shell", "stack list").expect(0).prints("consort-ring").prints("transport");
    }

    private static boolean statusContains(TestHome home, String part) throws Exception {
        return home.run("status").output().contains(part);
    }

    private static void bundle(TestHome home, String name, String imports) throws IOException {
        Manifest manifest = new Manifest();
        Attributes main = manifest.getMainAttributes();
        main.put(Attributes.Name.MANIFEST_VERSION, "1.0");
        main.putValue("Bundle-ManifestVersion", "2");
        main.putValue("Bundle-SymbolicName", name);
        main.putValue("Bundle-Version", "1.0.0");
        main.putValue("Import-Package", imports);
        Path made = Files.createDirectories(home.folder().resolve("deploy")).resolve(name + ".new");
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(made), manifest)) {
            jar.finish();
        }
        Files.move(made, made.resolveSibling(name + ".jar"), StandardCopyOption.ATOMIC_MOVE);
    }

    /** Copies the bundle into {@code deploy/} and waits until the container lists the protocol. */
    private void install(TestHome home) throws Exception {
        home.deploy(build.jar());
        Await.until(
                home.name() + " offers the protocol",
                () -> home.run("shell", "stack list").output().contains("sequencer"),
                home::log);
    }
}
