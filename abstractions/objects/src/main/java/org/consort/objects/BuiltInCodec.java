package org.consort.objects;

import static java.util.Objects.requireNonNull;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.invoke.MethodType;
import java.lang.reflect.Type;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.WeakHashMap;
import java.util.function.Function;
import org.consort.Group;
import org.consort.Registration;
import org.consort.internal.Utf8;
import org.consort.models.encoding.PlainEncoding;
import org.consort.models.encoding.UnknownParts;
import org.consort.spi.replication.TypeArguments;
import org.consort.spi.replication.ValueEncoding;
import org.jspecify.annotations.Nullable;

/**
 * The built-in codec of a type; see {@link Codec#of(Class)}.
 *
 * @param type the class of the values
 * @param generic that class with its type arguments
 */
record BuiltInCodec<T>(Class<T> type, Type generic, PlainEncoding encoding) implements Codec<T> {

    private static final PlainEncoding KEYS = new PlainEncoding();
    private static final PlainEncoding VALUES = PlainEncoding.evolving(Optional.empty());
    private static final Map<Group, PlainEncoding> WITH_FALLBACK = Collections.synchronizedMap(new WeakHashMap<>());

    static <T> Codec<T> of(Class<T> type) {
        return of(type, VALUES);
    }

    static <T> Codec<T> of(Group group, Class<T> type) {
        return of(type, WITH_FALLBACK.getOrDefault(group.nonBlocking(), VALUES));
    }

    static <T> Codec<List<T>> listOf(Class<T> element) {
        return of(
                TypeArguments.parameterize(List.class, List.of(boxed(requireNonNull(element, "elementType")))), VALUES);
    }

    @SuppressWarnings("unchecked") // Callers always pass the Type that represents T.
    private static <T> Codec<T> of(Type type, PlainEncoding encoding) {
        if (requireNonNull(type, "type") == List.class && encoding == VALUES) {
            throw new IllegalArgumentException(
                    "List.class does not say what the elements are: pass Codec.listOf(Element.class) in its place");
        }
        encoding.check(type);
        Type generic = type instanceof Class<?> plain ? boxed(plain) : type;
        return new BuiltInCodec<>((Class<T>) TypeArguments.raw(generic), generic, encoding.forType(generic));
    }

    private static Class<?> boxed(Class<?> type) {
        return MethodType.methodType(type).wrap().returnType();
    }

    /**
     * Returns a codec for map keys, whose type cannot evolve. A key is looked up by its bytes, so entries written with
     * another version of the type would seem to be absent.
     */
    static <T> Codec<T> forKeys(Codec<T> codec) {
        return codec instanceof BuiltInCodec<T> builtIn ? of(builtIn.generic, KEYS) : codec;
    }

    static Registration registerFallback(Group group, ValueEncoding fallback) {
        PlainEncoding encoding = PlainEncoding.evolving(Optional.of(fallback));
        Group key = requireNonNull(group, "group").nonBlocking();
        WITH_FALLBACK.put(key, encoding);
        return () -> WITH_FALLBACK.remove(key, encoding);
    }

    @Override
    public byte[] encode(T value) {
        // Check the type at run time, because Map.get accepts any object.
        T checked = type.cast(value);
        if (checked instanceof String text) {
            return Utf8.encode(text);
        } else if (checked instanceof byte[] bytes) {
            return bytes;
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        try {
            encoding.write(checked, generic, out);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return out.toByteArray();
    }

    /**
     * Replaces a stored value with the result of a function, and keeps the stored components that this release does not
     * know. Returns null if the function does.
     *
     * @param stored bytes that {@link #decode} accepts
     */
    byte @Nullable [] update(byte[] stored, Function<T, @Nullable T> function) {
        try {
            UnknownParts old = encoding.readForUpdate(stored, generic);
            T value = function.apply(type.cast(requireNonNull(old.value())));
            return value == null ? null : old.replaceWith(type.cast(value));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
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
            value = encoding.read(in, generic);
        } catch (IllegalArgumentException e) {
            throw new IllegalArgumentException(
                    "the stored bytes are not a " + generic.getTypeName() + ": " + e.getMessage(), e);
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
        return "the stored bytes are not a " + generic.getTypeName()
                + ": use the same type for this object on all members";
    }
}
