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
    void lists_and_sealed_interfaces_are_values_and_keys() {
        List<Event> events = List.of(new Opened("ann"), new Closed());

        assertEquals(new Closed(), roundTrip(Codec.of(Event.class), new Closed()));
        assertEquals(events, roundTrip(Codec.listOf(Event.class), events));
        assertEquals(events, roundTrip(BuiltInCodec.forKeys(Codec.listOf(Event.class)), events));
    }

    @Test
    void the_elements_of_a_list_may_gain_components_but_keep_their_type() {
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
    void a_list_without_an_element_type_is_refused_with_advice() {
        assertTrue(assertThrows(IllegalArgumentException.class, () -> Codec.of(List.class))
                .toString()
                .contains("Codec.listOf"));
        assertThrows(IllegalArgumentException.class, () -> Codec.listOf(Thread.class));
    }
}
