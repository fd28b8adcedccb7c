package org.consort.host.admission.transfer;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Queue;
import java.util.Random;
import org.consort.host.base.runtime.DataDirectory;
import org.consort.host.base.runtime.Spool;
import org.consort.host.base.wire.Chunk;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LogTailTest {

    private static final int MEMORY = 4_000;
    private static final int SNAPSHOT = 1_000;
    private static final ChunkSender.Limits LIMITS =
            new ChunkSender.Limits(600_000, 1 << 20, new OutgoingSnapshot.Limits(1 << 20, 0));

    @TempDir
    Path directory = Path.of(".");

    private final Queue<Runnable> group = new ArrayDeque<>();
    private final Queue<Runnable> executor = new ArrayDeque<>();
    private final ByteArrayOutputStream log = new ByteArrayOutputStream();
    private final ByteArrayOutputStream received = new ByteArrayOutputStream();
    private int spools;

    private LogTail tail(long limit) {
        LogTail.Overflow overflow = new LogTail.Overflow(executor::add, () -> {
            spools++;
            return new Spool(new DataDirectory(directory), 0);
        });
        return new LogTail(group::add, overflow, new LogTail.Limits(limit, MEMORY));
    }

    private static void run(Queue<Runnable> queue) {
        Runnable next = queue.poll();
        if (next != null) {
            next.run();
        }
    }

    private boolean append(ChunkSender out, int length, Random random) {
        byte[] view = new byte[length];
        random.nextBytes(view);
        out.append(view);
        log.write(LogTail.VIEW);
        for (int i = 0; i < 4; i++) {
            log.write(length >>> 8 * i);
        }
        log.write(view, 0, length);
        return !out.isBroken();
    }

    private boolean take(Chunk chunk, Random random) {
        ByteBuffer bytes = chunk.bytes();
        if (chunk.offset() == received.size() && random.nextInt(5) > 0) {
            received.write(bytes.array(), bytes.arrayOffset() + bytes.position(), bytes.remaining());
            return true;
        }
        return random.nextBoolean();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6, 7, 8})
    void slow_joiner_receives_the_complete_log_tail_from_the_spool_and_from_memory(int seed) throws IOException {
        Random random = new Random(seed);
        ChunkSender out = new ChunkSender(group::add, () -> 0, chunk -> take(chunk, random), LIMITS, tail(1 << 20));
        out.snapshot().write(new byte[SNAPSHOT]);
        out.snapshotWritten();
        int hurry = 1;
        int repeats = 0;
        for (int turn = 0; turn < 20_000 || received.size() < SNAPSHOT + log.size(); turn++) {
            if (turn % 500 == 0) {
                // At times the joiner is faster than the log, at times slower.
                hurry = 1 + random.nextInt(12);
            }
            switch (random.nextInt(4)) {
                case 0 -> run(executor);
                case 1 -> run(group);
                case 2 -> {
                    if (random.nextInt(hurry) == 0) {
                        out.pump();
                        int confirmed = received.size() - random.nextInt(2);
                        out.credit(new Credit(confirmed, confirmed, ++repeats, received.size()));
                    }
                }
                default -> {
                    if (turn < 20_000) {
                        assertTrue(append(out, random.nextInt(200), random));
                    }
                }
            }
        }
        byte[] all = received.toByteArray();
        assertArrayEquals(log.toByteArray(), Arrays.copyOfRange(all, SNAPSHOT, all.length));
        assertTrue(spools > 4, "spools: " + spools);
        out.close();
        while (!executor.isEmpty()) {
            run(executor);
        }
    }

    @Test
    void transfer_fails_when_the_log_tail_exceeds_its_memory_limit_or_its_total_limit() {
        Random random = new Random(1);
        ChunkSender stuck = new ChunkSender(group::add, () -> 0, chunk -> false, LIMITS, tail(1 << 30));
        int appended = 0;
        while (append(stuck, 95, random)) {
            appended++;
        }
        assertEquals(MEMORY / 100, appended, "nothing was written to the spool");
        ChunkSender long100 = new ChunkSender(group::add, () -> 0, chunk -> false, LIMITS, tail(10_000));
        appended = 0;
        while (append(long100, 95, random)) {
            appended++;
            run(executor);
            run(group);
            run(executor);
            run(group);
        }
        assertEquals(100, appended, "all of it");
        assertFalse(executor.size() > 3);
    }
}
