package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.consort.processes.Await;
import org.consort.processes.NodeProcess;
import org.consort.processes.ProcessCluster;
import org.consort.processes.Program;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs Consort in stock OSGi frameworks, following the README and {@code docs/operations/other-containers.md}.
 * {@code .ci/outside containers} also tests Karaf.
 */
class StockFrameworksTest {

    private static final Path OSGI = Path.of(System.getProperty("consort.osgi", ""));

    private static final Path STOCK = Path.of("target/stock").toAbsolutePath();
    private static final String GUIDE = "docs/operations/other-containers.md";
    private static final String BARE_FELIX = "mkdir bin; cp \"$STOCK\"/*felix.main* bin/felix.jar\n";

    @TempDir
    private Path folder;

    private final ProcessCluster nodes = ProcessCluster.onLoopback();

    @Test
    void karaf_features_list_the_same_bundles_as_the_osgi_distribution() throws IOException {
        List<String> listed = Pattern.compile(">mvn:[^/]+/([^<]+)<")
                .matcher(Files.readString(OSGI.resolve("features.xml")))
                .results()
                .map(url -> url.group(1).replace("/jar/", "-").replace('/', '-') + ".jar")
                .sorted()
                .toList();
        try (Stream<Path> jars = Stream.of(
                        Files.list(OSGI.resolve("bundles")),
                        Files.list(OSGI.resolve("console")),
                        Files.list(OSGI.resolve("examples")))
                .flatMap(files -> files)) {
            List<String> built = jars.map(jar -> jar.getFileName().toString())
                    .filter(name -> name.endsWith(".jar"))
                    .sorted()
                    .toList();
            // features.xml lists the add-ons even if they were not built.
            assertEquals(
                    built,
                    ConsortScript.hasAddons()
                            ? listed
                            : listed.stream().filter(built::contains).toList());
        }
    }

    @Test
    void karaf_features_depend_on_exactly_their_own_release() throws IOException {
        List<String> ranges = Pattern.compile("<feature version=\"([^\"]+)\"")
                .matcher(Files.readString(OSGI.resolve("features.xml")))
                .results()
                .map(range -> range.group(1).replaceAll("^\\[(.+),\\1]$", "exact"))
                .distinct()
                .toList();

        assertEquals(List.of("exact"), ranges);
    }

    @Test
    @Tag("full")
    void readme_steps_yield_two_nodes_that_accept_bundles_switch_their_stack_and_serve_the_console() throws Exception {
        run("mkdir -p felix/bundle felix/conf; cd felix\n" + BARE_FELIX
                + "cp \"$STOCK\"/*.jar bundle; rm bundle/*felix.main* bundle/org.eclipse*");
        Path built = folder.resolve("distribution/container/osgi/target/quick");
        Files.createSymbolicLink(Files.createDirectories(built).resolve("consort-osgi"), OSGI.toAbsolutePath());
        run(step("README.md", "felix-install"));
        run("sed -i 's/\\b7800\\b/%d/; s/\\b7801\\b/%d/; s/\\b7900\\b/%d/; s/\\b7901\\b/%d/' felix*/load/*"
                .formatted(TestHome.freePort(), TestHome.freePort(), TestHome.freePort(), TestHome.freePort()));
        String command = find("README.md", "Run `(java .*?)` in both folders");
        Map<String, Console> both = Map.of("a", start("felix", command), "b", start("felix-b", command));

        step("README.md", "felix-session")
                .lines()
                .forEach(line -> both.get(line.substring(0, 1)).type(line.substring(3)));
        both.get("b").await("twelve");

        run("for each in felix felix-b; do cp $(find '%s' -name '*felix.metatype*') $each/deploy; done"
                .formatted(ConsortScript.distribution()));
        for (Console node : both.values()) {
            Await.until(
                    "Metatype runs", () -> node.type("lb -s").matches("(?s).*Active[^\n]*felix.metatype.*"), node::log);
            assertTrue(node.type("consort:db get stock chairs").contains("twelve"), node::log);
            assertFalse(node.log().matches("(?s).*(leaves|ERROR|Exception).*"), node::log);
        }

        switchTheStack(both.get("a"), both.get("b"));
        addTheConsole(both.get("a"));
        both.get("a").type("consort:backup main.backup");
        stop();
        run("cd felix; rm -r consort-data/log-main\n" + step(GUIDE, "felix-restore"));
        Console restored = start("felix", command);
        assertTrue(restored.type("consort:db get stock chairs").contains("twelve"), restored::log);
    }

    private static void switchTheStack(Console a, Console b) throws Exception {
        String update = step(GUIDE, "felix-switch");
        a.type(update);
        b.await("the group runs on \"quorum over aeron\"");

        b.type(update.replace("quorum", "ring").replace("aeron", "tcp"));
        b.await("CONSORT-H726");
        String remedy = "consort:stack set main ring --transport tcp";
        assertTrue(b.type("consort:status").contains(remedy), b::log);
        b.type(remedy);
        assertTrue(a.type("consort:db get stock chairs").contains("twelve"), a::log);
        assertFalse(b.type("consort:status --wait 50").contains(remedy), b::log);
    }

    private void addTheConsole(Console node) throws Exception {
        int port = TestHome.freePort();
        run("mkdir copy; cp -R \"$CONSORT_OSGI/console\" copy; sed -i s/7880/%d/ copy/console/*.cfg; OSGI=copy\n"
                        .formatted(port)
                + step("README.md", "felix-console"));
        Map.of("", "<title>", "metrics", "consort_", "v1/groups", "ACTIVE")
                .forEach((path, text) -> assertDoesNotThrow(
                        () -> Await.until("/" + path, () -> page(port, path).contains(text), node::log)));
        assertFalse(node.type("consort:status --wait 50").contains("problem"), node::log);
    }

