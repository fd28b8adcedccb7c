package org.consort.host.transfer;

import static org.junit.jupiter.api.Assertions.assertEquals;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import org.consort.Delivery;
import org.consort.host.runtime.DataDirectory;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A link between a joiner and its sponsor that loses nothing and keeps the order, but delivers some chunks late. */
class LateChunksTest {

    private static final long WINDOW = 4 << 20;

    @TempDir
    private Path folder;

    private record Chunk(long offset, long end, int followed, byte[] bytes) {}

    private final Deque<Chunk> toJoiner = new ArrayDeque<>();
    private final Deque<Credit> toSponsor = new ArrayDeque<>();

    @Test
    void a_joiner_catches_up_whatever_came_late() throws IOException {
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
    void a_credit_counts_although_the_sponsor_has_gone_back_to_repeat_chunks() throws IOException {
        ChunkSender out = sponsor();
        Spool snapshot = new Spool(new DataDirectory(folder));
        snapshot.write(new byte[1000], 0, 1000);
        out.spooled(snapshot);
        out.pump();
        toJoiner.clear();

        out.credit(new Credit(0, 1, 0));
        out.credit(new Credit(1000, 1, 0));
        out.pump();

        assertEquals(1000, out.confirmed());
        assertEquals(0, toJoiner.size(), "confirmed chunks are sent again");
    }

    /** How many bytes the joiner is behind after 200 ticks in which all that is sent arrives. */
    private long lagAfter(int bytes, int burst, int inTime) throws IOException {
        ChunkSender out = sponsor();
        Spool snapshot = new Spool(new DataDirectory(folder));
        snapshot.write(new byte[1000], 0, 1000);
        out.spooled(snapshot);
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
        in.remind();
        in.remind(); // two ticks without news
        credits(out);
        out.pump();
        for (int tick = 0; tick < 200; tick++) {
            deliver(in, Integer.MAX_VALUE);
            apply(in);
            in.remind();
            credits(out);
            out.pump();
            out.remind();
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
                Runnable::run,
                (offset, end, followed, bytes) -> toJoiner.add(new Chunk(offset, end, followed, bytes)),
                new ChunkSender.Limits(WINDOW, 1 << 26),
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
            public void snapshotComplete(Spool spool) {}

            @Override
            public void failed(String why) {
                throw new AssertionError(why);
            }
        };
        ChunkReceiver.Sizes sizes = new ChunkReceiver.Sizes(1000, WINDOW);
        return new ChunkReceiver(Runnable::run, Runnable::run, owner, new Spool(new DataDirectory(folder)), sizes);
    }

    private void deliver(ChunkReceiver in, int most) {
        for (int i = 0; i < most && !toJoiner.isEmpty(); i++) {
            Chunk chunk = toJoiner.remove();
            in.chunk(chunk.offset, chunk.end, chunk.followed, ByteBuffer.wrap(chunk.bytes));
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
