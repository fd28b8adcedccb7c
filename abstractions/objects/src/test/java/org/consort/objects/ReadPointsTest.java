package org.consort.objects;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import org.junit.jupiter.api.Test;

class ReadPointsTest {

    private final List<CompletableFuture<Integer>> sent = new ArrayList<>();
    private boolean hasFullHeap;
    private int handedOver;
    private final ReadPoints<Integer> reads = new ReadPoints<>(this::send, task -> {
        handedOver++;
        task.run();
    });

    private CompletableFuture<Integer> send(Executor completer) {
        if (hasFullHeap) {
            throw new OutOfMemoryError("planted");
        }
        sent.add(new CompletableFuture<>());
        return sent.get(sent.size() - 1).thenApplyAsync(answer -> answer, completer);
    }

    @Test
    void only_a_shared_request_takes_another_thread() {
        var alone = reads.request();
        var shared = reads.request();

        sent.get(0).complete(1);
        assertEquals(List.of(1, 0), List.of(alone.join(), handedOver));
        sent.get(1).complete(2);
        assertEquals(List.of(2, 1), List.of(shared.join(), handedOver));
    }

    @Test
    void reads_share_the_next_request_and_never_one_that_was_sent_before_they_began() {
        var first = reads.request();
        var cancelled = reads.request();
        var second = reads.request();
        var third = reads.request();
        cancelled.cancel(false);

        sent.get(0).complete(1);
        assertEquals(1, first.join());
        assertFalse(second.isDone());
        sent.get(1).complete(2);

        assertEquals(List.of(2, 2), List.of(second.join(), third.join()));
        assertEquals(2, sent.size());
    }

    @Test
    void request_that_cannot_be_sent_does_not_stop_later_ones() {
        hasFullHeap = true;
        assertTrue(reads.request().isCompletedExceptionally());
        hasFullHeap = false;

        var later = reads.request();
        sent.get(0).complete(1);

        assertEquals(1, later.join());
    }
}
