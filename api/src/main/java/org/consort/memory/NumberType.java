package org.consort.memory;

import java.util.List;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;
import org.consort.spi.memory.PrimitiveType;

/**
 * A type of number, and its representation in memory: little-endian, floating point as IEEE 754 bits.
 *
 * @param <T> its Java type
 */
public final class NumberType<T> {

    /** The type of a 1-byte integer. */
    public static final NumberType<Byte> BYTE =
            new NumberType<>(PrimitiveType.BYTE, value -> value, bits -> (byte) bits);

    /** The type of a 2-byte integer. */
    public static final NumberType<Short> SHORT =
            new NumberType<>(PrimitiveType.SHORT, value -> value, bits -> (short) bits);

    /** The type of a 4-byte integer. */
    public static final NumberType<Integer> INT =
            new NumberType<>(PrimitiveType.INT, value -> value, bits -> (int) bits);

    /** The type of an 8-byte integer. */
    public static final NumberType<Long> LONG = new NumberType<>(PrimitiveType.LONG, value -> value, bits -> bits);

    /** The type of a 4-byte floating-point number. */
    public static final NumberType<Float> FLOAT =
            new NumberType<>(PrimitiveType.FLOAT, Float::floatToRawIntBits, bits -> Float.intBitsToFloat((int) bits));

    /** The type of an 8-byte floating-point number. */
    public static final NumberType<Double> DOUBLE =
            new NumberType<>(PrimitiveType.DOUBLE, Double::doubleToRawLongBits, Double::longBitsToDouble);

    private static final List<NumberType<?>> ALL = List.of(BYTE, SHORT, INT, LONG, FLOAT, DOUBLE);

    private final PrimitiveType primitive;
    private final ToLongFunction<T> bits;
    private final LongFunction<T> value;

    private NumberType(PrimitiveType primitive, ToLongFunction<T> bits, LongFunction<T> value) {
        this.primitive = primitive;
        this.bits = bits;
        this.value = value;
    }

    /** All types. */
    public static List<NumberType<?>> all() {
        return ALL;
    }

    /** Returns the size of a number of this type, in bytes. */
    public int width() {
        return primitive.width();
    }

    /** Returns true if this is an integer type. */
    public boolean isIntegral() {
        return primitive.isIntegral();
    }

    /** Returns the raw bits of a number in the low-order bytes of a {@code long}. The remaining bits are 0. */
    public long bits(T number) {
        return bits.applyAsLong(number) & primitive.mask();
    }

    /** Returns the number of this type that the given raw bits represent. */
    public T value(long ofBits) {
        return value.apply(ofBits);
    }

    PrimitiveType primitive() {
        return primitive;
    }

    @Override
    public String toString() {
        return primitive.toString();
    }
}
