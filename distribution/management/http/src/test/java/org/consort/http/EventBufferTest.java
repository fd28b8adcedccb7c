package org.consort.http;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.consort.Delivery;
import org.consort.Group;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Message;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.View;
import org.consort.commands.Json;
import org.consort.control.Control;
import org.consort.control.History;
import org.consort.control.HistoryHead;
import org.consort.testkit.abstraction.StubGroup;
import org.consort.testkit.abstraction.UpdatableApi;
import org.junit.jupiter.api.Test;

class EventBufferTest {

    private static final MemberId A = new MemberId("a", 1);
    private static final MemberId B = new MemberId("b", 1);

    static final Control CONTROL = UpdatableApi.detached(
            Control.class,
            Map.of("history", new History(new HistoryHead(3, "ab12"), List.of()), "statistics", Map.of()));

    private final EventBuffer events = new EventBuffer(new StubGroup(() -> A, () -> view(1, 1, A), () -> CONTROL));

    static View view(long number, long index, MemberId... members) {
        List<Member> all = java.util.stream.IntStream.range(0, members.length)
                .mapToObj(i -> new Member(i, members[i], Map.of(), Map.of()))
                .toList();
        return new View(7, number, index, View.Policy.MAJORITY, List.of(), members.length, all);
    }

    private void deliver(long index, String text) {
        events.onMessage(new Message(
                A,
                Delivery.ATOMIC,
                new Receipt(1, index),
                ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8)),
                Optional.of("id-" + index)));
    }

    private void completeFrom(long index) {
        assertTrue(events.onReadPoint(new Outcome.Done<>(new Receipt(1, index), new Receipt(1, index))));
    }

    private static String sha256(String text) throws Exception {
        return java.util.HexFormat.of()
                .formatHex(java.security.MessageDigest.getInstance("SHA-256")
                        .digest(text.getBytes(StandardCharsets.UTF_8)));
    }

    private List<Map<String, Object>> read(long position) throws InterruptedException {
        return events.read(position, 100, 0).orElseThrow().stream()
                .map(GroupEvent::content)
                .toList();
    }

    @Test
    void reconnecting_reader_resumes_after_the_last_event_it_saw() throws Exception {
        completeFrom(4);
        deliver(5, "five");
        deliver(6, "six");

        long position = events.positionAfter(new Receipt(1, 5)).orElseThrow();
        List<GroupEvent> news = events.read(position, 100, 0).orElseThrow().stream()
                .filter(event -> event.isAfter(new Receipt(1, 5)))
                .toList();
        assertEquals(1, news.size());
        Map<String, Object> six = news.get(0).content();
        assertEquals("six", Json.readObject(Json.write(six)).get("text"));
        assertEquals("id-6", six.get("id"));
        assertEquals(sha256("six"), six.get("sha256"));
    }

    @Test
    void reader_cannot_resume_from_before_the_buffer_started() {
        assertEquals(Optional.empty(), events.positionAfter(new Receipt(1, 9)));
        completeFrom(4);
        assertEquals(Optional.empty(), events.positionAfter(new Receipt(1, 3)));
        assertTrue(events.positionAfter(new Receipt(1, 4)).isPresent());
    }

    @Test
    void buffer_drops_the_oldest_events_and_reports_the_gap_to_a_slow_reader() throws Exception {
        completeFrom(0);
        long begun = events.end();
        int most = EventBuffer.MOST_BYTES / (EventBuffer.EVENT_BYTES + 1);
        for (int i = 1; i <= most + 10; i++) {
            deliver(i, "x");
        }
        assertEquals(Optional.empty(), events.read(begun, 1, 0));
        assertEquals(Optional.empty(), events.positionAfter(new Receipt(1, 9)));
        assertTrue(events.positionAfter(new Receipt(1, 10)).isPresent());
    }

    @Test
    void buffer_limits_the_total_size_of_its_events() throws Exception {
        completeFrom(0);
        String large = "x".repeat(EventBuffer.MOST_BYTES / 3);
        for (int i = 1; i <= 5; i++) {
            deliver(i, large);
        }
        assertEquals(2, events.end() - events.first());
        assertEquals(1, read(events.first()).size(), "the events that a slow reader keeps in memory");
    }

    @Test
    void view_event_lists_the_members_that_joined_and_left() throws Exception {
        events.onView(view(1, 1, A));
        events.onView(view(1, 1, A));
        events.onView(view(2, 5, A, B));
        events.onView(view(3, 9, B));

        List<Map<String, Object>> views = read(events.first());
        assertEquals(3, views.size());
        assertEquals(List.of("b"), views.get(1).get("joined"));
        assertEquals(List.of("a"), views.get(2).get("left"));
        assertEquals(Map.of("count", 3L, "hash", "ab12"), views.get(2).get("history"));
    }

    @Test
    void reader_is_told_of_a_gap_if_the_node_missed_events_while_it_was_outside_the_group() throws Exception {
        completeFrom(0);
        deliver(5, "five");
        long reader = events.end() + 1;
        events.onState(Group.State.JOINING, "taken for dead");
        events.onView(view(2, 50, A, B));
        deliver(51, "on");
        assertEquals(Optional.empty(), events.positionAfter(new Receipt(1, 5)));
        assertTrue(events.positionAfter(new Receipt(1, 50)).isPresent());
        assertEquals(Optional.empty(), events.read(reader, 1, 0), "a reader that had read everything is told, too");
    }
}
