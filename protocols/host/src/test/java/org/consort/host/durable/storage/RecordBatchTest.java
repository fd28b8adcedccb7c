package org.consort.host.durable.storage;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.ByteBuffer;
import org.consort.spi.Frame;
import org.junit.jupiter.api.Test;

class RecordBatchTest {

    @Test
    void large_batch_is_built_from_small_buffers_and_is_read_back_as_one_batch() throws IOException {
        RecordBatch batch = new RecordBatch(1);
        for (int i = 0; i < 100_000; i++) {
            batch.add(new Frame().putLong(i));
        }
        // Consume the buffers once, as a failed write attempt would have done.
        batch.sealed(6).forEach(piece -> piece.position(piece.limit()));

        LogFileName name = new LogFileName(1, 1, 1);
        ByteBuffer file =
                ByteBuffer.allocate(SegmentReader.HEADER_BYTES + batch.length()).put(SegmentReader.header(name, 7));
        for (ByteBuffer piece : batch.sealed(7)) {
            assertTrue(piece.capacity() < 512 << 10);
            file.put(piece);
        }

        assertEquals(
                100_000,
                SegmentReader.read(name, file.array())
                        .batches()
                        .get(0)
                        .records()
                        .size());
    }
}
