package org.consort.jfr;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import jdk.jfr.EventType;
import jdk.jfr.FlightRecorder;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordedEvent;
import jdk.jfr.consumer.RecordingFile;
import org.consort.Group;
import org.consort.GroupListener;
import org.consort.MemberId;
import org.consort.ProtocolStack;
import org.consort.Registration;
import org.consort.junit.ConsortExtension;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class EventRecorderTest {

    @RegisterExtension
    private final ConsortExtension cluster = ConsortExtension.withMembers(3);

    /** Runs first, because a JVM that has made a recording keeps Flight Recorder loaded. */
    @Test
    @Order(1)
    void callback_thread_does_not_load_flight_recorder_without_a_recording() throws Exception {
        Group c = cluster.group("c");
        Registration recorder = EventRecorder.record(c);
        // The future completes after the listener has received the view.
        c.submit(ByteBuffer.allocate(1)).get();
        recorder.close();

        assertEquals(
                List.of(),
                FlightRecorder.getFlightRecorder().getEventTypes().stream()
                        .map(EventType::getName)
                        .filter(name -> name.startsWith("consort."))
                        .toList());
    }

    @Test
    @Tag("full")
    void recording_contains_views_stack_changes_suspicions_and_blocked_periods(@TempDir Path folder) throws Exception {
        Group c = cluster.group("c");
        Path file = folder.resolve("consort.jfr");
        try (Recording recording = new Recording()) {
            recording.start();
            EventRecorder.record(c);
            c.admin().changeStack(ProtocolStack.of("quorum")).get();
            c.submit(ByteBuffer.allocate(1)).get();
            CountDownLatch suspicion = nextSuspicion(c);
            cluster.cut("c");
            cluster.awaitState("c", Group.State.BLOCKED);
            cluster.awaitView("a", "b");
            // Each member has its own failure detector, so the others may exclude c before c suspects them.
            assertTrue(suspicion.await(30, TimeUnit.SECONDS), "c has not suspected another member");
            cluster.heal();
            cluster.awaitView("a", "b", "c");
            // Wait for one more message. Its future completes on the callback thread, after the listeners have received
            // all earlier events.
            c.submit(ByteBuffer.allocate(1)).get();
            recording.dump(file);
        }

        List<RecordedEvent> events = RecordingFile.readAllEvents(file);
        assertEquals(c.name(), first(events, "ViewInstalled").getString("group"));
        assertEquals(2, first(events, "StackChanged").getLong("epoch"));
        assertTrue(first(events, "StackChanged").getDuration("pause").compareTo(Duration.ZERO) > 0);
        assertTrue(first(events, "Suspicion").getBoolean("suspected"));
        assertTrue(first(events, "GroupBlocked").getDuration().compareTo(Duration.ZERO) > 0);
    }

    /** Returns a latch that opens when the group's local member next suspects another member. */
    private static CountDownLatch nextSuspicion(Group group) {
        CountDownLatch suspicion = new CountDownLatch(1);
        group.listen(new GroupListener() {
            @Override
            public void onSuspicion(MemberId member, boolean suspected, String why) {
                if (suspected) {
                    suspicion.countDown();
                }
            }
        });
        return suspicion;
    }

    private static RecordedEvent first(List<RecordedEvent> events, String name) {
        return events.stream()
                .filter(event -> event.getEventType().getName().equals("consort." + name))
                .min(Comparator.comparing(RecordedEvent::getStartTime))
                .orElseThrow(() -> new AssertionError("the recording has no event " + name));
    }
}
