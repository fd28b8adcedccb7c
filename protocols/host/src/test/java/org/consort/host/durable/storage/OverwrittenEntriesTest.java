package org.consort.host.durable.storage;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.consort.Delivery;
import org.consort.host.base.runtime.Disk;
import org.consort.host.base.runtime.JvmDisk;
import org.consort.host.base.wire.Entries;
import org.consort.spi.Slab;
import org.consort.spi.protocol.Block;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class OverwrittenEntriesTest {
    private final OverwrittenEntries entries = new OverwrittenEntries();

    @TempDir
    Path folder;

    private void add(long index, String payload) {
        ByteBuffer bytes =
                ByteBuffer.allocate(Entries.HEADER + payload.length()).order(ByteOrder.LITTLE_ENDIAN);
        Entries.length(bytes, 0, payload.length());
        Entries.address(bytes, 0, Entries.MESSAGE, Entries.hash("database"));
        Entries.seq(bytes, 0, index);
        bytes.put(Entries.HEADER, payload.getBytes(UTF_8));
        EntryFormatter formatter = new EntryFormatter();
        formatter.addModel("database");
        entries.add(new Block(0, Delivery.ATOMIC, 1, Slab.of(bytes), 0, bytes.capacity()), index, formatter, true);
    }

    @Test
    void overwritten_entries_are_written_to_exactly_one_file_even_if_the_first_attempt_fails() throws IOException {
        add(7, "chairs");
        add(8, "tables");
        Disk closed = new JvmDisk(folder);
        closed.close();
        assertThrows(IOException.class, () -> entries.save(closed));

        try (Disk disk = new JvmDisk(folder)) {
            entries.save(disk);
            entries.dismiss(disk);
            assertEquals(List.of("overwritten-000000001"), saved(disk));
        }
        assertEquals("""
                7 message to=database from=unknown bytes=6
                chairs
                8 message to=database from=unknown bytes=6
                tables
                """, Files.readString(folder.resolve("overwritten-000000001")));
    }

    @Test
    void oldest_file_is_deleted_when_the_file_limit_is_exceeded() throws IOException {
        for (int i = 1; i <= OverwrittenEntries.FILE_LIMIT; i++) {
            Files.createFile(folder.resolve("overwritten-%09d".formatted(i)));
        }
        try (Disk disk = new JvmDisk(folder)) {
            add(7, "chairs");
            entries.save(disk);

            assertEquals(OverwrittenEntries.FILE_LIMIT, saved(disk).size());
            assertEquals("overwritten-000000002", saved(disk).get(0));
        }
    }

    @Test
    void marking_for_review_skips_dismissed_and_later_files_and_file_numbers_are_not_reused() throws IOException {
        try (Disk disk = new JvmDisk(folder)) {
            add(7, "routine");
            entries.save(disk);
            entries.dismiss(disk);
            add(8, "suspect");
            entries.markForReview(disk);
            add(9, "later");
            entries.save(disk);

            assertEquals(
                    List.of("overwritten-000000001", "overwritten-000000002.review", "overwritten-000000003.pending"),
                    saved(disk));
            assertEquals(List.of("overwritten-000000002.review"), OverwrittenEntries.toReview(disk));
        }
    }

    @Test
    void pending_files_are_marked_for_review_if_the_node_crashed_before_deciding_on_them() throws IOException {
        try (Disk disk = new JvmDisk(folder)) {
            add(7, "chairs");
            entries.save(disk);
            entries.markAbandoned(disk);
            assertEquals(List.of(), OverwrittenEntries.toReview(disk));

            new OverwrittenEntries().markAbandoned(disk);

            assertEquals(List.of("overwritten-000000001.review"), OverwrittenEntries.toReview(disk));
        }
    }

    private static List<String> saved(Disk disk) throws IOException {
        return disk.names().stream()
                .filter(name -> name.startsWith("overwritten-"))
                .toList();
    }
}
