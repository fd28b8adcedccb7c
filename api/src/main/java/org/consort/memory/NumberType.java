package org.consort.memory;

import java.util.List;
import java.util.function.LongFunction;
import java.util.function.ToLongFunction;

/**
 * A type of number, and its representation in memory: little-endian, floating point as IEEE 754 bits.
 *
 * @param <T> its Java type
 */
public final class NumberType<T> {

    /** 1 byte. */
    public static final NumberType<Byte> BYTE = new NumberType<>("byte", 1, true, value -> value, bits -> (byte) bits);

    /** 2 bytes. */
    public static final NumberType<Short> SHORT =
            new NumberType<>("short", 2, true, value -> value, bits -> (short) bits);

    /** 4 bytes. */
    public static final NumberType<Integer> INT = new NumberType<>("int", 4, true, value -> value, bits -> (int) bits);

    /** 8 bytes. */
    public static final NumberType<Long> LONG = new NumberType<>("long", 8, true, value -> value, bits -> bits);

    /** 4 bytes. */
    public static final NumberType<Float> FLOAT =
            new NumberType<>("float", 4, false, Float::floatToRawIntBits, bits -> Float.intBitsToFloat((int) bits));

    /** 8 bytes. */
    public static final NumberType<Double> DOUBLE =
            new NumberType<>("double", 8, false, Double::doubleToRawLongBits, Double::longBitsToDouble);

    private static final List<NumberType<?>> ALL = List.of(BYTE, SHORT, INT, LONG, FLOAT, DOUBLE);

    private final String name;
    private final int width;
    private final boolean integral;
    private final ToLongFunction<T> bits;
    private final LongFunction<T> value;

    private NumberType(String name, int width, boolean integral, ToLongFunction<T> bits, LongFunction<T> value) {
        this.name = name;
        this.width = width;
        this.integral = integral;
        this.bits = bits;
        this.value = value;
    }

    /** All types. The log encodes a type as its position in this list. */
    public static List<NumberType<?>> all() {
        return ALL;
    }

    /** Its size in bytes. */
    public int width() {
        return width;
    }

    /** Whether it is a whole number. */
    public boolean isIntegral() {
        return integral;
    }

    /** A mask with a 1 for each of its bits. */
    public long mask() {
        return -1L >>> (Long.SIZE - 8 * width);
    }

    /** The bits of a number; the other bits are 0. */
    public long bits(T number) {
        return bits.applyAsLong(number) & mask();
    }

    /** The number that these bits represent. */
    public T value(long ofBits) {
        return value.apply(ofBits);
    }

    /** The bits of the sum of two, wrapped or rounded as Java does. */
    long sum(long one, long other) {
        if (integral) {
            return one + other & mask();
        }
        return width == FLOAT.width
                ? FLOAT.bits(FLOAT.value(one) + FLOAT.value(other))
                : DOUBLE.bits(DOUBLE.value(one) + DOUBLE.value(other));
    }

    @Override
    public String toString() {
        return name;
    }
}
