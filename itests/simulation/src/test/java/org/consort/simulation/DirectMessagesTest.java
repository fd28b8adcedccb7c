package org.consort.simulation;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import java.util.stream.Stream;
import org.consort.DirectMessage;
import org.consort.Group;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Messenger;
import org.consort.Outcome;
import org.consort.Outcome.Reason;
import org.consort.Recipient;
import org.consort.Registration;
import org.consort.testkit.sim.Seeds;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests direct messages between simulated nodes that crash, pause and are partitioned, while links break and the stack,
 * the transport and the transport's bundle change.
 */
class DirectMessagesTest {

    @ParameterizedTest
    @Tag("full")
    @EnumSource(names = {"TRANSPORTS", "GUARDED", "REPLACED", "FORCED", "DURABLE"})
    void messages_arrive_in_order_and_every_call_completes_with_an_accurate_outcome(QuorumRuns runs) {

        Map<String, Integer> outcomes = new TreeMap<>();
        // Use at least 8 seeds, because fewer do not produce every kind of outcome.
        LongStream.concat(LongStream.rangeClosed(1, Seeds.scaled(8, 8)), Seeds.fresh("direct messages", 2))
                .forEach(seed -> {
                    DirectMessagesWorkload workload = new DirectMessagesWorkload(seed);
                    runs.run(seed, workload).orThrow("DirectMessagesTest, " + runs + ", seed " + seed);
                    assertEquals(Optional.empty(), workload.violation(), "seed " + seed);
                    workload.count(outcomes);
                });
        System.out.println("direct messages: " + runs + " " + outcomes);
        assertEquals(Set.of("Done", "NotExecuted", "Rejected", "Unknown"), outcomes.keySet());
    }

    /**
     * Regression test: a change of only the protocol was ordered right after a transport migration, and moved the group
     * back to the old transport.
     */
    @Test
    @Tag("full")
    void late_stack_proposal_does_not_undo_a_transport_migration() {
        long seed = 1841578031399936L;
        QuorumRuns.GUARDED.run(seed, new DirectMessagesWorkload(seed)).orThrow("DirectMessagesTest, seed " + seed);
    }

    /** Scripted tests of the contract of {@link Messenger}. */
    @Nested
    class Scripted extends Scenarios {

        private static final Duration TIMEOUT = Duration.ofSeconds(20);
        private static final int MIB = 1 << 20;

        private Recipient fromAToB() {
            return cluster.group("a").to(cluster.group("b").self());
        }

        private void receiveAt(String name, Consumer<DirectMessage> receiver) {
            cluster.group(name).registerReceiver(receiver);
        }

        private <T> Outcome<T> await(CompletableFuture<T> call) {
            CompletableFuture<Outcome<T>> outcome = Outcome.of(call);
            cluster.await("an outcome", outcome::isDone);
            return outcome.join();
        }

        private static ByteBuffer bytes(String text) {
            return UTF_8.encode(text);
        }

        private static String text(Outcome<ByteBuffer> reply) {
            return UTF_8.decode(reply.orThrow()).toString();
        }

        private static void assertNotExecuted(Reason reason, Outcome<?> outcome) {
            assertEquals(
                    reason, assertInstanceOf(Outcome.NotExecuted.class, outcome).reason());
        }

        private static void assertUnknown(String part, Outcome<?> outcome) {
            String detail = assertInstanceOf(Outcome.Unknown.class, outcome).detail();
            assertTrue(detail.contains(part), detail);
        }

        @ParameterizedTest
        @ValueSource(booleans = {false, true})
        void ask_all_gets_a_reply_from_every_member_and_adds_no_log_entry(boolean inline) {
            cluster.settings = cluster.settings.with("direct.inline", String.valueOf(inline));
            cluster.startAll("a", "b", "c");
            cluster.groups.keySet().forEach(name -> receiveAt(name, request -> request.reply(bytes(name))));
            String entries = cluster.group("b").statistics().text("entries");
            Map<MemberId, Outcome<ByteBuffer>> replies =
                    await(cluster.group("b").askAll(bytes("?"), TIMEOUT)).orThrow();
            assertEquals(
                    cluster.group("b").view().members().stream().map(Member::id).toList(),
                    List.copyOf(replies.keySet()));
            replies.forEach((member, reply) -> assertEquals(member.name(), text(reply)));
            assertEquals(entries, cluster.group("b").statistics().text("entries"));
        }

        @Test
        void ask_any_spreads_requests_evenly_over_the_members_that_have_a_receiver() {
            cluster.startAll("a", "b", "c");
            assertNotExecuted(Reason.NO_SUCH_TARGET, await(cluster.group("a").askAny(bytes("?"), TIMEOUT)));
            List<String> executed = new ArrayList<>();
            for (String name : List.of("b", "c")) {
                receiveAt(name, request -> {
                    executed.add(name);
                    request.reply(bytes(name));
                });
            }
            List<String> replies = Stream.generate(
                            () -> text(await(cluster.group("a").askAny(bytes("?"), TIMEOUT))))
                    .limit(600)
                    .toList();
            assertEquals(executed, replies);
            assertEquals(300, Collections.frequency(replies, "b"), 50);
        }

