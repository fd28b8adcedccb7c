package org.consort.objects;

import static java.util.Objects.requireNonNull;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodType;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import org.consort.models.encoding.PlainEncoding;
import org.consort.spi.Utf8;

/** See {@link Codec#of(Class)}. */
record BuiltInCodec<T>(Class<T> type) implements Codec<T> {

    private static final PlainEncoding ENCODING = new PlainEncoding();

    @SuppressWarnings("unchecked") // long.class and Long.class are both a Class<Long>.
    static <T> Codec<T> of(Class<T> type) {
        ENCODING.check(requireNonNull(type, "type"));
        return new BuiltInCodec<>((Class<T>) MethodType.methodType(type).wrap().returnType());
    }

    @Override
    public byte[] encode(T value) {
        // Map.get takes any object.
        T checked = type.cast(value);
        if (checked instanceof String text) {
            return Utf8.encode(text);
        } else if (checked instanceof byte[] bytes) {
            return bytes;
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            ENCODING.write(checked, type, out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }

    @Override
    public T decode(byte[] bytes) {
        if (type == String.class) {
            if (bytes.length > 0 && bytes[0] == PlainEncoding.MARKER) {
                throw new IllegalArgumentException(otherType());
            }
            return type.cast(new String(bytes, StandardCharsets.UTF_8));
        } else if (type == byte[].class) {
            return type.cast(bytes);
        }
        ByteBuffer in = ByteBuffer.wrap(bytes);
        Object value;
        try {
            value = ENCODING.read(in, type);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(otherType(), e);
        }
        if (value == null || in.hasRemaining()) {
            throw new IllegalArgumentException(otherType());
        }
        return type.cast(value);
    }

    /** Whether all values begin with the same {@link PlainEncoding#HEADER_BYTES header}. */
    boolean hasHeader() {
        return type != String.class && type != byte[].class;
    }

    private String otherType() {
        return "the stored bytes are not a " + type.getName()
                + ": use the same type for this object on all members. A record whose components may change needs a Codec";
    }
}
