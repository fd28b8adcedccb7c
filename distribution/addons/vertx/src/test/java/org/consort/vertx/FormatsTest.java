package org.consort.vertx;

import static org.junit.jupiter.api.Assertions.assertArrayEquals;
import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotEquals;
import static org.junit.jupiter.api.Assertions.assertThrows;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.ClusterSerializable;
import io.vertx.core.spi.cluster.NodeInfo;
import java.io.Serializable;
import java.math.BigDecimal;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicBoolean;
import org.consort.objects.Codec;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;

/** The stored formats, whose bytes are frozen, and what reading them permits. */
class FormatsTest {

    private static final AtomicBoolean WAS_INITIALIZED = new AtomicBoolean();

    private final Codec<Object> codec = allowing();

    record Order(int items) implements Serializable {}

    public static final class Session implements ClusterSerializable {
        int visits;

        @Override
        public void writeToBuffer(Buffer buffer) {
            buffer.appendInt(visits);
        }

        @Override
        public int readFromBuffer(int position, Buffer buffer) {
            visits = buffer.getInt(position);
            return position + Integer.BYTES;
        }
    }

    public static final class Unrelated {
        static {
            WAS_INITIALIZED.set(true);
        }
    }

    private static Codec<Object> allowing(String... classes) {
        return new ValueCodec<>(new SerializableClasses(List.of(classes)));
    }

    private static byte[] hex(String digits) {
        return HexFormat.of().parseHex(digits);
    }

    private static <T> void assertFrozen(Codec<T> codec, T value, byte[] bytes) {
        assertArrayEquals(bytes, codec.encode(value));
        assertEquals(value, codec.decode(bytes));
    }

    private static void assertRefused(String reason, Executable call) {
        String message = String.valueOf(
                assertThrows(IllegalArgumentException.class, call).getMessage());
        assertTrue(message.contains(reason), message);
    }

    @Test
    void values_keep_their_bytes() {
        assertFrozen(codec, "é", hex("01c3a9"));
        assertArrayEquals(hex("0207"), codec.encode(new byte[] {7}));
        assertArrayEquals(new byte[] {7}, (byte[]) codec.decode(hex("0207")));
        assertFrozen(codec, 7, hex("0300000007"));
        assertFrozen(codec, 7L, hex("040000000000000007"));
        assertFrozen(codec, Buffer.buffer("a"), hex("0561"));
        assertFrozen(codec, JsonObject.of("a", 1), hex("067b2261223a317d"));
        assertFrozen(codec, JsonArray.of(1), hex("075b315d"));
        assertFrozen(
                codec,
                true,
                hex(
                        "09aced0005737200116a6176612e6c616e672e426f6f6c65616ecd207280d59cfaee0200015a000576616c7565787001"));
    }

    @Test
    void cluster_serializable_keeps_its_bytes() {
        Session session = new Session();
        session.visits = 7;
        byte[] bytes = named(Session.class, "00000007");

        assertArrayEquals(bytes, codec.encode(session));
        assertEquals(7, ((Session) codec.decode(bytes)).visits);
    }

    private static byte[] named(Class<?> type, String content) {
        byte[] name = type.getName().getBytes(StandardCharsets.UTF_8);
        return hex("08%08x%s%s".formatted(name.length, HexFormat.of().formatHex(name), content));
    }

    @Test
    void consumers_and_nodes_keep_their_bytes() {
        assertFrozen(RegistrationKey.CODEC, new RegistrationKey("é", "n", 7), hex("0100000002c3a900000000000000076e"));
        assertFrozen(
                Nodes.INFO,
                new NodeInfo("h", 7, JsonObject.of("a", 1)),
                "{\"format\":1,\"host\":\"h\",\"port\":7,\"metadata\":{\"a\":1}}".getBytes(StandardCharsets.UTF_8));
    }

    @Test
    void maps_keep_their_names_and_share_none() {
        assertEquals("vertx.vertx-web.sessions", SharedMap.storedName("vertx-web.sessions"));
        assertEquals("vertx-a_b-c8687a08aa5d6ed2044328fa6a697ab8", SharedMap.storedName("a b"));
        assertNotEquals(SharedMap.storedName("x".repeat(55)), SharedMap.storedName("x".repeat(56)));
        assertEquals(60, SharedMap.storedName("x".repeat(55)).length());
    }

    @Test
    void unknown_tags_are_refused() {
        assertRefused("unknown tag 10", () -> codec.decode(hex("0a")));
        assertRefused("unknown format", () -> RegistrationKey.CODEC.decode(hex("02")));
        assertRefused("unknown format", () -> Nodes.INFO.decode("{\"format\":2}".getBytes(StandardCharsets.UTF_8)));
    }

    @Test
    void values_of_the_jdk_need_no_setting() {
        Object value = new ArrayList<>(List.of(1.5, BigDecimal.TEN, Instant.EPOCH, Map.of("id", new UUID(1, 2))));

        assertEquals(value, codec.decode(codec.encode(value)));
    }

    @Test
    void other_serializable_classes_are_neither_written_nor_read_unless_they_are_allowed() {
        Object nested = new ArrayList<>(List.of(new Order(1)));
        byte[] bytes = allowing("org.consort").encode(nested);

        assertEquals(nested, allowing(Order.class.getName()).decode(bytes));
        assertRefused("consort.vertx.serializable", () -> codec.encode(nested));
        assertRefused("consort.vertx.serializable", () -> codec.encode(new Order[] {new Order(1)}));
        assertRefused("consort.vertx.serializable", () -> codec.decode(bytes));
        assertRefused("consort.vertx.serializable", () -> allowing("org.cons").decode(bytes));
        assertRefused("not a class or package", () -> allowing("org.*"));
    }

    @Test
    void stored_class_name_runs_no_code_unless_the_class_is_cluster_serializable() {
        assertRefused("as a ClusterSerializable", () -> codec.decode(named(Unrelated.class, "")));

        assertFalse(WAS_INITIALIZED.get());
    }

    @Test
    void cluster_serializable_that_could_not_be_read_is_not_written() {
        assertRefused("public constructor", () -> codec.encode(new JsonObject() {}));
    }
}
