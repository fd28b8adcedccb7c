package org.consort.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import jakarta.servlet.ServletOutputStream;
import jakarta.servlet.WriteListener;
import jakarta.servlet.http.HttpServletRequest;
import jakarta.servlet.http.HttpServletResponse;
import java.io.ByteArrayOutputStream;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.consort.Delivery;
import org.consort.Group;
import org.consort.MemberId;
import org.consort.Message;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.View;
import org.consort.testkit.abstraction.StubGroup;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests which events a stream client receives, and when they are flushed. */
class EventStreamTest {

    private static final MemberId A = new MemberId("a", 1);

    private final EventBuffer events =
            new EventBuffer(new StubGroup(() -> A, () -> EventBufferTest.view(1, 1, A), () -> EventBufferTest.CONTROL));

    /** The text that the client received with each flush. */
    private final List<String> received = new ArrayList<>();

    /** Runs an event stream, and runs the next step after each flush. The last step must end the stream. */
    private void read(Optional<Receipt> seen, Runnable... steps) throws Exception {
        ByteArrayOutputStream sent = new ByteArrayOutputStream();
        ServletOutputStream out = new ServletOutputStream() {
            @Override
            public void write(int one) {
                sent.write(one);
            }

            @Override
            public boolean isReady() {
                return true;
            }

            @Override
            public void setWriteListener(WriteListener listener) {}
        };
        HttpServletResponse response = (HttpServletResponse) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {HttpServletResponse.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("flushBuffer")) {
                        received.add(sent.toString(StandardCharsets.UTF_8));
                        sent.reset();
                        steps[received.size() - 1].run();
                    }
                    return method.getName().equals("getOutputStream") ? out : null;
                });
        HttpServletRequest request = (HttpServletRequest) Proxy.newProxyInstance(
                getClass().getClassLoader(),
                new Class<?>[] {HttpServletRequest.class},
                (proxy, method, arguments) -> null);
        new EventStream(events, request, response).run(seen);
    }

    private void deliver(long index, int bytes) {
        events.onMessage(
                new Message(A, Delivery.ATOMIC, new Receipt(1, index), ByteBuffer.allocate(bytes), Optional.empty()));
    }

    private void completeFrom(long index) {
        assertTrue(events.onReadPoint(new Outcome.Done<>(new Receipt(1, index), new Receipt(1, index))));
    }

    /** Otherwise the client of an idle group would wait ten seconds for the headers. */
    @Test
    void headers_and_begin_event_are_flushed_before_any_group_event_occurs() throws Exception {
        completeFrom(1);
        read(Optional.empty(), events::close);
        assertTrue(received.get(0).contains("\"begin\""), received::toString);
    }

    @Test
    void caught_up_client_is_notified_of_the_gap_when_the_node_rejoins() throws Exception {
        completeFrom(1);
        read(
                Optional.of(new Receipt(1, 1)),
                () -> deliver(2, 1),
                () -> {
                    events.onState(Group.State.JOINING, "taken for dead");
                    events.onView(EventBufferTest.view(2, 50, A));
                    deliver(51, 1);
                },
                events::close);

        assertEquals(3, received.size());
        assertTrue(received.get(1).contains("\"index\":2"), received::toString);
        String after = received.get(2);
        assertTrue(
                after.contains("\"compacted\"") && after.contains("\"index\":51") && !after.contains("\"JOINING\""),
                after);
    }

    @Test
    void while_the_node_joins_each_gap_is_reported_before_the_next_message() throws Exception {
        completeFrom(1);
        read(
                Optional.of(new Receipt(1, 1)),
                () -> {
                    events.onState(Group.State.JOINING, "taken for dead");
                    deliver(179, 1);
                },
                () -> {
                    events.onGap(179, 183);
                    deliver(184, 1);
                    deliver(185, 1);
                },
                () -> events.onView(EventBufferTest.view(2, 186, A)),
                events::close);

        List<String> all = String.join("", received)
                .lines()
                .map(line -> line.replaceAll("\\{\"type\":\"(\\w+)\".*?\"index\":(\\d+).*", "$1 $2"))
                .toList();
        assertEquals(
                List.of("compacted 178", "message 179", "compacted 183", "message 184", "message 185", "view 186"),
                all);
        assertEquals(Optional.empty(), events.positionAfter(new Receipt(1, 184)), "views may be missing after it");
    }

    @Tag("full")
    @Test
    void slow_client_is_notified_of_the_gap_and_continues_with_later_events() throws Exception {
        completeFrom(1);
        read(
                Optional.empty(),
                () -> {
                    for (int i = 2; i < 6; i++) {
                        deliver(i, EventBuffer.MOST_BYTES / 2);
                    }
                },
                events::close);

        assertTrue(received.get(1).contains("\"compacted\"") && received.get(1).contains("\"index\":5"));
    }

    @Test
    void open_stream_delivers_messages_after_the_group_is_bootstrapped_again() throws Exception {
        View old = EventBufferTest.view(1, 1, A);
        events.onView(old);
        completeFrom(21);
        read(
                Optional.of(new Receipt(1, 21)),
                () -> {
                    events.onState(Group.State.JOINING, "taken for dead");
                    events.onView(new View(old.timeline() + 1, 1, 1, old.policy(), List.of(), 1, old.members()));
                    deliver(2, 1);
                },
                events::close);

        assertTrue(
                received.get(1).contains("\"compacted\"") && received.get(1).contains("\"message\""),
                received::toString);
    }
}
