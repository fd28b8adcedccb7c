package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.consort.Delivery;
import org.consort.GroupListener;
import org.consort.Message;
import org.consort.Outcome;
import org.consort.Receipt;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a message with an ID is delivered only once, no matter which member submits it again. */
class SubmittedOnceTest extends Scenarios {

    private List<Message> receivedBy(String name) {
        List<Message> heard = new ArrayList<>();
        cluster.group(name).listen(new GroupListener() {
            @Override
            public void onMessage(Message message) {
                heard.add(message);
            }
        });
        return heard;
    }

    private Receipt submit(String at, String text, String id) {
        CompletableFuture<Outcome<Receipt>> outcome =
                Outcome.of(cluster.group(at).submit(bytes(text), id));
        cluster.await("an outcome", outcome::isDone);
        return assertInstanceOf(Outcome.Done.class, outcome.join()).receipt();
    }

    private static ByteBuffer bytes(String text) {
        return ByteBuffer.wrap(text.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Waits for the last expected message and then compares all messages. The last message is ordered after every
     * possible duplicate.
     */
    private void assertReceived(List<String> texts, List<Message> heard) {
        String last = texts.get(texts.size() - 1);
        cluster.await("the last message", () -> texts(heard).contains(last));
        assertEquals(texts, texts(heard));
    }

    private static List<String> texts(List<Message> heard) {
        return heard.stream()
                .map(each -> each.id().orElse("-") + ":"
                        + StandardCharsets.UTF_8.decode(each.payload()).toString())
                .toList();
    }

    @Test
    void retry_with_the_same_message_id_at_any_member_returns_the_first_receipt_and_is_delivered_once() {
        cluster.startAll("a", "b", "c");
        List<Message> heard = receivedBy("c");
        Receipt first = submit("a", "hello", "order-1");

        assertEquals(first, submit("b", "hello", "order-1"));
        assertEquals(first, submit("a", "hello", "order-1"));
        submit("b", "world", "order-2");
        assertReceived(List.of("order-1:hello", "order-2:world"), heard);
        assertEquals(first, heard.get(0).receipt());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 200_000})
    void different_message_under_a_used_id_is_refused_also_at_a_member_that_joined_later(int length) {
        String text = "x".repeat(length);
        cluster.startAll("a", "b");
        Receipt first = submit("a", text + "1", "order-1");
        cluster.start("c");
        cluster.awaitTogether("a", "b", "c");
        List<Message> heard = receivedBy("b");

        CompletableFuture<Outcome<Receipt>> other =
                Outcome.of(cluster.group("c").submit(bytes(text + "2"), "order-1"));
        cluster.await("an outcome", other::isDone);

        assertEquals(
                Outcome.Reason.REFUSED,
                assertInstanceOf(Outcome.NotExecuted.class, other.join()).reason());
        assertEquals(first, submit("c", text + "1", "order-1"));
        submit("a", "last", "order-2");
        assertReceived(List.of("order-2:last"), heard);
    }

    @Test
    void message_ids_are_remembered_after_the_submitter_dies_and_by_members_that_join_later() {
        cluster.startAll("a", "b");
        Receipt first = submit("b", "hello", "order-1");
        cluster.start("c");
        cluster.awaitTogether("a", "b", "c");
        List<Message> heard = receivedBy("a");
        cluster.kill("b");
        cluster.awaitTogether("a", "c");

        assertEquals(first, submit("c", "hello", "order-1"));
        submit("c", "end", "order-2");
        assertReceived(List.of("order-2:end"), heard);
    }

    @Test
    void large_and_empty_messages_with_an_id_are_delivered_once() {
        cluster.startAll("a", "b", "c");
        List<Message> heard = receivedBy("c");
        String large = "x".repeat(300_000);
        Receipt first = submit("a", large, "large");

        assertEquals(first, submit("b", large, "large"));
        submit("b", "", "empty");
        assertReceived(List.of("large:" + large, "empty:"), heard);
    }

    @Test
    void submissions_without_an_id_are_not_deduplicated() {
        cluster.startAll("a", "b", "c");
        List<Message> heard = receivedBy("c");
        for (int i = 0; i < 2; i++) {
            CompletableFuture<Outcome<Receipt>> outcome =
                    Outcome.of(cluster.group("a").submit(bytes("again"), Delivery.ATOMIC));
            cluster.await("an outcome", outcome::isDone);
        }
        submit("a", "end", "end");
        assertReceived(List.of("-:again", "-:again", "end:end"), heard);
        assertEquals(Optional.empty(), heard.get(0).id());
    }

    @Test
    void malformed_or_empty_message_id_is_rejected() {
        cluster.startAll("a");
        assertThrows(
                IllegalArgumentException.class,
                () -> Outcome.of(cluster.group("a").submit(bytes("x"), "no id")));
        assertThrows(
                IllegalArgumentException.class,
                () -> Outcome.of(cluster.group("a").submit(bytes("x"), "")));
    }
}
