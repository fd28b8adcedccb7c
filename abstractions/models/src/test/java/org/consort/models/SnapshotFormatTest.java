package org.consort.models;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.Arrays;
import java.util.Random;
import org.junit.jupiter.api.Test;

class SnapshotFormatTest {

    private static final SnapshotFormat FORMAT = new SnapshotFormat("test", 7);

    @Test
    void small_and_large_snapshot_parts_are_read_back_unchanged_and_in_order() throws IOException {
        Random random = new Random(1);
        byte[][] parts = new byte[200][];
        for (int i = 0; i < parts.length; i++) {
            parts[i] = new byte[random.nextInt(1 << random.nextInt(18))];
            random.nextBytes(parts[i]);
        }
        assertArrayEquals(parts, read(FORMAT, write(parts), SnapshotFormat.ANY_LENGTH));
    }

    @Test
    void a_truncated_snapshot_is_refused() throws IOException {
        byte[] whole = write(new byte[3], new byte[0]);
        for (int length = 0; length < whole.length; length++) {
            byte[] cut = Arrays.copyOf(whole, length);
            String message =
                    assertThrows(IOException.class, () -> read(FORMAT, cut, 3)).getMessage();
            assertTrue(message.contains("model 'test'"), message);
        }
    }

    @Test
    void snapshot_with_another_format_version_or_an_oversized_part_is_rejected() throws IOException {
        byte[] snapshot = write(new byte[3]);
        assertThrows(IOException.class, () -> read(new SnapshotFormat("test", 8), snapshot, 3));
        assertThrows(IOException.class, () -> read(FORMAT, snapshot, 2));
    }

    private static byte[] write(byte[]... parts) throws IOException {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        FORMAT.write(bytes, out -> {
            out.fields().putInt(parts.length);
            for (byte[] part : parts) {
                out.putBytes(part);
            }
        });
        return bytes.toByteArray();
    }

    private static byte[][] read(SnapshotFormat format, byte[] snapshot, int limitBytes) throws IOException {
        return format.read(new ByteArrayInputStream(snapshot), in -> {
            byte[][] parts = new byte[in.count(1000)][];
            for (int i = 0; i < parts.length; i++) {
                parts[i] = in.getBytes(limitBytes);
            }
            return parts;
        });
    }
}
