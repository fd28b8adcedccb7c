package org.consort.memory.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.LongBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class FrozenChunksTest {

    private static final int CHUNK = (int) RegionBytes.CHUNK_BYTES;
    private static final int CHUNKS = 32;
    private static final int ROUNDS = 200;

    private final RegionBytes one = region(1);
    private final RegionBytes other = region(2);
    private final AtomicLong held = new AtomicLong();
    private final LongBuffer buffer = LongBuffer.allocate(RegionBytes.CHUNK_WORDS);

    private static RegionBytes region(long id) {
        RegionBytes region = new RegionBytes("r" + id, id, (long) CHUNKS * CHUNK);
        write(region, 0);
        return region;
    }

    private static void write(RegionBytes region, long value) {
        for (int chunk = 0; chunk < CHUNKS; chunk++) {
            write(region, chunk, value);
        }
    }

    /** Writes the value to the first and the last word of the chunk. */
    private static void write(RegionBytes region, int chunk, long value) {
        region.write((long) chunk * CHUNK, Long.BYTES, value);
        region.write((long) (chunk + 1) * CHUNK - Long.BYTES, Long.BYTES, value);
    }

    private FrozenChunks frozen(long limitBytes, RegionBytes... regions) {
        return FrozenChunks.of(List.of(regions), new FrozenChunks.Room(() -> 0, held, limitBytes));
    }

    private int next(FrozenChunks frozen) throws IOException {
        return frozen.next(buffer.clear());
    }

    @Test
    void snapshot_emits_modified_chunks_first_and_with_their_original_content() throws IOException {
        FrozenChunks frozen = frozen(Long.MAX_VALUE, one, other);
        assertEquals(0, next(frozen));
        write(other, CHUNKS - 1, 1);
        write(one, 3, 1);
        List<Integer> numbers = new ArrayList<>();
        for (int number = next(frozen); number != FrozenChunks.NO_MORE; number = next(frozen)) {
            numbers.add(number);
            assertEquals(0, buffer.get(0), "chunk " + number);
        }
        assertEquals(List.of(2 * CHUNKS - 1, 3, 1, 2, 4), numbers.subList(0, 5));
        assertEquals(
                IntStream.range(1, 2 * CHUNKS).boxed().toList(),
                numbers.stream().sorted().toList());
        frozen.close();
    }

    @Test
    void chunks_that_the_snapshot_has_already_emitted_are_not_copied_on_write() throws IOException {
        FrozenChunks frozen = frozen(0, one);
        while (next(frozen) != FrozenChunks.NO_MORE) {
            continue;
        }
        // The memory limit is zero, so copying any chunk would abort the snapshot.
        write(one, 1);
        assertEquals(FrozenChunks.NO_MORE, next(frozen));
    }

    @Test
    void snapshot_whose_copies_exceed_the_memory_limit_is_aborted() throws IOException {
        FrozenChunks frozen = frozen(3L * CHUNK, one);
        FrozenChunks patient =
                FrozenChunks.of(List.of(one), new FrozenChunks.Room(() -> 0, new AtomicLong(), Long.MAX_VALUE));
        for (int chunk = 0; chunk < 3; chunk++) {
            write(one, chunk, 1);
        }
        assertEquals(0, next(frozen));
        write(one, 3, 1);
        assertEquals(1, next(frozen));
        write(one, 1);
        String why = assertThrows(IOException.class, () -> next(frozen)).getMessage();
        assertTrue(why.contains("more memory"), why);
        assertEquals(0, held.get());
        for (int number = next(patient); number != FrozenChunks.NO_MORE; number = next(patient)) {
            assertEquals(0, buffer.get(0), "chunk " + number);
        }
    }

    @Test
    void snapshots_share_one_memory_limit_and_free_their_memory_when_closed() throws IOException {
        FrozenChunks first = frozen(3L * CHUNK, one);
        FrozenChunks second = frozen(3L * CHUNK, one);
        write(one, 0, 1);
        assertEquals(2L * CHUNK, held.get());
        write(one, 1, 1);
        assertThrows(IOException.class, () -> next(second));
        assertEquals(2L * CHUNK, held.get());
        assertEquals(0, next(first));
        assertEquals(0, buffer.get(0));
        first.close();
        second.close();
        assertEquals(0, held.get());
    }

    @Test
    void memory_of_a_dropped_region_is_charged_to_the_snapshot_until_it_is_emitted() throws IOException {
        long all = (long) CHUNKS * CHUNK;
        FrozenChunks frozen = FrozenChunks.of(List.of(one), new FrozenChunks.Room(one::allocatedBytes, held, all));
        one.close();
        assertEquals((long) CHUNKS * CHUNK, held.get());
        for (int chunk = 0; chunk < CHUNKS; chunk++) {
            assertEquals(chunk, next(frozen));
        }
        assertEquals(0, held.get());
        assertEquals(FrozenChunks.NO_MORE, next(frozen));
    }

    @Test
    void snapshot_thread_never_sees_concurrent_writes_to_the_region() throws Exception {
        Random random = new Random(7);
        for (long round = 1; round <= ROUNDS; round++) {
            FrozenChunks frozen = frozen(Long.MAX_VALUE, one);
            long before = round - 1;
            CompletableFuture<List<Integer>> wrong = CompletableFuture.supplyAsync(() -> wrong(frozen, before));
            while (!wrong.isDone()) {
                write(one, random.nextInt(CHUNKS), round);
            }
            assertEquals(List.of(), wrong.get());
            frozen.close();
            write(one, round);
        }
    }

    private List<Integer> wrong(FrozenChunks frozen, long expected) {
        List<Integer> wrong = new ArrayList<>();
        LongBuffer into = LongBuffer.allocate(RegionBytes.CHUNK_WORDS);
        try {
            for (int number = frozen.next(into.clear());
                    number != FrozenChunks.NO_MORE;
                    number = frozen.next(into.clear())) {
                if (into.get(0) != expected || into.get(RegionBytes.CHUNK_WORDS - 1) != expected) {
                    wrong.add(number);
                }
            }
        } catch (IOException e) {
            throw new java.io.UncheckedIOException(e);
        }
        return wrong;
    }
}
