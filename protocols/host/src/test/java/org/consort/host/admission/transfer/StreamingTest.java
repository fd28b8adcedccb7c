package org.consort.host.admission.transfer;

import static java.util.concurrent.TimeUnit.SECONDS;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertInstanceOf;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.atomic.AtomicInteger;
import org.consort.host.base.runtime.DataDirectory;
import org.consort.host.base.runtime.Spool;
import org.consort.host.base.wire.Chunk;
import org.consort.spi.MalformedException;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** Tests a snapshot that is written, sent and read concurrently by real threads. */
@Timeout(60)
class StreamingTest {

    private static final int WINDOW = 1 << 19;
    private static final long FOREVER = SECONDS.toNanos(600);

    @TempDir
    Path directory = Path.of(".");

    private final ExecutorService group = Executors.newSingleThreadExecutor();
    private final ExecutorService threads = Executors.newCachedThreadPool();
    private final ExecutorService records = Executors.newSingleThreadExecutor();
    private final AtomicInteger spools = new AtomicInteger();
    private final byte[] state = new byte[12_345_678];

    StreamingTest() {
        new Random(1).nextBytes(state);
    }

    @AfterEach
    void stop() throws InterruptedException {
        threads.shutdownNow();
        records.shutdown();
        assertTrue(records.awaitTermination(30, SECONDS));
        group.shutdownNow();
    }

    @Test
    void a_joiner_that_keeps_up_gets_each_byte_once_and_no_file_is_used() throws Exception {
        Transfer transfer = new Transfer(FOREVER, Integer.MAX_VALUE);
        Future<?> writer = transfer.write();
        assertArrayEquals(state, transfer.snapshot().readAllBytes());
        writer.get();
        assertEquals(0, spools.get());
        assertEquals(state.length, onGroup(() -> transfer.sentBytes));
    }

    @Test
    void snapshot_writer_spools_to_a_file_instead_of_waiting_for_a_stalled_joiner() throws Exception {
        Transfer transfer = new Transfer(1_000_000, Integer.MAX_VALUE);
        transfer.write().get();
        assertEquals(1, spools.get());
        assertTrue(onGroup(() -> transfer.sentBytes) <= WINDOW);
        assertArrayEquals(state, transfer.snapshot().readAllBytes());
        assertEquals(state.length, onGroup(() -> transfer.sentBytes));
    }

    @Test
    void only_the_bytes_in_flight_are_retransmitted_after_a_lost_chunk() throws Exception {
        Transfer transfer = new Transfer(FOREVER, 100);
        Future<?> writer = transfer.write();
        assertArrayEquals(state, transfer.snapshot().readAllBytes());
        writer.get();
        int again = onGroup(() -> transfer.sentBytes) - state.length;
        assertTrue(again > 0 && again <= WINDOW, again + " bytes");
    }

    @Test
    void closing_a_transfer_fails_its_blocked_writer_and_reader() throws Exception {
        Transfer transfer = new Transfer(FOREVER, Integer.MAX_VALUE);
        Future<?> writer = transfer.write();
        InputStream snapshot = transfer.snapshot();
        snapshot.skipNBytes(WINDOW);
        group.execute(transfer.out::close);
        assertFails(writer);
        assertEquals(0, spools.get());

        Future<?> reader = threads.submit(snapshot::readAllBytes);
        group.execute(transfer.in::close);
        assertFails(reader);
    }

    @Test
    void chunk_beyond_the_receive_window_is_rejected_instead_of_overwriting_unread_data() {
        ChunkReceiver in = new Transfer(0, 0).in;
        in.chunk(new Chunk(0, WINDOW, Chunk.UNKNOWN, 0, ByteBuffer.allocate(WINDOW)));
        Chunk excess = new Chunk(WINDOW, WINDOW + 1, Chunk.UNKNOWN, 0, ByteBuffer.allocate(1));
        assertThrows(MalformedException.class, () -> in.chunk(excess));
    }

    private static void assertFails(Future<?> task) {
        assertInstanceOf(
                IOException.class,
                assertThrows(ExecutionException.class, task::get).getCause());
    }

    private int onGroup(Callable<Integer> read) throws Exception {
        return group.submit(read).get();
    }

    /** The sender and the receiver of one transfer. Both run on the same group thread. */
    private final class Transfer implements ChunkReceiver.Owner {
        final ChunkSender out;
        final ChunkReceiver in = new ChunkReceiver(group, this, WINDOW, true);
        private final CompletableFuture<InputStream> readable = new CompletableFuture<>();
        private final int lostChunk;
        private int chunks;
        int sentBytes;

        Transfer(long waitNanos, int lostChunk) {
            this.lostChunk = lostChunk;
            LogTail.Overflow overflow = new LogTail.Overflow(records, () -> {
                spools.incrementAndGet();
                return new Spool(new DataDirectory(directory), 0);
            });
            this.out = new ChunkSender(
                    group,
                    () -> 0,
                    this::chunk,
                    new ChunkSender.Limits(WINDOW, 1 << 20, new OutgoingSnapshot.Limits(2 * WINDOW, waitNanos)),
                    new LogTail(group, overflow, new LogTail.Limits(1 << 20, 1 << 20)));
        }

        Future<?> write() {
            return threads.submit(() -> {
                Random random = new Random(2);
                for (int at = 0; at < state.length; ) {
                    int length = Math.min(state.length - at, random.nextInt(100_000));
                    out.snapshot().write(state, at, length);
                    at += length;
                }
                group.execute(out::snapshotWritten);
                return state.length;
            });
        }

        InputStream snapshot() throws Exception {
            return readable.get();
        }

        private boolean chunk(Chunk chunk) {
            sentBytes += chunk.bytes().remaining();
            // In place of the lost chunk, send the tail probe that a timer tick would normally send.
            group.execute(++chunks == lostChunk ? out::sendTailProbe : () -> arrive(chunk));
            return true;
        }

        private void arrive(Chunk chunk) {
            in.chunk(chunk);
            in.credit();
        }

        @Override
        public void credit(Credit credit) {
            out.credit(credit);
            out.pump();
        }

        @Override
        public void snapshotReadable(InputStream snapshot) {
            readable.complete(snapshot);
        }
    }
}
