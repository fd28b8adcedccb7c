package org.consort.objects;

import static java.util.Objects.requireNonNull;

import java.util.UUID;
import java.util.function.Function;

/**
 * Converts values to bytes and back. All members must use the same codec for an object. A codec must be thread-safe. It must encode equal values
 * as equal bytes if they are keys of a map, or if the map compares them.
 *
 * @param <T> the type of the values
 */
public interface Codec<T> {

    /** Encodes a value, which is never null. */
    byte[] encode(T value);

    /** Decodes what {@link #encode} has returned, on any member. Must not return null. */
    T decode(byte[] bytes);

    /**
     * Returns the built-in codec of a type. Strings are stored as UTF-8, and byte arrays as they are. Numbers, enums, records, arrays,
     * {@link UUID} and the values of {@code java.time} use the encoding of replicated services. Records may also contain optionals, lists, sets and
     * maps. The bytes never name a class. You may rename a record or reorder its components. After any other change, decoding an old value throws
     * {@link IllegalArgumentException}, which names the record. So does decoding a value of another type, such as a {@code Long} as a {@code Double}.
     *
     * @throws IllegalArgumentException if the type is not supported
     */
    static <T> Codec<T> of(Class<T> type) {
        return BuiltInCodec.of(type);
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
