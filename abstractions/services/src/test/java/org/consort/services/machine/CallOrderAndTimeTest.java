package org.consort.services.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.consort.service.CallTime;
import org.consort.service.Replicated;
import org.consort.spi.ThreadRole;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the order of asynchronous calls that have to wait, and the time of calls. */
class CallOrderAndTimeTest {

    interface Stopwatch {
        /** Returns the time of the previous call, in seconds. */
        CompletableFuture<Long> lap();
    }

    private static final class PlainStopwatch implements Stopwatch, Replicated {
        private long seconds;

        @Override
        public CompletableFuture<Long> lap() {
            long previous = seconds;
            seconds = CallTime.now().getEpochSecond();
            return CompletableFuture.completedFuture(previous);
        }

        @Override
        public void save(OutputStream out) throws IOException {
            new DataOutputStream(out).writeLong(seconds);
        }

        @Override
        public void load(InputStream in) throws IOException {
            seconds = new DataInputStream(in).readLong();
        }
    }

    private final Cluster cluster = new Cluster(3);

    /** Calls are always on their way, so some arrive just after the handover while earlier ones were refused. */
    @ParameterizedTest
    @ValueSource(ints = {1, 2, 5})
    void asynchronous_calls_keep_their_order_through_a_handover(int stepsPerTick) {
        cluster.at(0)
                .replicateWith(NotesService.class, "notes", PlainNotesService::new)
                .release("1")
                .active();
        cluster.settle();
        cluster.at(1)
                .replicateWith(NotesService.class, "notes", PlainNotesService::new)
                .release("2")
                .active();
        NotesService notes = cluster.at(2).proxy(NotesService.class, "notes");
        List<CompletableFuture<Integer>> calls = new ArrayList<>();

        for (int i = 0; i < 200; i++) {
            ThreadRole.CALLBACK.run(() -> calls.add(notes.addLater("n")));
            for (int step = 0; step < 2; step++) {
                cluster.nodes.forEach(Cluster.Node::settle);
                cluster.orderNext();
            }
            if (i % stepsPerTick == 0) {
                cluster.nodes.get(2).fireTimers();
            }
        }
        cluster.tick(2);

        assertEquals("2", cluster.at(0).list().get("notes").replicas().get(0).release());
        assertEquals(
                IntStream.rangeClosed(1, 200).boxed().toList(),
                calls.stream().map(cluster::settled).toList());
    }

    private long lap(int at) {
        return cluster.settled(cluster.at(at).proxy(Stopwatch.class, "watch").lap());
    }

    private void startStopwatch(int at) {
        cluster.at(at)
                .replicateWith(Stopwatch.class, "watch", PlainStopwatch::new)
                .active();
        cluster.settle();
    }

    @Test
    void replicas_and_replays_see_the_time_of_the_caller() {
        startStopwatch(0);
        startStopwatch(1);
        cluster.nodes.get(2).advanceClocks(Duration.ofSeconds(40));
        lap(2);
        assertEquals(List.of(40L, 40L), List.of(lap(0), lap(1)), "the time does not go back");

        cluster.restart();
        startStopwatch(0);

        assertEquals(40, lap(0));
    }

    @Test
    void clock_that_is_far_ahead_affects_only_its_own_calls() {
        startStopwatch(0);
        cluster.nodes.get(2).advanceClocks(Duration.ofDays(1));
        lap(2);
        lap(0);

        assertEquals(0, lap(0));
    }
}
