package org.consort.objects;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.UUID;
import java.util.function.Function;
import org.consort.Group;
import org.consort.Provisional;
import org.consort.Registration;
import org.consort.spi.replication.ValueEncoding;

/**
 * Converts values to bytes and back. All members must use the same codec for an object. A codec must be thread-safe. It
 * must encode equal values as equal bytes if they are keys of a map.
 *
 * @param <T> the type of the values
 */
public interface Codec<T> {

    /** Encodes a value, which is never null. */
    byte[] encode(T value);

    /** Decodes bytes that {@link #encode} has returned on any member. Must not return null. */
    T decode(byte[] bytes);

    /**
     * Returns the built-in codec of a type. Strings are stored as UTF-8, and byte arrays as they are. Numbers, enums,
     * records, JavaBeans, arrays, {@link UUID}, {@code Date}, {@code URI} and the values of {@code java.time} use the
     * encoding of replicated services. Records may also contain optionals, lists, sets and maps. A sealed interface is
     * supported if only records and enums implement it. The bytes never name a class to load.
     *
     * <p>A record may be renamed, and may reorder, gain and lose components. Unknown components are ignored, and
     * survive a map's {@code compute}, {@code merge} and {@code replace}. Those throw if they would replace a record
     * within the value that has unknown components. Missing ones are empty if they are optionals, lists, sets, maps or
     * arrays, and otherwise zero or null. Decoding throws {@link IllegalArgumentException}, which names the record, if
     * the type of a component has changed or no component is left. It also throws for a value of another type, such as
     * a {@code Long} that is read as a {@code Double}.
     *
     * <p>A sealed interface may be renamed, and may gain and lose subtypes. A subtype must keep its simple name.
     * Decoding throws for a value of an unknown subtype. The keys of a map can't gain or lose components or subtypes.
     *
     * @throws IllegalArgumentException if the type is not supported
     */
    static <T> Codec<T> of(Class<T> type) {
        return BuiltInCodec.of(type);
    }

    /**
     * Returns the built-in codec of lists, for example {@code Codec.listOf(Order.class)}. The elements may have any
     * type that {@link #of(Class)} supports, and may change between deployments in the same ways. A decoded list is a
     * modifiable copy.
     *
     * @throws IllegalArgumentException if the type is not supported
     */
    static <T> Codec<List<T>> listOf(Class<T> elementType) {
        return BuiltInCodec.listOf(elementType);
    }

    /**
     * Lets the maps, queues and topics of a group use an encoding for the types that the {@linkplain #of(Class)
     * built-in codecs} do not support, including such types within records. It also encodes all JavaBeans, DTOs, and
     * values declared as {@code Date}, {@code URI}, {@code ArrayList}, {@code HashSet} or {@code HashMap}. The fallback
     * applies to objects that are created with a class instead of a codec while the registration is open. It never
     * applies to keys. A new fallback replaces the previous one. The Spring Boot starter registers the application's
     * Jackson mapper.
     */
    @Provisional
    static Registration registerFallback(Group group, ValueEncoding encoding) {
        return BuiltInCodec.registerFallback(group, encoding);
    }

    /** Returns a custom codec, for example {@code Codec.of(Order::toByteArray, Order::fromByteArray)}. */
    static <T> Codec<T> of(Function<? super T, byte[]> encoder, Function<byte[], ? extends T> decoder) {
        requireNonNull(encoder, "encoder");
        requireNonNull(decoder, "decoder");
        return new Codec<>() {
            @Override
            public byte[] encode(T value) {
                return encoder.apply(value);
            }

            @Override
            public T decode(byte[] bytes) {
                return decoder.apply(bytes);
            }
        };
    }
}
