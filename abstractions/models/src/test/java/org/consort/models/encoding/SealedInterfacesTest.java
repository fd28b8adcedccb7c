package org.consort.models.encoding;

import static java.util.Objects.requireNonNull;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertSame;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.lang.reflect.Type;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

class SealedInterfacesTest {

    private static final PlainEncoding FIXED = new PlainEncoding();
    private static final PlainEncoding EVOLVING = PlainEncoding.evolving(Optional.empty());

    sealed interface Term {}

    sealed interface Leaf extends Term {}

    record Sum(Term left, Term right) implements Term {}

    record Literal(int value) implements Leaf {}

    record Unknown() implements Leaf, Term {}

    enum Constant implements Leaf {
        PI {}
    }

    sealed interface Result<T, E> {}

    record Ok<E, T>(T value) implements Result<T, E> {}

    record Failed<T, E>(E cause) implements Result<T, E> {}

    record Report(List<Result<Term, String>> results) {}

    private static final Report REPORT = new Report(Arrays.asList(
            new Ok<>(new Sum(new Sum(new Literal(1), Constant.PI), new Unknown())), new Failed<>("late"), null));

    private static final class V1 {
        sealed interface Payment {}

        record Card(String number) implements Payment {}

        record Cash() implements Payment {}

        record Cheque(long cents) implements Payment {}
    }

    private static final class V2 {
        sealed interface Method {}

        record Bank(String account) implements Method {}

        record Card(String number, Optional<String> holder) implements Method {}

        enum Cash implements Method {
            COINS
        }
    }

    private static @Nullable Object convert(PlainEncoding encoding, Object value, Type written, Type read)
            throws IOException {
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        encoding.check(written);
        encoding.write(value, written, out);
        return encoding.read(ByteBuffer.wrap(out.toByteArray()), read);
    }

    private static void assertRefused(String part, Executable call) {
        String message = assertThrows(IllegalArgumentException.class, call).toString();
        assertTrue(message.contains(part), message);
    }

    @Test
    void nested_recursive_and_generic_interfaces_are_read_as_they_were_written() throws IOException {
        assertEquals(REPORT, convert(FIXED, REPORT, Report.class, Report.class));
        assertEquals(REPORT, convert(EVOLVING, REPORT, Report.class, Report.class));
        assertEquals(REPORT, JsonMapping.fromJson(JsonMapping.toJson(REPORT, Report.class), Report.class, "report"));
    }

    @Test
    void evolving_encoding_reads_a_renamed_interface_but_rejects_removed_or_incompatible_subtypes() throws IOException {
        assertEquals(
                new V2.Card("42", Optional.empty()),
                convert(EVOLVING, new V1.Card("42"), V1.Payment.class, V2.Method.class));
        assertRefused(
                "no subtype 'Cheque'", () -> convert(EVOLVING, new V1.Cheque(1), V1.Payment.class, V2.Method.class));
        assertRefused("a new name", () -> convert(EVOLVING, new V1.Cash(), V1.Payment.class, V2.Method.class));
    }

    @Test
    void fixed_encoding_rejects_data_written_for_an_interface_with_different_subtypes() {
        assertRefused("another type", () -> convert(FIXED, new V1.Card("42"), V1.Payment.class, V2.Method.class));
        assertNotEquals(
                PlainEncoding.fingerprint(List.of(V1.Payment.class)),
                PlainEncoding.fingerprint(List.of(V2.Method.class)));
    }

    sealed interface Open {}

    non-sealed interface Anything extends Open {}

    sealed interface Ambiguous {
        record Twin() implements Ambiguous {}
    }

    record Twin() implements Ambiguous {}

    sealed interface Unsupported {}

    record Holder(Thread thread) implements Unsupported {}

    @Test
    void interfaces_that_cannot_be_encoded_are_refused_with_the_reason() {
        assertRefused("only records and enums implement", () -> EVOLVING.check(Open.class));
        assertRefused("the same simple name", () -> EVOLVING.check(Ambiguous.class));
        assertRefused("java.lang.Thread", () -> EVOLVING.check(Unsupported.class));
    }

    @Test
    void shape_of_a_recursive_record_is_created_once_and_reused() {
        Shapes shapes = new Shapes(true, Optional.empty());
        assertSame(shapes.of(Sum.class), shapes.of(Sum.class));
    }

    @Test
    void sealed_type_maps_to_a_json_object_with_one_field_named_after_the_subtype() {
        assertEquals(
                Map.of("Literal", Map.of("value", BigDecimal.ONE)), JsonMapping.toJson(new Literal(1), Term.class));
        for (Object json :
                List.of("PI", Map.of(), Map.of("Thread", Map.of()), Map.of("Constant", "PI", "Unknown", Map.of()))) {
            assertRefused(
                    "term must be an object with one field, whose name is one of [Constant, Literal, Sum, Unknown]",
                    () -> JsonMapping.fromJson(json, Term.class, "term"));
        }
        Map<?, ?> schema = (Map<?, ?>) JsonMapping.schema(Term.class, new TreeMap<>());
        assertEquals(
                Set.of("Constant", "Literal", "Sum", "Unknown"),
                ((Map<?, ?>) requireNonNull(schema.get("properties"))).keySet());
    }
}