        @Test
        void each_subject_has_one_receiver_and_messages_on_different_subjects_arrive_in_sending_order() {
            cluster.startAll("a", "b");
            List<String> seen = new ArrayList<>();
            Messenger other = cluster.group("b").subject("other");
            Consumer<DirectMessage> receiver = message -> seen.add("other");
            Registration first = other.registerReceiver(receiver);
            assertThrows(IllegalStateException.class, () -> other.registerReceiver(receiver));
            first.close();
            other.registerReceiver(receiver);
            first.close();
            receiveAt("b", message -> seen.add("default"));
            cluster.group("a").subject("other").to(cluster.group("b").self()).send(bytes(""));
            assertTrue(await(fromAToB().send(bytes(""))).isDone());
            assertEquals(List.of("other", "default"), seen);
            assertThrows(
                    IllegalArgumentException.class, () -> cluster.group("a").subject("a b"));
        }

        @Test
        void sender_is_notified_if_the_receiver_is_missing_rejects_throws_or_times_out() {
            cluster.startAll("a", "b");
            assertNotExecuted(Reason.NO_SUCH_TARGET, await(fromAToB().send(bytes("early"))));
            receiveAt("b", message -> {
                switch (UTF_8.decode(message.payload()).toString()) {
                    case "reject" -> message.reject("not today");
                    case "throw" -> throw new IllegalStateException("broken");
                    default -> {}
                }
            });
            assertTrue(
                    await(fromAToB().send(bytes("reject"))).isRejected(DirectMessage.Rejection.REJECTED_BY_RECEIVER));
            assertUnknown("broken", await(fromAToB().ask(bytes("throw"), TIMEOUT)));
            long begin = cluster.nowNanos();
            assertUnknown("timeout", await(fromAToB().ask(bytes("ignore"), Duration.ofMillis(30))));
            assertEquals(30, (cluster.nowNanos() - begin) / 1e6, 1);
        }

        @Test
        @Tag("full")
        void a_message_and_its_reply_may_have_64_mib() {
            cluster.startAll("a", "b");
            receiveAt("b", request -> request.reply(request.payload()));
            byte[] large = new byte[64 * MIB + 1];
            new Random(1).nextBytes(large);
            assertNotExecuted(Reason.TOO_LARGE, await(fromAToB().send(ByteBuffer.wrap(large))));
            ByteBuffer payload = ByteBuffer.wrap(large, 1, 64 * MIB);
            assertEquals(payload, await(fromAToB().ask(payload, TIMEOUT)).orThrow());
        }

        @Test
        void message_size_limits_of_both_sender_and_receiver_apply() {
            cluster.start("a");
            cluster.settings = cluster.settings.with("message.limit.bytes", "1024");
            cluster.start("b");
            cluster.awaitTogether("a", "b");
            receiveAt("a", request -> request.reply(ByteBuffer.allocate(2000)));
            receiveAt("b", request -> request.reply(ByteBuffer.allocate(2000)));
            assertNotExecuted(Reason.TOO_LARGE, await(fromAToB().send(ByteBuffer.allocate(2000))));
            assertUnknown("message.limit.bytes is 1024 on b", await(fromAToB().ask(bytes("?"), TIMEOUT)));
            assertUnknown(
                    "message.limit.bytes is 1024 on b",
                    await(cluster.group("b").to(cluster.group("a").self()).ask(bytes("?"), TIMEOUT)));
        }

        @ParameterizedTest
        @CsvSource({"8192, 8", "128, 4"})
        void slow_receiver_causes_busy_at_the_sender_but_does_not_block_the_log(long heapMib, int windowMib) {
            cluster.heapBytes = heapMib * MIB;
            cluster.startAll("a", "b");
            List<Integer> seen = new ArrayList<>();
            receiveAt("b", message -> seen.add(message.payload().getInt()));
            cluster.jvm("b").hold("callbacks");
            List<CompletableFuture<Void>> sent = new ArrayList<>();
            for (int i = 0; i < windowMib; i++) {
                sent.add(fromAToB().send(ByteBuffer.allocate(MIB).putInt(0, i)));
            }
            cluster.submit("a", "the log continues");
            cluster.run(500);
            assertNotExecuted(Reason.BUSY, await(fromAToB().send(bytes("more"))));
            assertTrue(sent.stream().noneMatch(CompletableFuture::isDone));
            cluster.jvm("b").release("callbacks");
            assertTrue(await(sent.get(windowMib - 1)).isDone());
            assertEquals(IntStream.range(0, windowMib).boxed().toList(), seen);
            assertTrue(await(fromAToB().send(bytes("more"))).isDone());
        }

