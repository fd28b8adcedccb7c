package org.consort.equilibrium.machine;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertSame;

import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import org.consort.equilibrium.MaxMap;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.junit.jupiter.api.Test;

class LatticeElementTest {

    private final LatticeElement known = LatticeElement.of(Map.of("a", 1L, "bc", -2L, "\u00fc", 3L), "node");

    @Test
    void element_with_other_numbers_is_read_without_decoding_its_names() {
        LatticeElement other = LatticeElement.of(Map.of("a", 7L, "bc", -2L, "\u00fc", 0L), "node");

        LatticeElement read = known.readSimilar(ByteReader.of(encode(other)));

        assertEquals(other, read);
        assertSame(firstName(known), firstName(read));
        assertSame(known, known.readSimilar(ByteReader.of(encode(known))));
    }

    /** Members hold different elements when they apply a report, and must still agree on its content. */
    @Test
    void result_of_reading_does_not_depend_on_the_known_element() {
        byte[] good = encode(known);
        for (int at = 0; at < good.length; at++) {
            assertSameResult(Arrays.copyOf(good, at));
            for (int value = 0; value < 256; value++) {
                byte[] changed = good.clone();
                changed[at] = (byte) value;
                assertSameResult(changed);
            }
        }
        assertSameResult(Arrays.copyOf(good, good.length + 1));
    }

    private void assertSameResult(byte[] bytes) {
        assertEquals(result(bytes, LatticeElement::read), result(bytes, known::readSimilar));
    }

    private static Optional<List<Object>> result(byte[] bytes, Function<ByteReader, LatticeElement> reader) {
        try {
            ByteReader in = ByteReader.of(bytes);
            LatticeElement element = reader.apply(in);
            in.atEnd();
            return Optional.of(List.of(element, element.digest()));
        } catch (MalformedException e) {
            return Optional.empty();
        }
    }

    private static String firstName(LatticeElement element) {
        return element.value(new MaxMap()).keySet().iterator().next();
    }

    private static byte[] encode(LatticeElement element) {
        ByteWriter out = new ByteWriter();
        element.write(out);
        return out.toBytes();
    }
}
