package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.jar.JarFile;
import org.consort.processes.Await;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.osgi.framework.Bundle;

/** Tests that jars in {@code deploy/} replace installed bundles. */
@Tag("full")
class DeployTest extends ContainerFixture {

    private static final String NAME = "consort-ring";

    @Test
    void newer_jar_replaces_its_bundle_under_load_and_deleting_the_jar_restores_the_original() throws Exception {
        try (ContainerGroup group = new ContainerGroup(folder, "a", "b")) {
            String self = group.ask(1, "report").get("self");
            String version = version(group);
            Path newer = Jars.with(Jars.of(NAME), folder.resolve("newer.jar"), Map.of("Bundle-Version", "0.9.1"));

            drop(group, newer, "ring.jar");
            awaitVersion(group, "0.9.1");
            group.awaitProgress(1);
            Files.delete(group.home(1).folder().resolve("deploy/ring.jar"));
            awaitVersion(group, version);
            group.awaitProgress(1);

            group.awaitEqual();
            assertEquals(self, group.ask(1, "report").get("self"), "it left the group");
        }
    }

    @Test
    void truncated_outdated_or_unresolvable_jar_is_reported_and_not_installed() throws Exception {
        try (ContainerGroup group = new ContainerGroup(folder, "a", "b")) {
            String version = version(group);
            Path jar = Jars.of(NAME);
            byte[] bytes = Files.readAllBytes(jar);
            Path cut = Files.write(folder.resolve("cut.jar"), Arrays.copyOf(bytes, bytes.length / 2));
            Path older = Jars.with(jar, folder.resolve("older.jar"), Map.of("Bundle-Version", "0.0.1"));
            Path lacking = Jars.with(
                    jar,
                    folder.resolve("lacking.jar"),
                    Map.of("Bundle-Version", "0.9.2", "Require-Capability", "nowhere;filter:=\"(x=1)\""));

            drop(group, cut, "cut.jar");
            drop(group, older, "older.jar");
            drop(group, lacking, "lacking.jar");

            awaitProblem(group, "deploy/cut.jar was not installed: it is not a jar file, or is truncated");
            awaitProblem(
                    group, "deploy/older.jar was not installed: it is version 0.0.1 of bundle consort-ring, older");
            awaitProblem(group, "deploy/lacking.jar was not installed");
            awaitProblem(group, "nowhere");
            assertEquals(version, version(group));
            assertEquals(Bundle.ACTIVE, group.get(1).bundle(NAME).getState());
            group.awaitProgress(1);
        }
    }

    @Test
    void update_that_the_node_rejects_is_rolled_back_to_the_previous_version() throws Exception {
        TestHome home = singleHome();
        EmbeddedContainer a = embed(home);
        a.awaitMembers(1);
        a.shell("consort:db create stock");
        a.awaitOutput("consort:db put stock lamps kept", "REVISION");
        String shipped = a.bundle(NAME).getVersion().toString();

        assertRolledBack(a, home, NAME, shipped, Jars.broken(NAME, "RingProtocol", folder));
        assertRolledBack(
                a, home, "consort-database", shipped, Jars.broken("consort-database", "DatabaseModel", folder));
        home.deploy(Jars.with(Jars.of("consort-tcp"), folder.resolve("tcp.jar"), Map.of("Bundle-Version", "0.2.0")));
        Await.until("the update", () -> a.bundle("consort-tcp").getVersion().getMinor() == 2, a::log);
        assertRolledBack(
                a,
                home,
                "consort-tcp",
                "0.2.0",
                Jars.without("consort-tcp", "org.consort.tcp.TcpOutboundLink", folder));

        a.awaitOutput("consort:db get stock lamps", "kept");
    }

    private static void assertRolledBack(EmbeddedContainer a, TestHome home, String name, String version, Path jar)
            throws Exception {
        home.deploy(jar);
        Await.until(
                "the rollback of " + name,
                () -> a.deployProblems().toString().contains(jar.getFileName() + " is rolled back")
                        && a.bundle(name).getVersion().toString().equals(version),
                a::log);
        a.awaitOutput("consort:db put stock shelves one", "REVISION");
    }

    /** Uses the unmodified distribution, because the start order decides which bundle manages {@code deploy/}. */
    @Test
    void jar_present_in_deploy_at_startup_overrides_the_shipped_bundle_until_the_jar_is_deleted() throws Exception {
        TestHome home = singleHome();
        String version;
        try (JarFile shipped = new JarFile(Jars.of(NAME).toFile())) {
            version = shipped.getManifest().getMainAttributes().getValue("Bundle-Version");
        }
        Path newer = Jars.with(Jars.of(NAME), folder.resolve("newer.jar"), Map.of("Bundle-Version", "0.9.1"));
        Path deployed = Files.createDirectories(home.folder().resolve("deploy")).resolve("ring.jar");
        Files.copy(newer, deployed);
        home.run("start").expect(0);
        awaitRuns(home, "0.9.1");
        Files.delete(deployed);
        awaitRuns(home, version);

        Files.copy(newer, deployed);
        awaitRuns(home, "0.9.1");
        home.run("stop").expect(0);
        Files.delete(deployed);
        home.run("start").expect(0);
        awaitRuns(home, version);
    }

    /** Waits until this version of the bundle is active and no other version is installed. */
    private static void awaitRuns(TestHome home, String version) throws Exception {
        String expected = NAME + " " + version + " Active";
        Await.until(expected, () -> runs(home).equals(List.of(expected)), () -> runs(home) + "\n" + home.log());
    }

    private static List<String> runs(TestHome home) throws Exception {
        return home.run("shell", "felix:lb -s " + NAME)
                .output()
                .lines()
                .filter(line -> line.contains(NAME))
                .map(line -> line.replaceAll("\\s*\\|\\s*", "|").split("\\|"))
                .map(cells -> cells[3].replaceAll(" \\((.*)\\)", " $1") + " " + cells[1])
                .toList();
    }

    private static void drop(ContainerGroup group, Path jar, String name) throws IOException {
        Path deploy = group.home(1).folder().resolve("deploy");
        Path beside = Files.copy(jar, deploy.resolve(name + ".part"));
        Files.move(beside, deploy.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    }

    private static String version(ContainerGroup group) {
        return group.get(1).bundle(NAME).getVersion().toString();
    }

    private static void awaitVersion(ContainerGroup group, String version) throws Exception {
        Await.until(
                "version " + version,
                () -> version(group).equals(version),
                () -> group.get(1).log());
    }

    private static void awaitProblem(ContainerGroup group, String text) throws Exception {
        Await.until(
                text,
                () -> group.get(1).deployProblems().toString().contains(text),
                () -> group.get(1).log());
    }
}
