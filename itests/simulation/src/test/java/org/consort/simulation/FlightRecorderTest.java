package org.consort.simulation;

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
class FlightRecorderTest extends Scenarios {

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

    private void fly() {
        cluster.startAll("a", "b", "c");
        ProtocolStack narrow = cluster.narrowStack();
        CompletableFuture<Outcome<StackChangeResult>> changed =
                Outcome.of(cluster.group("a").admin().changeStack(narrow));
        cluster.await("a change", changed::isDone);
        cluster.await("its pause", () -> cluster.group("a").statistics().number("stack.pause.count") == 1);
        cluster.cutBoth("c", "a");
        cluster.cutBoth("c", "b");
        cluster.await("a minority", () -> cluster.group("c").state() == Group.State.BLOCKED);
        CompletableFuture<Void> left = cluster.group("c").leave();
        cluster.await("its end", left::isDone);
        assertTrue(cluster.group("a").statistics().number("delivery.latency.sum.us") >= 0);
    }

    private String print(Path file) throws IOException, InterruptedException {
        return Program.jdk("jfr", "print", "--events", "consort.*", file)
                .run()
                .expect(0)
                .output();
    }
}
