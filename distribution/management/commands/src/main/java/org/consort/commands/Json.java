package org.consort.commands;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.StreamReadConstraints;
import com.fasterxml.jackson.core.StreamReadFeature;
import com.fasterxml.jackson.core.StreamWriteFeature;
import com.fasterxml.jackson.core.json.JsonReadFeature;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.IntPredicate;
import org.consort.Provisional;
import org.consort.spi.service.JsonCall;

/** Reads and writes JSON as maps, lists, strings, numbers and booleans. Thread-safe. */
public final class Json {

    private static final int SMALL_BYTES = 32 << 10;
    private static final int DEEPEST = 16;
    private static final int LONGEST_NUMBER = 64;
    private static final int LONGEST_NAME = 256;

    private static final int OBJECT_HEAP_BYTES = 160;
    private static final int FIELD_HEAP_BYTES = 96;
    private static final int VALUE_HEAP_BYTES = 56;

    private static final JsonFactory FACTORY = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxNestingDepth(DEEPEST)
                    .maxNumberLength(LONGEST_NUMBER)
                    .maxNameLength(LONGEST_NAME)
                    .build())
            .enable(StreamReadFeature.STRICT_DUPLICATE_DETECTION)
            .disable(StreamWriteFeature.AUTO_CLOSE_TARGET)
            .disable(StreamWriteFeature.FLUSH_PASSED_TO_STREAM)
            .build();

    private static final JsonFactory LENIENT = JsonFactory.builder()
            .streamReadConstraints(StreamReadConstraints.builder()
                    .maxStringLength(Integer.MAX_VALUE)
                    .build())
            .enable(JsonReadFeature.ALLOW_JAVA_COMMENTS)
            .build();

    private Json() {}

    /** Writes a value as UTF-8 JSON. Values of types that JSON does not have are written as strings. */
    public static byte[] write(Object value) {
        ByteArrayOutputStream out = new ByteArrayOutputStream(256);
        writeInMemory(value, out);
        return out.toByteArray();
    }

    /** Like {@link #write(Object)}, but returns a string. */
    @Provisional
    public static String text(Object value) {
        return new String(write(value), StandardCharsets.UTF_8);
    }

    /**
     * Like {@link #write(Object)}, but allocates a large text only after the caller has agreed to its length.
     *
     * @return empty if the caller has not agreed
     */
    @Provisional
    public static Optional<byte[]> write(Object value, IntPredicate hasRoom) {
        Prefix small = new Prefix(SMALL_BYTES, 256);
        writeInMemory(value, small);
        if (small.length > Integer.MAX_VALUE || !hasRoom.test((int) small.length)) {
            return Optional.empty();
        } else if (small.length <= SMALL_BYTES) {
            return Optional.of(small.toByteArray());
        }
        Prefix whole = new Prefix((int) small.length, (int) small.length);
        writeInMemory(value, whole);
        return Optional.of(whole.buffer());
    }

    /** Returns the length of a value's JSON text, in bytes. */
    static long length(Object value) {
        Prefix none = new Prefix(0, 0);
        writeInMemory(value, none);
        return none.length;
    }

    /** Counts all bytes, and keeps them as long as they are within a limit. Only arrays are written to it. */
    private static final class Prefix extends ByteArrayOutputStream {
        private final int limit;
        private long length;

        Prefix(int limit, int capacity) {
            super(capacity);
            this.limit = limit;
        }

        @Override
        @SuppressWarnings("UnsynchronizedOverridesSynchronized") // Only one thread uses the stream.
        public void write(byte[] bytes, int offset, int size) {
            length += size;
            if (length <= limit) {
                super.write(bytes, offset, size);
            }
        }

        byte[] buffer() {
            return buf;
        }
    }

    /** Like {@link #write(Object)}, but to a stream, which is neither flushed nor closed. */
    @Provisional
    public static void writeTo(Object value, OutputStream out) throws IOException {
        try (JsonGenerator generator = FACTORY.createGenerator(out)) {
            write(value, generator);
        }
    }

    private static void writeInMemory(Object value, ByteArrayOutputStream out) {
        try {
            writeTo(value, out);
        } catch (IOException e) {
            throw new UncheckedIOException("cannot happen with an in-memory stream", e);
        }
    }

    private static void write(Object value, JsonGenerator out) throws IOException {
        if (value instanceof Map<?, ?> map) {
            out.writeStartObject();
            for (Map.Entry<?, ?> entry : map.entrySet()) {
                out.writeFieldName(String.valueOf(entry.getKey()));
                write(entry.getValue(), out);
            }
            out.writeEndObject();
        } else if (value instanceof Iterable<?> list) {
            out.writeStartArray();
            for (Object each : list) {
                write(each, out);
            }
            out.writeEndArray();
        } else if (value instanceof StoredBytes bytes) {
            writeStored(bytes, out);
        } else if (value instanceof Boolean flag) {
            out.writeBoolean(flag);
        } else if (value instanceof Double || value instanceof Float) {
            writeFraction(((Number) value).doubleValue(), value.toString(), out);
        } else if (value instanceof BigDecimal number) {
            out.writeNumber(number);
        } else if (value.equals(JsonCall.NULL)) {
            out.writeNull();
        } else if (value instanceof Number number) {
            out.writeNumber(number.longValue());
        } else {
            out.writeString(value.toString());
        }
    }

    /** Bytes that would only be counted are not encoded, because their length is known. */
    private static void writeStored(StoredBytes bytes, JsonGenerator out) throws IOException {
        out.writeRawValue("\"");
        out.flush();
        OutputStream target = (OutputStream) out.getOutputTarget();
        if (target instanceof Prefix prefix && prefix.length + bytes.jsonBytes() > prefix.limit) {
            prefix.length += bytes.jsonBytes();
        } else {
            bytes.write(target);
        }
        out.writeRaw('"');
    }

    /** JSON has no notation for NaN and infinity, so they are written as strings. */
    private static void writeFraction(double value, String text, JsonGenerator out) throws IOException {
        if (Double.isFinite(value)) {
            out.writeNumber(text);
        } else {
            out.writeString(text);
        }
    }

    /**
     * Parses a text that consists of one JSON object.
     *
     * @throws Problem if it is not valid JSON, or not an object
     */
    @SuppressWarnings("unchecked") // The cast is safe because object() created the map.
    public static Map<String, Object> readObject(byte[] text) {
        return (Map<String, Object>) read(text, false);
    }

    /**
     * Parses any JSON value into the representation that a {@link JsonCall} uses: nulls are allowed, and numbers keep
     * their full precision.
     *
     * @throws Problem if it is not valid JSON
     */
    static Object readExactly(byte[] text) {
        return read(text, true);
    }

    /**
     * Parses a JSON object from a node or a user's file. Numbers keep their full precision, and comments are allowed.
     *
     * @throws IllegalArgumentException if it is invalid
     */
    public static Map<String, Object> parse(String text) {
        try (JsonParser parser = LENIENT.createParser(text)) {
            if (parser.nextToken() != JsonToken.START_OBJECT) {
                throw new IOException("expected an object");
            }
            return object(parser, true);
        } catch (IOException e) {
            throw new IllegalArgumentException("invalid JSON: " + e.getMessage(), e);
        }
    }

    /**
     * Returns at most how much memory the text takes when it is parsed. That can be 70 times its length, so it has to
     * be known before a parser allocates anything.
     */
    static long heapBytes(byte[] text) {
        long bytes = 2L * text.length;
        boolean isInString = false;
        for (int i = 0; i < text.length; i++) {
            if (text[i] == '"') {
                isInString = !isInString;
            } else if (isInString) {
                i += text[i] == '\\' ? 1 : 0;
            } else {
                bytes += switch (text[i]) {
                    case '{', '[' -> OBJECT_HEAP_BYTES;
                    case ':' -> FIELD_HEAP_BYTES;
                    case ',' -> VALUE_HEAP_BYTES;
                    default -> 0;
                };
            }
        }
        return bytes;
    }

    private static Object read(byte[] text, boolean isExact) {
        // Jackson would detect UTF-16 and UTF-32 by their zero bytes, which heapBytes could not measure.
        for (int i = 0; i < Math.min(text.length, Integer.BYTES); i++) {
            if (text[i] == 0) {
                throw Problem.bad("not-json", "the request body is not valid JSON: it must be UTF-8");
            }
        }
        try (JsonParser parser = FACTORY.createParser(text)) {
            JsonToken first = parser.nextToken();
            if (first == null || !isExact && first != JsonToken.START_OBJECT) {
                throw Problem.bad("not-json", "the request body must be a JSON object: {...}");
            }
            Object value = value(parser, "", isExact);
            if (parser.nextToken() != null) {
                throw Problem.bad("not-json", "the request body has extra content after the JSON object");
            }
            return value;
        } catch (IOException | NumberFormatException e) {
            // The first line of the message describes the error. The remaining lines only quote the input.
            String why = String.valueOf(e.getMessage()).lines().findFirst().orElse("");
            throw Problem.bad("not-json", "the request body is not valid JSON: " + why);
        }
    }

    private static Map<String, Object> object(JsonParser parser, boolean isExact) throws IOException {
        Map<String, Object> object = new LinkedHashMap<>();
        while (parser.nextToken() != JsonToken.END_OBJECT) {
            String name = parser.currentName();
            parser.nextToken();
            object.put(name, value(parser, name, isExact));
        }
        return object;
    }

    private static Object value(JsonParser parser, String name, boolean isExact) throws IOException {
        JsonToken token = parser.currentToken();
        if (isExact && (token.isNumeric() || token == JsonToken.VALUE_NULL)) {
            return token.isNumeric() ? parser.getDecimalValue() : JsonCall.NULL;
        }
        return switch (token) {
            case START_OBJECT -> object(parser, isExact);
            case START_ARRAY -> array(parser, name, isExact);
            case VALUE_STRING -> parser.getText();
            case VALUE_TRUE -> true;
            case VALUE_FALSE -> false;
            case VALUE_NUMBER_INT -> parser.getLongValue();
            case VALUE_NUMBER_FLOAT -> parser.getDoubleValue();
            default ->
                throw Problem.bad(
                                "wrong-field",
                                "'" + name + "' must not be " + parser.getText() + ": omit the field instead")
                        .with("field", name);
        };
    }

    private static List<Object> array(JsonParser parser, String name, boolean isExact) throws IOException {
        List<Object> array = new ArrayList<>();
        while (parser.nextToken() != JsonToken.END_ARRAY) {
            array.add(value(parser, name, isExact));
        }
        return array;
    }

    /**
     * Adds bytes to a JSON object, as the field {@code text} if they are valid UTF-8 and otherwise as {@code base64}.
     */
    public static void putBytes(Map<String, Object> facts, ByteBuffer bytes) {
        StoredBytes stored = StoredBytes.of(bytes);
        facts.put(stored.field(), stored.asString());
    }

    /** Like {@link #putBytes}, but the bytes are encoded only while the object is written. They must never change. */
    @Provisional
    public static void putStoredBytes(Map<String, Object> facts, ByteBuffer bytes) {
        StoredBytes stored = StoredBytes.of(bytes);
        facts.put(stored.field(), stored);
    }
}
