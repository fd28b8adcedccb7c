package org.consort.benchmarks;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import com.example.token.TokenFactory;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarOutputStream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.consort.spi.protocol.ProtocolFactory;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the command that compares protocols. Only its simulator part runs, not the part with real processes. */
class ProtocolComparisonTest {

    @TempDir
    Path folder;

    @Test
    void a_protocol_in_a_jar_is_compared_with_the_ring_and_the_quorum_protocol() throws Exception {
        String printed = compare(jar("token", TokenFactory.class.getName()), "ratis", "members=4,3", "processes=0");

        List<String> csv = Files.readAllLines(folder.resolve("comparison/simulator.csv"));
        assertEquals("protocol,members,frames,bytes,busiest_link_pct,hops,crash_pause_ms", csv.get(0));
        assertEquals(
                List.of("ring,3", "quorum,3", "token,3", "ring,4", "quorum,4", "token,4"),
                csv.stream()
                        .skip(1)
                        .map(row -> row.replaceFirst("(,\\d+),.*", "$1"))
                        .toList());
        assertTrue(printed.replaceAll(" +", ",").contains(String.join("\n", csv)), printed);
        assertTrue(printed.contains("ratis is not deterministic"), printed);
        String chart = DocumentBuilderFactory.newInstance()
                .newDocumentBuilder()
                .parse(folder.resolve("comparison/simulator.svg").toFile())
                .getDocumentElement()
                .getTextContent();
        assertTrue(chart.contains("token") && chart.contains("Latency, hops"), chart);
    }

    @Test
    void invalid_arguments_are_rejected_with_a_remedy() throws IOException {
        assertRejected("name a jar, or one of [quorum, ratis, ring]", "paxos");
        assertRejected("does not exist", folder.resolve("missing.jar").toString());
        assertRejected("has no protocol", jar("empty", ""));
        assertRejected("Check the class name", jar("misspelled", "com.example.Missing"));
        assertRejected(
                "two protocols have the type 'token'",
                jar("one", TokenFactory.class.getName()),
                jar("other", TokenFactory.class.getName()));
        assertRejected("17 is not between 3 and 16", "members=3,17");
        assertRejected("unknown option size", "size=100");
    }

    private void assertRejected(String message, String... words) {
        String actual = String.valueOf(assertThrows(IllegalArgumentException.class, () -> compare(words))
                .getMessage());
        assertTrue(actual.contains(message), actual);
    }

    private String compare(String... words) throws IOException, InterruptedException {
        ByteArrayOutputStream printed = new ByteArrayOutputStream();
        new ProtocolComparison(List.of(words), new RunFolders(folder.resolve("data"), folder.resolve("logs")))
                .run(new PrintStream(printed, true, StandardCharsets.UTF_8));
        return printed.toString(StandardCharsets.UTF_8);
    }

    /**
     * Writes a jar that only registers the factory as a service, and returns its path. The factory class itself is on
     * the test's class path.
     */
    private String jar(String name, String factory) throws IOException {
        Path file = folder.resolve(name + ".jar");
        try (JarOutputStream jar = new JarOutputStream(Files.newOutputStream(file))) {
            jar.putNextEntry(new JarEntry("META-INF/services/" + ProtocolFactory.class.getName()));
            jar.write(factory.getBytes(StandardCharsets.UTF_8));
        }
        return file.toString();
    }
}
