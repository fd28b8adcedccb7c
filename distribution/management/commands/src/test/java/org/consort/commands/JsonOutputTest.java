package org.consort.commands;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;

import java.nio.ByteBuffer;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class JsonOutputTest {

    @Test
    void stored_bytes_read_like_bytes_that_were_encoded_at_once() {
        byte[] cutOff = {'a', (byte) 0xc3};
        byte[] ascii = new byte[128];
        IntStream.range(0, ascii.length).forEach(each -> ascii[each] = (byte) each);
        byte[] lateError = new byte[50_000];
        lateError[49_999] = -1;
        for (byte[] bytes : List.of(
                ascii,
                lateError,
                "a".repeat(7_000).getBytes(UTF_8),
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
            assertEquals(
                    bytes == cutOff || bytes == lateError
                            ? Map.of("base64", Base64.getEncoder().encodeToString(bytes))
                            : Map.of("text", new String(bytes, UTF_8)),
                    atOnce);
            assertEquals(atOnce, Json.parse(new String(text, UTF_8)));
        }
    }

    @Test
    void text_without_room_is_measured_but_not_returned() {
        List<StoredBytes> rows = Collections.nCopies(10, StoredBytes.of(ByteBuffer.allocate(10_000)));

        assertEquals(Optional.empty(), Json.write(rows, length -> length < 600_000));
    }
}
