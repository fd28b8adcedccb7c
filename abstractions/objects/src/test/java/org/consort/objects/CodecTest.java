package org.consort.objects;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class CodecTest {

    sealed interface Event {}

    record Opened(String owner) implements Event {}

    record Closed() implements Event {}

    private static <T> T roundTrip(Codec<T> codec, T value) {
        return codec.decode(codec.encode(value));
    }

    @Test
    void lists_and_sealed_interfaces_can_be_encoded_as_values_and_as_keys() {
        List<Event> events = List.of(new Opened("ann"), new Closed());

        assertEquals(new Closed(), roundTrip(Codec.of(Event.class), new Closed()));
        assertEquals(events, roundTrip(Codec.listOf(Event.class), events));
        assertEquals(events, roundTrip(BuiltInCodec.forKeys(Codec.listOf(Event.class)), events));
    }

    @Test
    void list_elements_may_gain_record_components_but_cannot_change_their_type() {
        record Wider(String owner, Optional<String> note) {}
        byte[] opened = Codec.listOf(Opened.class).encode(List.of(new Opened("ann")));
        byte[] numbers = Codec.listOf(long.class).encode(List.of(1L));

        assertEquals(
                List.of(new Wider("ann", Optional.empty())),
                Codec.listOf(Wider.class).decode(opened));
        assertEquals(List.of(1L), Codec.listOf(Long.class).decode(numbers));
        assertThrows(
                IllegalArgumentException.class, () -> Codec.listOf(Double.class).decode(numbers));
    }

    @Test
    void raw_list_type_is_rejected_with_a_hint_to_use_list_of() {
        assertTrue(assertThrows(IllegalArgumentException.class, () -> Codec.of(List.class))
                .toString()
                .contains("Codec.listOf"));
        assertThrows(IllegalArgumentException.class, () -> Codec.listOf(Thread.class));
    }
}