    private static String page(int port, String path) {
        try (InputStream in =
                URI.create("http://127.0.0.1:" + port + "/" + path).toURL().openStream()) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8);
        } catch (IOException notYet) {
            return "";
        }
    }

    @ParameterizedTest
    @CsvSource({"felix, felix-cache", "equinox, configuration/org.eclipse.osgi"})
    @Tag("full")
    void group_changes_its_stack_and_keeps_its_data_when_the_osgi_framework_cache_is_deleted(
            String framework, String cache) throws Exception {
        run(BARE_FELIX + "cp \"$STOCK\"/org.eclipse* .\n" + step(GUIDE, framework + "-install") + "cd load\n"
                + step(GUIDE, "configure"));
        Console node = start(".", step(GUIDE, framework + "-start"));
        node.type("consort:db create stock");
        assertHoldsEndWithTheirBundle(node);
        node.type("consort:stack set main quorum storage=durable --transport aeron");
        node.type("consort:db put stock chairs twelve");
        node.await("is out of date: the group runs on \"quorum{storage=durable} over aeron\"");
        assertFalse(node.log().contains("ERROR"), node::log);

        stop();
        run("rm -r " + cache);
        node = start(".", step(GUIDE, framework + "-start"));
        assertTrue(node.type("consort:db get stock chairs").contains("twelve"), node::log);
        assertFalse(Files.exists(folder.resolve("null")));
    }

    /** {@code .ci/outside core} also runs this test without the add-ons. */
    @Test
    @Tag("full")
    void three_nodes_in_felix_switch_their_stack() throws Exception {
        List<Console> group = new ArrayList<>();
        int seedPort = TestHome.freePort();
        for (String name : List.of("a", "b", "c")) {
            run("mkdir %s; cd %1$s; DATA=$PWD/data; SEEDS=127.0.0.1:%d\n".formatted(name, seedPort)
                    + (group.isEmpty() ? "TCP_PORT=" + seedPort + "\n" : "")
                    + BARE_FELIX + step(GUIDE, "felix-install") + "cd load\n" + step(GUIDE, "configure")
                    + "echo 'name = " + name + "' >org.consort.node.cfg");
            group.add(start(name, step(GUIDE, "felix-start")));
        }
        group.get(0).type("consort:db create stock");
        group.get(0).type("consort:db put stock chairs twelve");

        group.get(1).type("consort:stack set main quorum --transport aeron");

        for (Console node : group) {
            assertTrue(node.type("consort:db get stock chairs").contains("twelve"), node::log);
            assertTrue(node.type("consort:stack show").matches("(?s).*quorum +aeron.*"), node::log);
            assertTrue(node.type("consort:status --json").contains("[\"a\",\"b\",\"c\"]"), node::log);
        }
    }

    private void assertHoldsEndWithTheirBundle(Console node) throws Exception {
        node.type("holder = installBundle " + Jars.carelessHolder(folder).toUri()
                + "; $holder start; $holder stop; $holder start; $holder stop");
        assertEquals(3, node.log().split("the holder has started", -1).length, node::log);
    }

    private record Console(NodeProcess process, Path output) {
        /** Runs a shell command and returns everything that is printed until the command ends. */
        String type(String line) {
            int offset = log().length();
            process.send(line + "\necho \"end\" \"at" + offset + "\"");
            await("end at" + offset);
            return log().substring(offset);
        }

        void await(String text) {
            assertDoesNotThrow(() -> Await.until(text, () -> log().contains(text), this::log));
        }

        String log() {
            return assertDoesNotThrow(() -> Files.readString(output, StandardCharsets.ISO_8859_1));
        }
    }

    private Console start(String directory, String command) throws Exception {
        Path output = Files.createTempFile(folder, "", ".log");
        Console node = new Console(
                nodes.start(shell("cd " + directory + "; exec " + command).outputTo(output)), output);
        node.await("state=active");
        node.type("consort:status --wait 50");
        return node;
    }

    @AfterEach
    void stop() {
        nodes.close();
    }

    private void run(String script) throws Exception {
        shell(script).run().expect(0);
    }

    private Program shell(String script) throws IOException {
        int port = TestHome.freePort();
        return Program.of("sh", "-ec", script)
                .in(folder)
                .env("STOCK", STOCK)
                .env("FELIX", folder.resolve("felix"))
                .env("CONSORT_OSGI", OSGI)
                .env("DATA", folder.resolve("data"))
                .env("TCP_PORT", port)
                .env("AERON_PORT", TestHome.freePort())
                .env("SEEDS", "127.0.0.1:" + port)
                .env("JDK_JAVA_OPTIONS", "-XX:TieredStopAtLevel=1");
    }

    private static String step(String page, String name) throws IOException {
        String script = find(page, "(?s)<!-- " + name + " -->\n```\\w*\n(.*?)```");
        // The guide lists the model "features", which exists only in the add-ons.
        return ConsortScript.hasAddons() ? script : script.replace(" features,", "");
    }

    private static String find(String page, String pattern) throws IOException {
        return Pattern.compile(pattern)
                .matcher(Files.readString(Path.of("../..", page)))
                .results()
                .findFirst()
                .orElseThrow()
                .group(1);
    }
}
