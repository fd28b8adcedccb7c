package org.consort.commands;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class JsonOutputTest {

    @Test
    void stored_bytes_read_like_bytes_that_were_encoded_at_once() {
        byte[] cutOff = {'a', (byte) 0xc3};
        for (byte[] bytes : List.of(
                new byte[0],
                new byte[50_000],
                "\"\u00e4\ud83d\ude00".repeat(9_000).getBytes(UTF_8),
                cutOff)) {
            Map<String, Object> atOnce = new HashMap<>();
            Json.putBytes(atOnce, ByteBuffer.wrap(bytes));
            StoredBytes stored = StoredBytes.of(ByteBuffer.wrap(bytes).asReadOnlyBuffer());
            Map<String, Object> content = Map.of(stored.field(), stored);

            byte[] text = Json.write(content, length -> length == Json.length(content))
                    .orElseThrow();

            assertArrayEquals(Json.write(content), text);
            assertEquals(atOnce, Json.parse(new String(text, UTF_8)));
        }
    }

    @Test
    void text_without_room_is_measured_but_not_returned() {
        List<StoredBytes> rows = Collections.nCopies(10, StoredBytes.of(ByteBuffer.allocate(10_000)));

        assertEquals(Optional.empty(), Json.write(rows, length -> length < 600_000));
    }
}