        @Test
        void requests_are_held_back_while_the_reply_buffer_is_full() {
            cluster.startAll("a", "b");
            AtomicInteger answered = new AtomicInteger();
            receiveAt("b", request -> {
                answered.incrementAndGet();
                request.reply(ByteBuffer.allocate(MIB));
            });
            List<CompletableFuture<ByteBuffer>> calls = Stream.generate(
                            () -> fromAToB().ask(bytes("?"), TIMEOUT))
                    .limit(40)
                    .toList();
            cluster.await("the first reply", calls.get(0)::isDone);
            assertEquals(8, answered.get());
            assertTrue(await(calls.get(39)).isDone());
        }

        @Test
        void request_fails_as_unknown_once_replies_queued_for_a_stuck_callback_thread_fill_their_memory() {
            cluster.startAll("a", "b");
            ByteBuffer reply = ByteBuffer.allocate(16 * MIB);
            receiveAt("b", request -> request.reply(reply));
            cluster.jvm("a").hold("callbacks");
            List<CompletableFuture<ByteBuffer>> calls = Stream.generate(
                            () -> fromAToB().ask(bytes("?"), TIMEOUT))
                    .limit(9)
                    .toList();
            cluster.run(5_000);
            cluster.jvm("a").release("callbacks");
            assertTrue(await(calls.get(7)).isDone());
            assertUnknown("no memory for it now", await(calls.get(8)));
        }

        @Test
        void inline_failure_callback_sees_the_view_that_caused_the_failure() {
            cluster.settings = cluster.settings.with("direct.inline", "true");
            cluster.startAll("a", "b", "c");
            receiveAt("b", request -> {});
            CompletableFuture<Integer> size = fromAToB()
                    .ask(bytes("?"), TIMEOUT)
                    .handle((reply, failure) -> cluster.group("a").view().size());
            cluster.kill("b");
            assertEquals(2, await(size).orThrow());
        }

        @Test
        void cancelling_a_request_frees_its_place_in_the_limit_on_pending_requests() {
            cluster.startAll("a", "b");
            receiveAt("b", request -> {});
            List<CompletableFuture<ByteBuffer>> calls = Stream.generate(
                            () -> fromAToB().ask(bytes(""), TIMEOUT))
                    .limit(1 << 16)
                    .toList();
            cluster.run(1_000);
            assertNotExecuted(Reason.BUSY, await(fromAToB().ask(bytes(""), TIMEOUT)));
            calls.get(0).cancel(false);
            assertFalse(fromAToB().ask(bytes(""), TIMEOUT).isDone());
        }

        @Test
        void removal_of_the_recipient_fails_sent_requests_as_unknown_and_unsent_ones_as_not_executed() {
            cluster.startAll("a", "b", "c");
            receiveAt("b", request -> {});
            Recipient b = fromAToB();
            CompletableFuture<ByteBuffer> sent = b.ask(bytes("?"), Duration.ofSeconds(Long.MAX_VALUE));
            cluster.run(10);
            cluster.pause("b");
            CompletableFuture<Void> stuck = b.send(ByteBuffer.allocate(MIB));
            assertUnknown("has left the view", await(sent));
            assertNotExecuted(Reason.NO_SUCH_TARGET, await(stuck));
            assertNotExecuted(Reason.NO_SUCH_TARGET, await(b.send(bytes(""))));
        }

        @Test
        void message_to_an_unreachable_member_completes_as_unknown_even_without_a_view_change() {
            cluster.startAll("a", "b");
            List<String> seen = new ArrayList<>();
            for (String name : List.of("a", "b")) {
                receiveAt(name, message -> {
                    seen.add(name + UTF_8.decode(message.payload()));
                    message.reply(bytes(name));
                });
            }
            cluster.cutBoth("a", "b");
            assertUnknown("unreachable", await(fromAToB().send(bytes("1"))));
            assertEquals(2, cluster.group("a").view().size());
            for (int i = 0; i < 20; i++) {
                assertEquals("a", text(await(cluster.group("a").askAny(bytes(""), TIMEOUT))));
            }
            seen.clear();
            cluster.heal();
            assertTrue(await(fromAToB().send(bytes("2"))).isDone());
            assertEquals(List.of("b1", "b2"), seen);
        }

        @Test
        void a_node_outside_the_group_can_not_send() {
            Group group = cluster.start("b");
            assertNotExecuted(Reason.NOT_A_MEMBER, await(group.askAll(bytes(""), TIMEOUT)));
            assertNotExecuted(Reason.NOT_A_MEMBER, await(group.to(group.self()).send(bytes(""))));
        }

        @Test
        void joiner_answers_direct_requests_as_soon_as_it_is_in_the_senders_view() {
            cluster.startAll("a", "b");
            cluster.start("c");
            receiveAt("c", request -> request.reply(bytes("here")));
            Group a = cluster.group("a");
            cluster.await("the joiner", () -> a.view().size() == 3);
            assertEquals("here", text(await(a.to(cluster.group("c").self()).ask(bytes("?"), Duration.ofMillis(20)))));
        }
    }
}
