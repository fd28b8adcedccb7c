package org.consort.collectives.machine;

import java.lang.reflect.Array;
import java.nio.Buffer;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.DoubleBuffer;
import java.nio.FloatBuffer;
import java.nio.IntBuffer;
import java.nio.LongBuffer;
import java.nio.ShortBuffer;
import org.consort.collectives.Communicator;
import org.consort.collectives.Reduction;

/**
 * The type of the elements of an operation's data. Between members, data is an array of bytes in little-endian order.
 */
enum ElementType {
    BYTE(Byte.BYTES, byte.class, ByteBuffer.class),
    SHORT(Short.BYTES, short.class, ShortBuffer.class),
    INT(Integer.BYTES, int.class, IntBuffer.class),
    LONG(Long.BYTES, long.class, LongBuffer.class),
    FLOAT(Float.BYTES, float.class, FloatBuffer.class),
    DOUBLE(Double.BYTES, double.class, DoubleBuffer.class);

    final int bytes;
    private final Class<?> element;
    private final Class<?> buffer;

    ElementType(int bytes, Class<?> element, Class<?> buffer) {
        this.bytes = bytes;
        this.element = element;
        this.buffer = buffer;
    }

    static ElementType of(Object data) {
        for (ElementType type : values()) {
            if (data.getClass().getComponentType() == type.element || type.buffer.isInstance(data)) {
                return type;
            }
        }
        throw new IllegalArgumentException(
                "unsupported data of " + data.getClass().getTypeName()
                        + ": use an array or a java.nio buffer of byte, short, int, long, float or double");
    }

    /**
     * Returns the size of an array, or of the remaining elements of a buffer, in bytes.
     *
     * @throws IllegalArgumentException if no operation may have that much data
     */
    int length(Object data) {
        long length = (long) (data instanceof Buffer given ? given : wrap(data)).remaining() * bytes;
        if (length > Communicator.DATA_LIMIT_BYTES) {
            throw new IllegalArgumentException("the data has " + length + " bytes, but the limit is "
                    + Communicator.DATA_LIMIT_BYTES + ": use several operations");
        }
        return (int) length;
    }

    /** Copies an array or the remaining elements of a buffer. */
    byte[] encode(Object data) {
        Buffer source = data instanceof Buffer given ? given.duplicate() : wrap(data);
        byte[] encoded = new byte[length(data)];
        copy(source, view(encoded));
        return encoded;
    }

    /**
     * Decodes the bytes into a new array. Returns a buffer that wraps the array if {@code asBuffer} is true, otherwise
     * the array.
     */
    Object decode(byte[] encoded, boolean asBuffer) {
        Object array = Array.newInstance(element, encoded.length / bytes);
        copy(view(encoded), wrap(array));
        return asBuffer ? wrap(array) : array;
    }

    private Buffer wrap(Object array) {
        return switch (this) {
            case BYTE -> ByteBuffer.wrap((byte[]) array);
            case SHORT -> ShortBuffer.wrap((short[]) array);
            case INT -> IntBuffer.wrap((int[]) array);
            case LONG -> LongBuffer.wrap((long[]) array);
            case FLOAT -> FloatBuffer.wrap((float[]) array);
            case DOUBLE -> DoubleBuffer.wrap((double[]) array);
        };
    }

    private Buffer view(byte[] encoded) {
        ByteBuffer all = ByteBuffer.wrap(encoded).order(ByteOrder.LITTLE_ENDIAN);
        return switch (this) {
            case BYTE -> all;
            case SHORT -> all.asShortBuffer();
            case INT -> all.asIntBuffer();
            case LONG -> all.asLongBuffer();
            case FLOAT -> all.asFloatBuffer();
            case DOUBLE -> all.asDoubleBuffer();
        };
    }

    private void copy(Buffer from, Buffer to) {
        switch (this) {
            case BYTE -> ((ByteBuffer) to).put((ByteBuffer) from);
            case SHORT -> ((ShortBuffer) to).put((ShortBuffer) from);
            case INT -> ((IntBuffer) to).put((IntBuffer) from);
            case LONG -> ((LongBuffer) to).put((LongBuffer) from);
            case FLOAT -> ((FloatBuffer) to).put((FloatBuffer) from);
            case DOUBLE -> ((DoubleBuffer) to).put((DoubleBuffer) from);
        }
    }

    /**
     * Applies the reduction element by element to {@code operand} and to the part of {@code target} that starts at the
     * byte offset {@code offset}. The results overwrite that part of {@code target}.
     */
    void combine(Reduction reduction, ByteBuffer operand, byte[] target, int offset) {
        ByteBuffer a = operand.slice().order(ByteOrder.LITTLE_ENDIAN);
        ByteBuffer b = ByteBuffer.wrap(target, offset, a.remaining()).slice().order(ByteOrder.LITTLE_ENDIAN);
        for (int i = 0; i < a.limit(); i += bytes) {
            switch (this) {
                case BYTE -> b.put(i, (byte) integers(reduction, a.get(i), b.get(i)));
                case SHORT -> b.putShort(i, (short) integers(reduction, a.getShort(i), b.getShort(i)));
                case INT -> b.putInt(i, (int) integers(reduction, a.getInt(i), b.getInt(i)));
                case LONG -> b.putLong(i, integers(reduction, a.getLong(i), b.getLong(i)));
                case FLOAT -> b.putFloat(i, (float) reals(reduction, a.getFloat(i), b.getFloat(i)));
                case DOUBLE -> b.putDouble(i, reals(reduction, a.getDouble(i), b.getDouble(i)));
            }
        }
    }

    private static long integers(Reduction reduction, long a, long b) {
        return switch (reduction) {
            case SUM -> a + b;
            case PRODUCT -> a * b;
            case MIN -> Math.min(a, b);
            case MAX -> Math.max(a, b);
        };
    }

    /**
     * Applies the reduction to two floating-point numbers. A NaN result is replaced by the canonical NaN, because its
     * bit pattern would otherwise depend on the processor.
     */
    private static double reals(Reduction reduction, double a, double b) {
        double result = switch (reduction) {
            case SUM -> a + b;
            case PRODUCT -> a * b;
            case MIN -> Math.min(a, b);
            case MAX -> Math.max(a, b);
        };
        return Double.isNaN(result) ? Double.NaN : result;
    }
}
