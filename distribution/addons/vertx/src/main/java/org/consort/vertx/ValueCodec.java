package org.consort.vertx;

import io.vertx.core.buffer.Buffer;
import io.vertx.core.json.JsonArray;
import io.vertx.core.json.JsonObject;
import io.vertx.core.shareddata.ClusterSerializable;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Objects;
import org.consort.internal.Utf8;
import org.consort.objects.Codec;

/**
 * Encodes the keys and values of Vert.x's maps. The first byte is a tag for the type. Classes are loaded with the
 * context class loader of the thread that has created the codec. Both methods throw {@link IllegalArgumentException}.
 */
final class ValueCodec<T> implements Codec<T> {

    private static final byte STRING = 1;
    private static final byte BYTES = 2;
    private static final byte INTEGER = 3;
    private static final byte LONG = 4;
    private static final byte BUFFER = 5;
    private static final byte JSON_OBJECT = 6;
    private static final byte JSON_ARRAY = 7;
    private static final byte CLUSTER_SERIALIZABLE = 8;
    private static final byte SERIALIZABLE = 9;

    private final SerializableClasses serializable;
    private final ClassLoader loader = Objects.requireNonNullElse(
            Thread.currentThread().getContextClassLoader(), ValueCodec.class.getClassLoader());

    ValueCodec(SerializableClasses serializable) {
        this.serializable = serializable;
    }

    @Override
    public byte[] encode(T value) {
        if (value instanceof String text) {
            return tagged(STRING, Utf8.encode(text));
        } else if (value instanceof byte[] bytes) {
            return tagged(BYTES, bytes);
        } else if (value instanceof Integer number) {
            return ByteBuffer.allocate(1 + Integer.BYTES)
                    .put(INTEGER)
                    .putInt(number)
                    .array();
        } else if (value instanceof Long number) {
            return ByteBuffer.allocate(1 + Long.BYTES).put(LONG).putLong(number).array();
        } else if (value instanceof Buffer buffer) {
            return tagged(BUFFER, buffer.getBytes());
        } else if (value.getClass() == JsonObject.class) {
            return tagged(JSON_OBJECT, ((JsonObject) value).toBuffer().getBytes());
        } else if (value.getClass() == JsonArray.class) {
            return tagged(JSON_ARRAY, ((JsonArray) value).toBuffer().getBytes());
        } else if (value instanceof ClusterSerializable object) {
            return tagged(CLUSTER_SERIALIZABLE, write(object));
        }
        return tagged(SERIALIZABLE, serializable.write(value));
    }

    private static byte[] tagged(byte tag, byte[] body) {
        return ByteBuffer.allocate(1 + body.length).put(tag).put(body).array();
    }

    @Override
    @SuppressWarnings("unchecked") // Vert.x's maps do not know their types.
    public T decode(byte[] bytes) {
        byte tag = bytes.length == 0 ? 0 : bytes[0];
        return (T)
                switch (tag) {
                    case STRING -> new String(bytes, 1, bytes.length - 1, StandardCharsets.UTF_8);
                    case BYTES -> body(bytes);
                    case INTEGER -> Integer.valueOf(ByteBuffer.wrap(bytes).getInt(1));
                    case LONG -> Long.valueOf(ByteBuffer.wrap(bytes).getLong(1));
                    case BUFFER -> buffer(bytes);
                    case JSON_OBJECT -> new JsonObject(buffer(bytes));
                    case JSON_ARRAY -> new JsonArray(buffer(bytes));
                    case CLUSTER_SERIALIZABLE -> read(buffer(bytes));
                    case SERIALIZABLE -> serializable.read(body(bytes), loader);
                    default ->
                        throw new IllegalArgumentException("unknown tag " + tag
                                + ": a later consort-vertx or another program has written the entry");
                };
    }

    private static byte[] body(byte[] bytes) {
        return Arrays.copyOfRange(bytes, 1, bytes.length);
    }

    private static Buffer buffer(byte[] bytes) {
        return Buffer.buffer(bytes.length - 1).appendBytes(bytes, 1, bytes.length - 1);
    }

    /** Writes the length and the name of the class, and then the object's own bytes. */
    private static byte[] write(ClusterSerializable object) {
        Class<?> type = object.getClass();
        try {
            if (!type.getConstructor().canAccess(null)) {
                throw new IllegalAccessException("the class is not public");
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalArgumentException(
                    type.getName() + " could not be read again: a ClusterSerializable must be a public class"
                            + " with a public constructor without parameters",
                    e);
        }
        byte[] name = Utf8.encode(type.getName());
        Buffer content = Buffer.buffer();
        object.writeToBuffer(content);
        return Buffer.buffer()
                .appendInt(name.length)
                .appendBytes(name)
                .appendBuffer(content)
                .getBytes();
    }

    private Object read(Buffer in) {
        int start = Integer.BYTES + in.getInt(0);
        String name = in.getString(Integer.BYTES, start);
        try {
            // No code of the class runs before it is known to be meant for this.
            ClusterSerializable object = Class.forName(name, false, loader)
                    .asSubclass(ClusterSerializable.class)
                    .getConstructor()
                    .newInstance();
            object.readFromBuffer(0, in.getBuffer(start, in.length()));
            return object;
        } catch (ReflectiveOperationException | ClassCastException e) {
            throw new IllegalArgumentException(
                    "can't read an instance of " + name + " as a ClusterSerializable: " + e, e);
        }
    }
}
