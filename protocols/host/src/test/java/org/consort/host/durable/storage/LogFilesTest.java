package org.consort.host.durable.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicLong;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.ProtocolStack;
import org.consort.View;
import org.consort.host.base.runtime.Disk;
import org.consort.host.base.runtime.JvmDisk;
import org.consort.spi.Frame;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the reading of real log files that are truncated or corrupted at every possible byte. */
class LogFilesTest {

    private static final String FIRST = "000001-000001-000001.log";

    private static final View VIEW = new View(
            1,
            1,
            1,
            View.Policy.MAJORITY,
            List.of(),
            1,
            List.of(new Member(0, new MemberId("a", 1), Map.of(), Map.of())));
    private static final EpochBoundary START = new EpochBoundary(1, 1, ProtocolStack.of("quorum"), VIEW);

    @TempDir
    private Path folder;

    private Disk disk;
    private SegmentWriter writer;

    @BeforeEach
    void open() throws IOException {
        disk = new JvmDisk(folder);
        writer = new SegmentWriter(disk, 1 << 20, new AtomicLong());
        SnapshotFile snapshot = new SnapshotFile(disk, 1, 1);
        snapshot.write(out -> out.write(new byte[] {1, 2, 3}));
        snapshot.publish();
        Files.move(folder.resolve("000001-000001.snapshot"), folder.resolve("kept"));
        Files.delete(folder.resolve("has-log"));
    }

    @Test
    void records_are_read_in_the_order_in_which_they_were_written() throws IOException {
        write(1, "a", "b");
        write(1, "c");
        publish();

        assertEquals(List.of("a", "b", "c"), read());
    }

    @Test
    void log_without_a_published_snapshot_reads_as_empty() throws IOException {
        write(1, "a");

        assertTrue(LogFiles.read(disk).isEmpty());
    }

    @Test
    void log_whose_snapshot_was_deleted_is_rejected_as_corrupt() throws IOException {
        write(1, "a");
        SnapshotFile snapshot = new SnapshotFile(disk, 1, 1);
        snapshot.write(out -> out.write(1));
        snapshot.publish();
        Files.delete(folder.resolve("000001-000001.snapshot"));

        CorruptLogException refused = assertThrows(CorruptLogException.class, () -> LogFiles.read(disk));
        assertTrue(refused.getMessage().contains("the snapshot is missing"), refused.getMessage());

        // A completely deleted log has no snapshot either, but that is not an error.
        for (String name : disk.names()) {
            disk.delete(name);
        }
        assertTrue(LogFiles.read(disk).isEmpty());
    }

    /**
     * A mark records that everything before it is durable. The batch after the mark is intact and was acknowledged, so
     * it must not be lost.
     */
    @Test
    void flipped_bit_in_a_durability_mark_never_silently_drops_the_batch_after_it() throws IOException {
        write(1, "a");
        publish();
        Path file = folder.resolve(FIRST);
        long before = Files.size(file);
        writer.mark();
        long mark = Files.size(file);
        write(1, "b");
        byte[] whole = Files.readAllBytes(file);
        List<Long> dropped = new ArrayList<>();
        for (int at = (int) before; at < mark; at++) {
            byte[] flipped = whole.clone();
            flipped[at] ^= 1;
            Files.write(file, flipped);
            try {
                if (!read().equals(List.of("a", "b"))) {
                    dropped.add(at - before);
                }
            } catch (CorruptLogException refused) {
                // Rejecting the log is acceptable, because the operator is then notified.
            }
        }

        assertEquals(List.of(), dropped, "flipped bytes of the mark that drop the last batch silently");
    }

    @Test
    void drops_a_batch_that_is_torn_at_any_byte() throws IOException {
        write(1, "a");
        long stable = Files.size(folder.resolve(FIRST));
        write(1, "bc", "de");
        publish();
        byte[] whole = Files.readAllBytes(folder.resolve(FIRST));

        for (int length = (int) stable; length < whole.length; length++) {
            Files.write(folder.resolve(FIRST), java.util.Arrays.copyOf(whole, length));
            assertEquals(List.of("a"), read(), "cut to " + length);
        }
    }

