package org.consort.simulation;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.nio.ByteBuffer;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.consort.Outcome;
import org.junit.jupiter.api.Test;

class HostileFramesTest extends Scenarios {

    @Test
    void member_counts_random_frames_as_bad_and_keeps_working() {
        cluster.seeds("a", "b");
        cluster.startAll("a", "b");
        Random random = new Random(5);
        for (int i = 0; i < 5_000; i++) {
            byte[] frame = new byte[random.nextInt(80)];
            random.nextBytes(frame);
            if (frame.length > 0) {
                frame[0] = (byte) (1 + random.nextInt(20));
            }
            cluster.jvm("a").receive(cluster.group("b").self(), ByteBuffer.wrap(frame));
            cluster.run(1);
        }
        CompletableFuture<Outcome<ByteBuffer>> outcome = cluster.history("a").add("alive");
        cluster.await("an outcome", outcome::isDone);

        assertInstanceOf(Outcome.Done.class, outcome.join());
        assertTrue(cluster.group("a").statistics().number("frames.bad") > 1_000);
        assertEquals(2, cluster.group("a").view().size());
    }
}
