package org.consort.host.admission.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.consort.Delivery;
import org.consort.host.base.runtime.DataDirectory;
import org.consort.host.base.runtime.Spool;
import org.consort.host.base.wire.Chunk;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a state transfer over a link between a joiner and its sponsor that neither loses nor reorders chunks, but
 * delivers some chunks late.
 */
class LateChunksTest {

    private static final long WINDOW = 4 << 20;

    @TempDir
    private Path folder;

    private final Deque<Chunk> toJoiner = new ArrayDeque<>();
    private final Deque<Credit> toSponsor = new ArrayDeque<>();

    @Test
    void joiner_catches_up_no_matter_which_chunks_are_delayed() throws IOException {
        List<String> behind = new ArrayList<>();
        for (int bytes : new int[] {60_000, 100_000, 120_000}) {
            for (int burst = 2; burst <= 5; burst++) {
                for (int inTime = 2; inTime < 24; inTime++) {
                    long lag = lagAfter(bytes, burst, inTime);
                    if (lag > 0) {
                        behind.add("blocks of " + bytes + " bytes in bursts of " + burst + ", " + inTime
                                + " chunks in time: " + lag + " bytes behind");
                    }
                }
            }
        }
        assertEquals(List.of(), behind);
    }

    @Test
    void late_acknowledgement_cancels_the_retransmission_of_the_chunks_that_it_confirms() throws IOException {
        ChunkSender out = sponsor();
        out.snapshot().write(new byte[1000]);
        out.snapshotWritten();
        out.pump();
        toJoiner.clear();

        out.credit(new Credit(0, 0, 1, 0));
        out.credit(new Credit(1000, 1000, 1, 0));
        out.pump();

        assertEquals(1000, out.confirmed());
        assertEquals(0, toJoiner.size(), "confirmed chunks are sent again");
    }

    /**
     * Delays some chunks, and then runs 200 ticks in which every sent chunk arrives. Returns the number of bytes by
     * which the joiner still lags.
     */
    private long lagAfter(int bytes, int burst, int inTime) throws IOException {
        ChunkSender out = sponsor();
        out.snapshot().write(new byte[1000]);
        out.snapshotWritten();
        ChunkReceiver in = joiner();
        out.pump();
        deliver(in, 1);
        credits(out);
        for (int i = 0; i < 80 / burst; i++) {
            for (int k = 0; k < burst; k++) {
                out.append(new Block(0, Delivery.ATOMIC, 1, Slab.of(ByteBuffer.allocate(bytes)), 0, bytes));
            }
            out.pump();
        }
        deliver(in, inTime);
        in.credit();
        in.credit(); // Simulate two ticks in which the joiner receives nothing.
        credits(out);
        out.pump();
        for (int tick = 0; tick < 200; tick++) {
            deliver(in, Integer.MAX_VALUE);
            apply(in);
            in.credit();
            credits(out);
            out.pump();
            out.sendTailProbe();
        }
        return in.lagBytes();
    }

    private ChunkSender sponsor() {
        LogTail tail = new LogTail(
                Runnable::run,
                new LogTail.Overflow(Runnable::run, () -> new Spool(new DataDirectory(folder), 0)),
                new LogTail.Limits(1L << 32, 1 << 26));
        return new ChunkSender(
                Runnable::run,
                () -> 0,
                toJoiner::add,
                new ChunkSender.Limits(WINDOW, 1 << 26, new OutgoingSnapshot.Limits(WINDOW, 0)),
                tail);
    }

    private ChunkReceiver joiner() throws IOException {
        ChunkReceiver.Owner owner = new ChunkReceiver.Owner() {
            @Override
            public void credit(Credit credit) {
                assertEquals(0, credit.repeats(), "a chunk that was only late is requested again");
                toSponsor.add(credit);
            }

            @Override
            public void snapshotReadable(InputStream snapshot) {}
        };
        return new ChunkReceiver(Runnable::run, owner, WINDOW, false);
    }

    private void deliver(ChunkReceiver in, int most) {
        for (int i = 0; i < most && !toJoiner.isEmpty(); i++) {
            in.chunk(toJoiner.remove());
            in.credit();
        }
    }

    private static void apply(ChunkReceiver in) {
        int at = 0;
        for (Optional<ChunkReceiver.Record> next = in.next(at); next.isPresent(); next = in.next(at)) {
            at += LogTail.HEADER + next.get().body().remaining();
        }
        in.consumed(at);
    }

    private void credits(ChunkSender out) {
        while (!toSponsor.isEmpty()) {
            out.credit(toSponsor.remove());
            out.pump();
        }
    }
}
