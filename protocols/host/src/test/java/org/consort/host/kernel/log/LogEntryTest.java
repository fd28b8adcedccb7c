package org.consort.host.kernel.log;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.nio.ByteBuffer;
import java.nio.ReadOnlyBufferException;
import org.consort.spi.Slab;
import org.junit.jupiter.api.Test;

class LogEntryTest {

    /** Model tests use ordinary big-endian buffers, so a payload in a real group must have the same byte order. */
    @Test
    void payload_is_read_only_and_has_the_byte_order_that_the_submitter_used() {
        ByteBuffer written = ByteBuffer.allocate(Long.BYTES).putLong(0, 1);

        ByteBuffer payload =
                new LogEntry().at(1, Slab.copyOf(written), 0, Long.BYTES).payload();

        assertEquals(1, payload.getLong(0));
        assertThrows(ReadOnlyBufferException.class, () -> payload.put(0, (byte) 1));
    }
}
