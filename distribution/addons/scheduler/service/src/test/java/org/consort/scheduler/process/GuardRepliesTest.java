package org.consort.scheduler.process;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.IOException;
import java.io.InputStream;
import java.util.PrimitiveIterator;
import org.junit.jupiter.api.Test;

class GuardRepliesTest {

    @Test
    void exit_code_survives_a_full_heap_in_the_middle_of_its_line() throws IOException {
        PrimitiveIterator.OfInt output = "started\nexit 1!2\n".chars().iterator();
        GuardReplies replies = new GuardReplies(new InputStream() {
            @Override
            public int read() {
                int next = output.hasNext() ? output.nextInt() : -1;
                if (next == '!') {
                    throw new OutOfMemoryError("planted");
                }
                return next;
            }

            @Override
            public int read(byte[] into, int offset, int length) {
                throw new UnsupportedOperationException();
            }
        });

        assertThrows(OutOfMemoryError.class, () -> replies.line(1));

        assertEquals("started", replies.line(0));
        assertEquals("exit 12", replies.line(1));
    }
}
