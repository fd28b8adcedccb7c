package org.consort.host.kernel.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Optional;
import org.consort.host.base.wire.Original;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.junit.jupiter.api.Test;

class SubmissionIdsTest {

    private static final int REMEMBERED = 1000;

    private final SubmissionIds ids = new SubmissionIds(REMEMBERED);

    private static Optional<Original> take(SubmissionIds from, long number) {
        ByteBuffer id = ByteBuffer.wrap(("id-" + number).getBytes(StandardCharsets.US_ASCII));
        return from.take(id, new Original(1, number, -number));
    }

    @Test
    void recent_ids_are_remembered_and_older_ids_are_eventually_forgotten() {
        for (int i = 0; i < 10 * REMEMBERED; i++) {
            assertEquals(Optional.empty(), take(ids, i));
            long before = Math.max(0, i - REMEMBERED + 1);
            assertEquals(Optional.of(new Original(1, before, -before)), take(ids, before));
        }
        assertEquals(Optional.empty(), take(ids, 0));
    }

    @Test
    void restored_table_remembers_and_forgets_the_same_ids_as_the_original() {
        for (int i = 0; i < 1500; i++) {
            take(ids, i);
        }
        ByteWriter out = new ByteWriter();
        ids.write(out, true);
        SubmissionIds restored = new SubmissionIds(REMEMBERED);
        restored.read(ByteReader.of(out.toBytes()), true);
        for (int i = 1500; i < 5000; i++) {
            take(ids, i);
            take(restored, i);
        }
        for (int i = 0; i < 5000; i++) {
            assertEquals(take(ids, i), take(restored, i), "id " + i);
        }
    }

    @Test
    void saved_table_with_an_excessive_entry_count_is_rejected() {
        byte[] bytes = new ByteWriter().putInt(Integer.MAX_VALUE).toBytes();
        assertThrows(MalformedException.class, () -> ids.read(ByteReader.of(bytes), true));
    }
}
