package org.consort.host.admission.transfer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.Random;
import org.consort.Delivery;
import org.consort.host.base.runtime.DataDirectory;
import org.consort.host.base.runtime.Spool;
import org.consort.host.base.wire.Chunk;
import org.consort.host.base.wire.StreamFraming;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ChunkTransferTest {

    @TempDir
    Path directory = Path.of(".");

    private final Random random = new Random(3);
    private final List<byte[]> restored = new ArrayList<>();
    private final List<Integer> blocks = new ArrayList<>();

    private byte[] bytes(int length) {
        byte[] bytes = new byte[length];
        random.nextBytes(bytes);
        return bytes;
    }

    @Test
    void spool_returns_the_written_bytes_from_memory_and_from_its_file() throws IOException {
        byte[] all = bytes(12_345_678);
        try (Spool spool = new Spool(new DataDirectory(directory))) {
            spool.write(all, 0, 10_000_000);
            spool.write(all[10_000_000]);
            spool.write(all, 10_000_001, all.length - 10_000_001);
            assertEquals(all.length, spool.length());
            assertArrayEquals(all, spool.open().readAllBytes());
            for (int i = 0; i < 200; i++) {
                int at = random.nextInt(all.length);
                byte[] part = spool.read(at, 1 + random.nextInt(1 << 18));
                assertTrue(part.length > 0);
                assertArrayEquals(java.util.Arrays.copyOfRange(all, at, at + part.length), part);
            }
        }
        assertEquals(0, java.util.Objects.requireNonNull(directory.toFile().list()).length);
    }

    @Test
    void framed_stream_parts_are_read_separately_even_if_one_is_only_partly_read() throws IOException {
        byte[] first = bytes(200_000);
        byte[] third = bytes(10);
        ByteArrayOutputStream all = new ByteArrayOutputStream();
        for (byte[] part : List.of(first, new byte[0], third)) {
            try (OutputStream out = StreamFraming.to(all)) {
                out.write(part);
            }
        }
        InputStream in = new java.io.ByteArrayInputStream(all.toByteArray());
        InputStream one = StreamFraming.from(in);
        assertArrayEquals(java.util.Arrays.copyOf(first, 70_000), one.readNBytes(70_000));
        StreamFraming.skip(one);
        assertEquals(0, StreamFraming.from(in).readAllBytes().length);
        assertArrayEquals(third, StreamFraming.from(in).readAllBytes());
    }

    @Test
    void snapshot_and_log_arrive_complete_over_a_link_that_loses_and_duplicates_chunks() throws IOException {
        byte[] snapshot = bytes(3_000_000);
        Lossy link = new Lossy();
        link.out.snapshot().write(snapshot);
        link.out.snapshotWritten();
        for (int i = 1; i <= 500; i++) {
            byte[] body = bytes(i);
            link.out.append(new Block(1, Delivery.ATOMIC, i, Slab.of(ByteBuffer.wrap(body)), 0, i));
            if (i % 5 == 0) {
                link.pump();
            }
        }
        for (int i = 0; i < 1000 && blocks.size() < 500; i++) {
            link.pump();
            link.in.credit();
            link.out.sendTailProbe();
        }
        assertArrayEquals(snapshot, restored.get(0));
        assertEquals(500, blocks.size());
        for (int i = 0; i < 500; i++) {
            assertEquals(i + 1, blocks.get(i));
        }
        assertEquals(link.out.end(), link.out.confirmed());
    }

    @Test
    void a_joiner_asks_for_the_last_chunk_if_that_was_lost() throws IOException {
        Lossy link = new Lossy();
        link.out.snapshot().write(bytes(1_000));
        link.out.snapshotWritten();
        link.pump();
        link.cut = true;
        link.out.append(new Block(1, Delivery.ATOMIC, 1, Slab.of(ByteBuffer.wrap(bytes(9))), 0, 9));
        link.pump();
        link.cut = false;
        link.in.credit();
        link.out.sendTailProbe();
        link.pump();

        assertEquals(List.of(1), blocks);
    }

    @Test
    void log_records_are_transferred_after_an_empty_snapshot() {
        Lossy link = new Lossy();
        link.out.snapshotWritten();
        link.pump();
        assertEquals(0, restored.get(0).length);
        link.out.append(new Block(1, Delivery.ATOMIC, 1, Slab.of(ByteBuffer.wrap(bytes(9))), 0, 9));
        link.pump();
        assertEquals(List.of(1), blocks);
    }

    /** A sender and a receiver, connected by a link that loses every seventh chunk. */
    private final class Lossy implements ChunkReceiver.Owner {
        final LogTail tail = new LogTail(
                Runnable::run,
                new LogTail.Overflow(Runnable::run, () -> new Spool(new DataDirectory(directory))),
                new LogTail.Limits(1 << 20, 1 << 20));
        final Queue<Runnable> events = new ArrayDeque<>();
        final ChunkSender out = new ChunkSender(
                events::add,
                () -> 0,
                this::chunk,
                new ChunkSender.Limits(600_000, 1 << 20, new OutgoingSnapshot.Limits(1_000_000, 0)),
                tail);
        final ChunkReceiver in = new ChunkReceiver(events::add, this, 600_000, false);
        private int chunks;
        boolean cut;

        void pump() {
            out.pump();
            while (!events.isEmpty()) {
                events.remove().run();
            }
        }

        private boolean chunk(Chunk chunk) {
            if (++chunks % 7 != 0 && !cut) {
                in.chunk(chunk);
                follow();
                in.credit();
            }
            return chunks % 11 != 0;
        }

        private void follow() {
            int at = 0;
            for (var next = in.next(at); !restored.isEmpty() && next.isPresent(); next = in.next(at)) {
                at += LogTail.HEADER + next.get().body().remaining();
                next.get().body().getInt();
                blocks.add(next.get().body().getInt());
            }
            in.consumed(at);
        }

        @Override
        public void credit(Credit credit) {
            events.add(() -> {
                out.credit(credit);
                out.pump();
            });
        }

        @Override
        public void snapshotReadable(InputStream stream) {
            try {
                restored.add(stream.readAllBytes());
            } catch (IOException e) {
                throw new java.io.UncheckedIOException(e);
            }
        }
    }

    @Test
    void a_spool_falls_back_to_a_limited_amount_of_memory_when_the_disk_fills() throws IOException {
        DataDirectory small = new DataDirectory(directory, () -> 1 << 20);
        byte[] all = bytes(3_000_000);
        try (Spool spool = new Spool(small, 1 << 18, 4 << 20)) {
            spool.write(all, 0, 1_500_000);
            small.reserve("orders", 1 << 20);
            spool.write(all, 1_500_000, 1_500_000);

            assertArrayEquals(all, spool.open().readAllBytes());
            assertThrows(IOException.class, () -> spool.write(all));
        }
    }

    @Test
    void a_spool_does_not_use_the_space_that_logs_have_reserved() throws IOException {
        DataDirectory small = new DataDirectory(directory, () -> 3 << 20);
        byte[] bytes = new byte[1 << 19];
        try (Spool spool = new Spool(small, 0)) {
            small.reserve("orders", 2 << 20);
            spool.write(bytes);

            small.reserve("users", 1 << 20);
            IOException refusal = assertThrows(IOException.class, () -> spool.write(bytes));
            assertTrue(refusal.toString().contains("3072 KiB must stay free for the log"), refusal::toString);

            small.unrestricted().checkSpace(bytes.length);
            small.release("users");
            spool.write(bytes);
        }
    }
}
