package org.consort.config;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import org.consort.config.Observation.Origin;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The files in {@code formats} are frozen: later releases must read them. */
class FormatsTest {

    private static final List<Object> ALL_TYPES = List.of(
            "gr\u00fc\u00df, \\ \n\ud83d\ude00",
            1,
            Long.MIN_VALUE,
            -0.5f,
            Double.NaN,
            (byte) -1,
            (short) 2,
            ',',
            true,
            new String[] {"a,b", "", "c\\"},
            new String[0],
            new Integer[] {1},
            new Long[] {2L},
            new Float[] {1.5f},
            new Double[] {-0.0},
            new Byte[] {3},
            new Short[] {4},
            new Character[] {'x'},
            new Boolean[] {false},
            new int[] {1, 2},
            new long[] {3},
            new float[] {4},
            new double[] {5},
            new byte[] {6},
            new short[] {7},
            new char[] {',', '\\'},
            new boolean[] {true},
            List.of(),
            List.of("a", "b"),
            List.of(1L, 2L));

    private static Version version() {
        Map<String, Value> values = new TreeMap<>();
        ALL_TYPES.forEach(object -> values.put("key" + values.size(), Value.of(object)));
        return new Version("app.pool~one", 7, true, Optional.of(new Values(values)), 42, "a");
    }

    private static byte[] frozen(String name) throws IOException {
        return HexFormat.of()
                .parseHex(Files.readString(Path.of("src/test/resources/formats", name + ".hex"))
                        .replace("\n", ""));
    }

    @Test
    void every_type_of_config_admin_survives_storage_and_the_notation_of_the_commands() {
        for (Object object : ALL_TYPES) {
            Value value = Value.of(object);
            assertTrue(Objects.deepEquals(object, value.toObject()), value.toString());
            assertEquals(value, Value.parse(value.type(), value.text()));
        }
    }

    @ParameterizedTest
    @CsvSource({"Integer, 1.5", "Byte, 200", "Boolean, yes", "Character, ab", "int[], '1,,2'", "int, 1", "Strng, a"})
    void text_that_does_not_fit_its_type_is_refused(String type, String text) {
        assertThrows(IllegalArgumentException.class, () -> Value.parse(type, text));
    }

    @Test
    void the_row_of_a_version_is_frozen_and_a_newer_format_is_refused() throws IOException {
        byte[] row = frozen("version-1");

        assertEquals(version(), Version.read(ByteReader.of(row), 42, "a"));
        assertArrayEquals(row, version().write(new ByteWriter()).toBytes());
        row[0]++;
        assertThrows(MalformedException.class, () -> Version.read(ByteReader.of(row), 42, "a"));
    }

    @Test
    void the_saved_state_is_frozen() throws IOException {
        LocalConfiguration local = new LocalConfiguration("app", SimulatedNode.SELECTION, (pid, text) -> {});
        local.take(new Version("app", 2, false, Optional.of(Values.NONE), 42, "a"), true);
        for (String x : List.of("1", "2")) {
            Map<String, Object> read = Map.of(LocalConfiguration.FILE_NAME, "app.cfg", "x", x, "url", "hush");
            local.observe(new Observation(
                    "app", Origin.FILE, Optional.of(read), Optional.of(new FileFacts(x, Set.of("url")))));
        }
        byte[] state = frozen("state-1");

        assertArrayEquals(state, local.save("run"));
        assertArrayEquals(
                state,
                LocalConfiguration.load(state, "run", SimulatedNode.SELECTION, (pid, text) -> {})
                        .save("run"));
    }

    @Test
    void the_row_of_an_event_is_frozen() throws IOException {
        assertArrayEquals(
                frozen("event-1"),
                EventTable.encode("app/order", Map.of("id", 7, "token", "hush"), SimulatedNode.SELECTION));
    }
}
