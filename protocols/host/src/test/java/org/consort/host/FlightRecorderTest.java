package org.consort.host;

import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import jdk.jfr.Recording;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.StackChangeResult;
import org.consort.processes.Program;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a recording of Java Flight Recorder has of a group, read as {@code docs/operations/monitoring.md} says. */
@Tag("full")
class FlightRecorderTest {

    @TempDir
    private Path folder;

    @Test
    void a_recording_has_views_changes_of_the_stack_suspicions_and_what_blocked_the_group() throws Exception {
        Path file = folder.resolve("consort.jfr");
        try (Recording recording = new Recording()) {
            recording.start();
            fly();
            recording.dump(file);
        }
        String printed = print(file);
        assertTrue(printed.contains("consort.ViewInstalled {"), printed);
        assertTrue(printed.matches("(?s).*consort.StackChanged \\{.*?pause = \\d.*"), printed);
        assertTrue(printed.matches("(?s).*consort.Suspicion \\{.*?suspected = true.*"), printed);
        assertTrue(printed.matches("(?s).*consort.GroupBlocked \\{.*?duration = \\d.*"), printed);
    }

    private static void fly() {
        TestCluster cluster = new TestCluster("a", "b", "c");
        cluster.startAll("a", "b", "c");
        ProtocolStack narrow = ProtocolStack.of("sequencer").with("window", "2");
        CompletableFuture<Outcome<StackChangeResult>> changed =
                Outcome.of(cluster.group("a").admin().changeStack(narrow));
        cluster.network.await("a change", changed::isDone);
        cluster.network.await(
                "its pause",
                () -> cluster.group("a").statistics().text("stack.pause.count").equals("1"));
        cluster.network.cutBoth("at-c", "at-a");
        cluster.network.cutBoth("at-c", "at-b");
        cluster.network.await("a minority", () -> cluster.group("c").state() == Group.State.BLOCKED);
        CompletableFuture<Void> left = cluster.group("c").leave();
        cluster.network.await("its end", left::isDone);
        assertTrue(cluster.group("a").statistics().number("delivery.latency.sum.us") >= 0);
    }

    private String print(Path file) throws IOException, InterruptedException {
        return Program.jdk("jfr", "print", "--events", "consort.*", file)
                .run()
                .expect(0)
                .output();
    }
}
