package org.consort.host.kernel.submission;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.consort.Delivery;
import org.consort.Outcome;
import org.consort.host.base.wire.Entries;
import org.consort.host.kernel.log.Reassembler;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class SubmissionQueueTest {

    private static final long MIB = 1 << 20;

    private final AtomicInteger wakes = new AtomicInteger();
    private final SubmissionQueue submissions =
            open(new SubmissionQueue(MIB, 4 * MIB, "not yet", wakes::incrementAndGet, () -> {}));

    private static SubmissionQueue open(SubmissionQueue submissions) {
        submissions.open();
        return submissions;
    }

    private CompletableFuture<Outcome<ByteBuffer>> submit(int bytes) {
        return submissions.submit(Entries.MESSAGE, 7, ByteBuffer.allocate(bytes), Delivery.ATOMIC);
    }

    @Test
    void queued_entries_are_taken_as_one_block_and_wake_the_thread_only_once() {
        for (int i = 0; i < 10; i++) {
            submit(100);
        }
        Block block = submissions.take(Delivery.ATOMIC, 3, Block.LIMIT_BYTES).orElseThrow();

        assertEquals(10, block.entries());
        assertEquals(3, block.origin());
        assertEquals(1, wakes.get());
        assertEquals("", Entries.fault(block.slab().bytes(), block.offset(), block.length(), 10));
        assertEquals(Optional.empty(), submissions.take(Delivery.ATOMIC, 3, Block.LIMIT_BYTES));
    }

    @Test
    void size_limit_splits_a_block_at_entry_boundaries() {
        for (int i = 0; i < 10; i++) {
            submit(100);
        }
        submissions.hold();
        int seq = 1;
        for (int[] limitAndEntries : new int[][] {{1, 1}, {300, 3}, {10_000, 6}}) {
            Block block =
                    submissions.take(Delivery.ATOMIC, 0, limitAndEntries[0]).orElseThrow();
            assertEquals(limitAndEntries[1], block.entries());
            assertEquals("", Entries.fault(block.slab().bytes(), block.offset(), block.length(), block.entries()));
            assertEquals(seq, Entries.seq(block.slab().bytes(), block.offset()));
            seq += block.entries();
        }
        assertEquals(0, submissions.waitingEntries());
    }

    @Test
    void message_larger_than_the_block_size_is_fragmented_and_completes_with_the_last_fragment() {
        byte[] message = new byte[100_000];
        new Random(1).nextBytes(message);
        submissions.blockBytes(8 << 10);
        var future = submissions.submit(Entries.MESSAGE, 7, ByteBuffer.wrap(message), Delivery.ATOMIC);
        Reassembler reassembler = new Reassembler();

        Optional<Slab> whole = Optional.empty();
        while (whole.isEmpty()) {
            Block block = submissions.take(Delivery.ATOMIC, 0, 8 << 10).orElseThrow();
            ByteBuffer bytes = block.slab().bytes();
            assertTrue(block.length() < 17 << 10);
            whole = reassembler.add(0, bytes, block.offset() + Entries.HEADER, block.length() - Entries.HEADER);
            assertSame(
                    whole.isPresent() ? future : null,
                    submissions.claim(Delivery.ATOMIC, Entries.seq(bytes, block.offset()), 1)[0]);
        }

        assertEquals(ByteBuffer.wrap(message), whole.get().bytes());
    }

    @Test
    void entries_submitted_while_the_queue_is_on_hold_cannot_be_taken_until_the_hold_ends() {
        submit(1);
        submit(1);
        submissions.hold();
        submit(1);
        assertEquals(
                2,
                submissions
                        .take(Delivery.ATOMIC, 0, Block.LIMIT_BYTES)
                        .orElseThrow()
                        .entries());
        int before = wakes.get();
        submit(1);
        submit(1);
        assertEquals(Optional.empty(), submissions.take(Delivery.ATOMIC, 0, Block.LIMIT_BYTES));
        assertTrue(wakes.get() <= before + 1, "woken for nothing " + (wakes.get() - before) + " times");

        submissions.release();
        Block rest = submissions.take(Delivery.ATOMIC, 0, Block.LIMIT_BYTES).orElseThrow();
        assertEquals(3, rest.entries());
        assertEquals(3, Entries.seq(rest.slab().bytes(), rest.offset()));
    }

    @Test
    void sequence_numbers_continue_across_blocks() {
        submit(1);
        submissions.take(Delivery.ATOMIC, 0, Block.LIMIT_BYTES);
        submit(1);
        Block second = submissions.take(Delivery.ATOMIC, 0, Block.LIMIT_BYTES).orElseThrow();
        assertEquals(2, Entries.seq(second.slab().bytes(), second.offset()));
    }

    @Test
    void full_queue_rejects_submissions_as_busy_and_accepts_again_once_its_blocks_are_freed() {
        List<Block> held = new ArrayList<>();
        CompletableFuture<Outcome<ByteBuffer>> last = submit(1000);
        while (!last.isDone()) {
            last = submit(1000);
        }
        Outcome.NotExecuted<?> rejected = assertInstanceOf(Outcome.NotExecuted.class, last.join());
        assertEquals(Outcome.Reason.BUSY, rejected.reason());
        assertTrue(submissions.usedBytes() <= MIB);

        for (Optional<Block> next = submissions.take(Delivery.ATOMIC, 0, Block.LIMIT_BYTES); next.isPresent(); ) {
            next.get().slab().retain();
            held.add(next.get());
            next = submissions.take(Delivery.ATOMIC, 0, Block.LIMIT_BYTES);
        }
        submissions.settle();
        held.forEach(block -> block.slab().release());
        assertFalse(submit(1000).isDone());
    }

    @Test
    void delivered_blocks_do_not_count_against_the_limit_even_if_the_protocol_retains_them() {
        long seq = 1;
        for (int i = 0; i < 4 * MIB / 1000; i++) {
            assertFalse(submit(1000).isDone(), "at " + i);
            Block block =
                    submissions.take(Delivery.ATOMIC, 0, Block.LIMIT_BYTES).orElseThrow();
            block.slab().retain();
            submissions.claim(Delivery.ATOMIC, seq, block.entries());
            seq += block.entries();
        }
        assertTrue(submissions.usedBytes() <= 2 * Block.LIMIT_BYTES, "used: " + submissions.usedBytes());
    }

    @Test
    void each_pending_future_can_be_claimed_only_once_by_its_sequence_number() {
        CompletableFuture<Outcome<ByteBuffer>> first = submit(1);
        CompletableFuture<Outcome<ByteBuffer>> second = submit(1);
        @Nullable Submission<?>[] claimed = submissions.claim(Delivery.ATOMIC, 1, 2);
        assertSame(first, claimed[0]);
        assertSame(second, claimed[1]);
        assertEquals(null, submissions.claim(Delivery.ATOMIC, 1, 2)[0]);
        submissions.take(Delivery.ATOMIC, 0, Block.LIMIT_BYTES);
        assertTrue(submissions.isIdle());
    }

    @Test
    void closing_makes_sent_submissions_unknown_and_unsent_submissions_not_executed() {
        CompletableFuture<Outcome<ByteBuffer>> sent = submit(1);
        submissions.take(Delivery.ATOMIC, 0, Block.LIMIT_BYTES);
        CompletableFuture<Outcome<ByteBuffer>> kept = submit(1);
        submissions.close("over", count -> {}).run();
        assertInstanceOf(Outcome.Unknown.class, sent.join());
        assertInstanceOf(Outcome.NotExecuted.class, kept.join());
        assertInstanceOf(Outcome.NotExecuted.class, submit(1).join());
    }

    @Test
    void large_message_is_split_into_blocks_of_one_fragment_each_after_the_queued_entries() {
        submissions.blockBytes(Block.LIMIT_BYTES);
        submit(10);
        submit(600_000);
        submit(10);
        List<Integer> entries = new ArrayList<>();
        for (Optional<Block> next = submissions.take(Delivery.ATOMIC, 0, Block.LIMIT_BYTES); next.isPresent(); ) {
            assertTrue(next.get().length() <= Block.LIMIT_BYTES);
            entries.add(next.get().entries());
            next = submissions.take(Delivery.ATOMIC, 0, Block.LIMIT_BYTES);
        }
        assertEquals(Collections.nCopies(12, 1), entries);
    }

    @Test
    void application_messages_cannot_use_the_queue_space_reserved_for_the_models() {
        ByteBuffer payload = ByteBuffer.allocate(30_000);
        while (!submissions
                .submitMessage(Entries.MESSAGE_TARGET, payload, Delivery.ATOMIC)
                .isDone()) {
            // Keep submitting until the queue rejects a message.
        }

        for (int i = 0; i < 5; i++) {
            assertFalse(submit(30_000).isDone());
            assertTrue(submissions
                    .submitMessage(Entries.MESSAGE_TARGET, payload, Delivery.ATOMIC)
                    .isDone());
        }
    }

    @Test
    void oversized_message_is_rejected_and_the_total_size_of_large_messages_is_limited() {
        Outcome.NotExecuted<?> tooLarge =
                (Outcome.NotExecuted<?>) submit((int) (4 * MIB + 1)).join();
        assertEquals(Outcome.Reason.TOO_LARGE, tooLarge.reason());
        assertFalse(submit((int) (3 * MIB)).isDone());
        assertEquals(
                Outcome.Reason.BUSY,
                ((Outcome.NotExecuted<?>) submit((int) (2 * MIB)).join()).reason());
    }

    @Test
    void concurrent_submitters_lose_no_entries_and_each_keeps_its_order() throws InterruptedException {
        int threads = 4;
        int each = 20_000;
        List<Thread> all = new ArrayList<>();
        for (int t = 0; t < threads; t++) {
            int number = t;
            all.add(new Thread(() -> submitAll(number, each)));
        }
        all.forEach(Thread::start);
        int[] next = new int[threads];
        int seen = 0;
        while (seen < threads * each) {
            Optional<Block> block = submissions.take(Delivery.ATOMIC, 0, Block.LIMIT_BYTES);
            if (block.isEmpty()) {
                Thread.onSpinWait();
                continue;
            }
            seen += check(block.get(), next);
        }
        for (Thread thread : all) {
            thread.join();
        }
        assertEquals(0, submissions.waitingEntries());
    }

    private void submitAll(int number, int each) {
        for (int i = 0; i < each; ) {
            ByteBuffer payload = ByteBuffer.allocate(8).putInt(number).putInt(i).flip();
            CompletableFuture<Outcome<ByteBuffer>> outcome =
                    submissions.submit(Entries.MESSAGE, 7, payload, Delivery.ATOMIC);
            if (outcome.isDone()) {
                Thread.onSpinWait();
            } else {
                i++;
            }
        }
    }

    private int check(Block block, int[] next) {
        ByteBuffer bytes = block.bytes();
        int at = 0;
        long seq = Entries.seq(bytes, 0);
        for (int i = 0; i < block.entries(); i++) {
            ByteBuffer payload = bytes.slice(at + Entries.HEADER, 8);
            assertEquals(next[payload.getInt()]++, payload.getInt());
            at += Entries.HEADER + Entries.length(bytes, at);
        }
        submissions.claim(Delivery.ATOMIC, seq, block.entries());
        return block.entries();
    }

    @Test
    void message_at_delivery_level_reliable_is_refused_as_too_large_if_it_would_need_fragments() {
        assertFalse(submissions
                .submit(Entries.MESSAGE, 7, ByteBuffer.allocate(32 << 10), Delivery.RELIABLE)
                .isDone());
        var larger = submissions.submit(Entries.MESSAGE, 7, ByteBuffer.allocate((32 << 10) + 1), Delivery.RELIABLE);

        assertTrue(larger.isDone());
        assertEquals(Outcome.Reason.TOO_LARGE, ((Outcome.NotExecuted<?>) larger.join()).reason());
    }
}
