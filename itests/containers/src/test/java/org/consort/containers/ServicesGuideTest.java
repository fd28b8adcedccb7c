package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.consort.processes.NodeProcess;
import org.consort.processes.Program;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Upgrades the durable service of {@code docs/guide/services.md} to its second release, using the source, the diff and
 * the sessions that the guide shows. The test uses the JDK's source launcher instead of Maven, and free ports instead
 * of the guide's ports.
 */
class ServicesGuideTest {

    private static final Pattern COMMAND =
            Pattern.compile("\\$ echo (.*) \\| mvn -q compile exec:java -Dexec.args=7800");

    private final List<Integer> ports = new ArrayList<>();

    @TempDir
    private Path folder;

    @BeforeEach
    void choosePorts() throws IOException {
        for (int i = 0; i < 3; i++) {
            ports.add(TestHome.freePort());
        }
    }

    @Tag("full")
    @Test
    void second_release_of_the_shop_example_keeps_the_orders_taken_by_the_first_release() throws Exception {
        install(firstRelease());
        runSession("shop-first");

        install(secondRelease());
        runSession("shop-second");
    }

    @Test
    @Tag("full")
    void after_a_crash_the_shop_example_refuses_its_new_release_until_the_old_one_has_run_again() throws Exception {
        install(firstRelease());
        try (NodeProcess crashing = shop().start()) {
            crashing.send("tea 10");
            crashing.await("accepted", Duration.ofMinutes(1));
        }

        install(secondRelease());
        run("tea 1").expect(1).prints("Start the release that executed these calls");
        install(firstRelease());
        run("").expect(0);

        install(secondRelease());
        runSession("shop-second");
    }

    private static String firstRelease() throws IOException {
        return Files.readString(Path.of("../../docs/templates/inventory/src/main/java/Shop.java"));
    }

    private static String secondRelease() throws IOException {
        String source = firstRelease();
        List<String> change = block("shop-change");
        for (int i = 0; i < change.size(); i += 2) {
            String removed = change.get(i).substring(1) + "\n";
            assertTrue(source.contains(removed), removed);
            source = source.replace(removed, change.get(i + 1).substring(1) + "\n");
        }
        return source;
    }

    /** Returns the lines of the code block that follows an HTML comment in the guide. */
    private static List<String> block(String comment) throws IOException {
        return Files.readAllLines(Path.of("../../docs/guide/services.md")).stream()
                .dropWhile(line -> !line.equals("<!-- " + comment + " -->"))
                .skip(2)
                .takeWhile(line -> !line.equals("```"))
                .toList();
    }

    private void install(String source) throws IOException {
        Files.writeString(
                folder.resolve("Shop.java"),
                Pattern.compile(":780(\\d)")
                        .matcher(source)
                        .replaceAll(port -> ":" + ports.get(Integer.parseInt(port.group(1)))));
    }

    private void runSession(String comment) throws Exception {
        List<String> session = block(comment);
        Matcher command = COMMAND.matcher(session.get(0));
        assertTrue(command.matches(), session.get(0));

        String output = run(command.group(1)).expect(0).output();

        assertEquals(
                session.subList(1, session.size()),
                output.lines()
                        .filter(line -> line.matches("(accepted|refused) .*"))
                        .toList(),
                output);
    }

    private Program.Result run(String input) throws Exception {
        return shop().input(Files.writeString(folder.resolve("input"), input + "\n"))
                .run();
    }

    private Program shop() {
        return Program.jdk(
                        "java",
                        "-XX:TieredStopAtLevel=1",
                        "-cp",
                        System.getProperty("java.class.path"),
                        "Shop.java",
                        ports.get(0))
                .in(folder);
    }
}
