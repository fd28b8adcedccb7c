package org.consort.objects;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.consort.Outcome;
import org.consort.Receipt;
import org.junit.jupiter.api.Test;

class PipelineTest {

    private static final Outcome<String> DONE = new Outcome.Done<>(Receipt.NONE, "done");
    private static final Outcome<String> BUSY = new Outcome.NotExecuted<>(Outcome.Reason.BUSY, "busy");
    private static final Outcome<String> UNKNOWN = new Outcome.Unknown<>("unknown");

    private final List<CompletableFuture<Outcome<String>>> sent = new ArrayList<>();

    /** Sends requests that get their outcomes only when the pipeline waits, which it must do after the last one. */
    private List<Outcome<String>> send(List<Outcome<String>> outcomes) {
        outcomes.forEach(outcome -> sent.add(new CompletableFuture<>()));
        Iterator<CompletableFuture<Outcome<String>>> requests = sent.iterator();
        return Pipeline.send(
                requests,
                answer -> {
                    assertEquals(false, requests.hasNext());
                    return outcomes.get(sent.indexOf(answer));
                },
                BUSY::equals);
    }

    @Test
    void refused_requests_at_the_end_may_be_sent_again() {
        assertEquals(List.of(DONE), send(List.of(DONE, BUSY, BUSY)));
    }

    @Test
    void refused_request_fails_if_a_later_one_was_executed() {
        assertEquals(List.of(DONE, BUSY, DONE), send(List.of(DONE, BUSY, DONE, BUSY)));
    }

    @Test
    void refused_request_fails_if_a_later_one_may_have_been_executed() {
        assertEquals(List.of(BUSY, UNKNOWN), send(List.of(BUSY, UNKNOWN)));
    }

    @Test
    void nothing_is_sent_after_a_request_that_is_refused_at_once() {
        Iterator<CompletableFuture<Outcome<String>>> requests = Stream.of(DONE, BUSY, DONE)
                .map(CompletableFuture::completedFuture)
                .iterator();

        assertEquals(List.of(DONE), Pipeline.send(requests, CompletableFuture::join, BUSY::equals));
        assertEquals(DONE, requests.next().join());
    }
}
