package org.consort.spi.memory;

import java.util.Locale;

/** The type of the number in an {@link AtomicOperation}. The log encodes a type as its ordinal. */
public enum PrimitiveType {
    /** An integer of 1 byte. */
    BYTE(1),
    /** An integer of 2 bytes. */
    SHORT(2),
    /** An integer of 4 bytes. */
    INT(4),
    /** An integer of 8 bytes. */
    LONG(8),
    /** An IEEE 754 number of 4 bytes. */
    FLOAT(4),
    /** An IEEE 754 number of 8 bytes. */
    DOUBLE(8);

    private final int width;

    PrimitiveType(int width) {
        this.width = width;
    }

    /** Returns the size in bytes. */
    public int width() {
        return width;
    }

    /** Returns whether this is an integer type. */
    public boolean isIntegral() {
        return this != FLOAT && this != DOUBLE;
    }

    /** Returns a mask in which the lowest {@link #width} bytes are set. */
    public long mask() {
        return -1L >>> (Long.SIZE - 8 * width);
    }

    /** The bits of the sum of two numbers, wrapped or rounded as Java does. */
    long sum(long one, long other) {
        return switch (this) {
            case FLOAT -> Float.floatToRawIntBits(Float.intBitsToFloat((int) one) + Float.intBitsToFloat((int) other));
            case DOUBLE -> Double.doubleToRawLongBits(Double.longBitsToDouble(one) + Double.longBitsToDouble(other));
            default -> one + other;
        };
    }

    /** Returns the name of the Java type. */
    @Override
    public String toString() {
        return name().toLowerCase(Locale.ROOT);
    }
}
