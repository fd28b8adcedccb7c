package org.consort.models.encoding;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Tests that two versions of a record type are compatible when both are restricted to the record components that they
 * have in common.
 */
class ComponentsTest {

    private final PlainEncoding encoding = PlainEncoding.evolving(Optional.empty());

    private static final class First {
        sealed interface Payment {}

        record Cash(int id) implements Payment {}

        record Part(int id, List<Part> parts, Map<String, Payment> payments) {}
    }

    private static final class Second {
        sealed interface Payment {}

        record Cash(int id, String note) implements Payment {}

        record Card(int id) implements Payment {}

        record Part(int id, List<Part> parts, Map<String, Payment> payments, String note) {}
    }

    private static Set<Integer> ids(Class<?> type) {
        Set<Integer> ids = new HashSet<>();
        Components.of("value", type, ids::add);
        return ids;
    }

    private final Components common = Components.of("value", Second.Part.class, ids(First.Part.class)::contains);

    private ByteBuffer bytes(Object value, Components selected) throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        encoding.write(value, value.getClass(), out, selected);
        return ByteBuffer.wrap(out.toByteArray());
    }

    private static Second.Part nested(Second.Payment payment, String note) {
        return new Second.Part(1, List.of(new Second.Part(2, List.of(), Map.of("a", payment), note)), Map.of(), note);
    }

    @Test
    void newer_record_limited_to_the_shared_components_encodes_to_the_same_bytes_as_the_older_record()
            throws IOException {
        First.Part first =
                new First.Part(1, List.of(new First.Part(2, List.of(), Map.of("a", new First.Cash(3)))), Map.of());

        assertEquals(bytes(first, Components.ALL), bytes(nested(new Second.Cash(3, "new"), "new"), common));
    }

    @Test
    @SuppressWarnings("NullAway") // A missing String component is read as null.
    void reading_limited_to_the_shared_record_components_leaves_the_newer_components_null() throws IOException {
        ByteBuffer written = bytes(nested(new Second.Cash(3, "new"), "new"), Components.ALL);

        assertEquals(nested(new Second.Cash(3, null), null), encoding.read(written, Second.Part.class, common));
    }

    @Test
    void reading_limited_to_the_shared_record_components_rejects_a_newly_added_subtype() throws IOException {
        ByteBuffer written = bytes(nested(new Second.Card(3), "new"), Components.ALL);

        assertThrows(IllegalArgumentException.class, () -> encoding.read(written, Second.Part.class, common));
    }
}