    @Test
    void refuses_a_bit_flipped_anywhere_before_the_last_batch() throws IOException {
        write(1, "abc");
        write(1, "d");
        long stable = Files.size(folder.resolve(FIRST));
        write(1, "e");
        publish();
        byte[] whole = Files.readAllBytes(folder.resolve(FIRST));

        for (int at = 0; at < stable; at++) {
            byte[] flipped = whole.clone();
            flipped[at] ^= 0x10;
            Files.write(folder.resolve(FIRST), flipped);
            CorruptLogException refused = assertThrows(CorruptLogException.class, this::read, "flipped at " + at);
            assertTrue(refused.getMessage().contains(FIRST), refused.getMessage());
            assertTrue(refused.getMessage().contains("at byte"), refused.getMessage());
            assertTrue(refused.getMessage().contains("move this directory away"), refused.getMessage());
        }
    }

    @Test
    void flipped_bit_in_the_last_batch_is_rejected_if_that_batch_was_marked_as_durable() throws IOException {
        write(1, "abc");
        writer.mark();
        publish();
        byte[] whole = Files.readAllBytes(folder.resolve(FIRST));
        whole[SegmentReader.HEADER_BYTES + RecordBatch.HEADER_BYTES + RecordBatch.RECORD_HEADER_BYTES] ^= 1;
        Files.write(folder.resolve(FIRST), whole);

        assertThrows(CorruptLogException.class, this::read);
    }

    @Test
    void refuses_a_log_that_lacks_a_segment() throws IOException {
        write(1, "a");
        write(2, "b");
        write(3, "c");
        publish();
        Files.delete(folder.resolve("000001-000002-000002.log"));

        assertThrows(CorruptLogException.class, this::read);
    }

    @Test
    void snapshot_with_a_wrong_checksum_is_rejected() throws IOException {
        write(1, "a");
        publish();
        byte[] whole = Files.readAllBytes(folder.resolve("000001-000001.snapshot"));
        whole[9] ^= 1;
        Files.write(folder.resolve("000001-000001.snapshot"), whole);

        assertThrows(CorruptLogException.class, this::read);
    }

    @Test
    void writer_resumes_after_the_recovered_records_and_rewrites_the_last_batch() throws IOException {
        write(1, "a");
        write(1, "b");
        publish();
        EpochLogFiles files = LogFiles.read(disk).orElseThrow();
        writer.close();
        writer = new SegmentWriter(disk, 1 << 20, new AtomicLong());
        writer.resumeAfter(files);
        write(1, "c");

        assertEquals(List.of("a", "b", "c"), read());
        Files.delete(folder.resolve("000001-000001-000002.log"));
        assertEquals(List.of("a", "b"), read(), "the batch stands in both");
    }

    private void write(long generation, String... records) throws IOException {
        RecordBatch batch = new RecordBatch(generation);
        for (String record : records) {
            Frame frame = new Frame();
            record.chars().forEach(frame::putByte);
            batch.add(frame);
        }
        writer.write(batch);
    }

    private void publish() throws IOException {
        Files.copy(folder.resolve("kept"), folder.resolve("000001-000001.snapshot"));
    }

    private List<String> read() throws IOException {
        List<String> read = new ArrayList<>();
        EpochLogFiles files = LogFiles.read(disk).orElseThrow();
        SnapshotFile.read(disk, files.snapshotFile(), in -> in.readAllBytes());
        files.epochs(START).get(0).replay((slab, offset, length) -> {
            StringBuilder text = new StringBuilder();
            for (int i = 0; i < length; i++) {
                text.append((char) slab.bytes().get(offset + i));
            }
            read.add(text.toString());
        });
        return read;
    }
}
