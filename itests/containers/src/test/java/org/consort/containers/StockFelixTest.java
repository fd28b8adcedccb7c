package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.apache.felix.main.Main;
import org.consort.processes.Await;
import org.consort.processes.ProcessCluster;
import org.consort.processes.Program;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Follows {@code docs/operations/other-containers.md}. {@code .ci/outside containers} adds Karaf, and several members. */
class StockFelixTest {

    private static final Path OSGI = Path.of(System.getProperty("consort.osgi", ""));

    @TempDir
    private Path folder;

    private final ProcessCluster felix = ProcessCluster.onLoopback();

    @Test
    void the_karaf_features_have_the_same_bundles() throws IOException {
        List<String> listed = Pattern.compile(">mvn:[^/]+/([^<]+)<")
                .matcher(Files.readString(OSGI.resolve("features.xml")))
                .results()
                .map(url -> url.group(1).replace("/jar/", "-").replace('/', '-') + ".jar")
                .sorted()
                .toList();
        try (Stream<Path> jars = Files.list(OSGI.resolve("bundles"))) {
            assertEquals(jars.map(jar -> jar.getFileName().toString()).sorted().toList(), listed);
        }
    }

    @Test
    @Tag("full")
    void a_group_changes_its_stack_and_keeps_its_data_when_the_cache_is_cleaned() throws Exception {
        Files.copy(
                Path.of(Main.class
                        .getProtectionDomain()
                        .getCodeSource()
                        .getLocation()
                        .toURI()),
                Files.createDirectory(folder.resolve("bin")).resolve("felix.jar"));
        run(step("felix-install") + "cd load\n" + step("configure"));
        start();
        type("consort:db create stock");
        assertHoldsEndWithTheirBundle();
        type("consort:stack set main quorum storage=durable --transport aeron");
        type("consort:db put stock chairs twelve; echo written");
        Await.until("the row is written", () -> log().contains("written\n"), this::log);
        assertFalse(log().contains("ERROR"), this::log);
        stop();

        run("rm -r felix-cache");
        start();
        type("consort:db get stock chairs");
        Await.until("the row is read", () -> log().contains("twelve"), this::log);
        assertFalse(Files.exists(folder.resolve("null")));
    }

    private void assertHoldsEndWithTheirBundle() throws Exception {
        type("holder = installBundle " + Jars.carelessHolder(folder).toUri()
                + "; $holder start; $holder stop; $holder start; $holder stop");
        Await.until("it starts twice", () -> log().split("the holder has started", -1).length == 3, this::log);
    }

    private void start() throws Exception {
        felix.start(shell("exec " + step("felix-start")).outputTo(Files.writeString(folder.resolve("felix.log"), "")));
        Await.until("the group is founded", () -> log().contains("state=active"), this::log);
        type("consort:status --wait 50");
    }

    @AfterEach
    void stop() {
        felix.close();
    }

    private void type(String line) {
        felix.get(0).send(line);
    }

    private String log() {
        return assertDoesNotThrow(() -> Files.readString(folder.resolve("felix.log")));
    }

    private void run(String script) throws Exception {
        shell(script).run().expect(0);
    }

    private Program shell(String script) throws IOException {
        int port = TestHome.freePort();
        return Program.of("sh", "-ec", script)
                .in(folder)
                .env("CONSORT_OSGI", OSGI)
                .env("DATA", folder.resolve("data"))
                .env("TCP_PORT", port)
                .env("AERON_PORT", TestHome.freePort())
                .env("SEEDS", "127.0.0.1:" + port)
                .env("JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1");
    }

    private static String step(String name) throws IOException {
        return Pattern.compile("(?s)<!-- " + name + " -->\n```sh\n(.*?)```")
                .matcher(Files.readString(Path.of("../../docs/operations/other-containers.md")))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }
}
