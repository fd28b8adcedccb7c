package org.consort.containers;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Scanner;
import org.consort.Group;
import org.consort.GroupSettings;
import org.consort.Node;
import org.consort.NodeSettings;
import org.consort.processes.NodeProcess;
import org.consort.processes.Program;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** No {@link DocumentedLimit} overflows a small heap. The JVM that goes to the limits exits if its heap is full. */
@Tag("full")
class LimitsTest {

    private static final Duration TIME_LIMIT = Duration.ofSeconds(60);
    private static final List<String> OPTIONS =
            List.of("-Xmx128m", "-XX:+UseG1GC", "-XX:TieredStopAtLevel=1", "-XX:+ExitOnOutOfMemoryError");

    private static NodeProcess child;

    @AfterAll
    static void stop() {
        if (child != null) {
            child.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    void node_with_a_small_heap_accepts_or_refuses_the_maximum_and_then_serves(DocumentedLimit limit) throws Exception {
        NodeProcess used =
                child != null ? child : Program.java(OPTIONS, Child.class).start();
        child = null;
        try {
            used.send(limit.name());
            assertEquals(limit.expected(), used.await("ended", TIME_LIMIT));
            child = used;
        } finally {
            if (child == null) {
                used.close();
            }
        }
    }

    /** Goes to the limit that each line of its input names, with a new node. */
    static final class Child {

        public static void main(String[] arguments) {
            for (Scanner in = new Scanner(System.in, StandardCharsets.UTF_8); in.hasNextLine(); ) {
                DocumentedLimit limit = DocumentedLimit.valueOf(in.nextLine());
                String outcome;
                try (Node node = Node.start(NodeSettings.named("a").with("tcp", "port", "0"))) {
                    Group group = node.join(GroupSettings.named("limits").with("bootstrap.delay.ms", "0"));
                    group.joined().join();
                    outcome = limit.reach(group);
                    group.readPoint().join();
                }
                System.out.println("ended " + outcome);
            }
        }
    }
}
