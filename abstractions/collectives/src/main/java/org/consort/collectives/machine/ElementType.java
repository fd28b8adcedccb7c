package org.consort.collectives.machine;

import java.nio.Buffer;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.DoubleBuffer;
import java.nio.FloatBuffer;
import java.nio.IntBuffer;
import java.nio.LongBuffer;
import java.nio.ShortBuffer;
import java.util.Arrays;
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
    final Class<?> element;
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

    Object copyOfRange(Object array, int from, int until) {
        return switch (this) {
            case BYTE -> Arrays.copyOfRange((byte[]) array, from, until);
            case SHORT -> Arrays.copyOfRange((short[]) array, from, until);
            case INT -> Arrays.copyOfRange((int[]) array, from, until);
            case LONG -> Arrays.copyOfRange((long[]) array, from, until);
            case FLOAT -> Arrays.copyOfRange((float[]) array, from, until);
            case DOUBLE -> Arrays.copyOfRange((double[]) array, from, until);
        };
    }

    Buffer wrap(Object array) {
        return switch (this) {
            case BYTE -> ByteBuffer.wrap((byte[]) array);
            case SHORT -> ShortBuffer.wrap((short[]) array);
            case INT -> IntBuffer.wrap((int[]) array);
            case LONG -> LongBuffer.wrap((long[]) array);
            case FLOAT -> FloatBuffer.wrap((float[]) array);
            case DOUBLE -> DoubleBuffer.wrap((double[]) array);
        };
    }

    /** Returns the remaining bytes as a buffer of this type, with its own position. */
    Buffer view(ByteBuffer encoded) {
        ByteBuffer all = encoded.slice().order(ByteOrder.LITTLE_ENDIAN);
        return switch (this) {
            case BYTE -> all;
            case SHORT -> all.asShortBuffer();
            case INT -> all.asIntBuffer();
            case LONG -> all.asLongBuffer();
            case FLOAT -> all.asFloatBuffer();
            case DOUBLE -> all.asDoubleBuffer();
        };
    }

    void copy(Buffer from, Buffer to) {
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
     * Applies the reduction element by element to the encoded operand and to the part of an array that starts at index
     * {@code first}. The results overwrite that part of the array.
     */
    void combine(Reduction reduction, ByteBuffer operand, Object array, int first) {
        ByteBuffer in = operand.slice().order(ByteOrder.LITTLE_ENDIAN);
        int count = in.remaining() / bytes;
        // Each type has its own loop, which the compiler can specialize for the reduction.
        if (array instanceof double[] to) {
            for (int i = 0; i < count; i++) {
                to[first + i] = reals(reduction, in.getDouble(i * Double.BYTES), to[first + i]);
            }
        } else if (array instanceof float[] to) {
            for (int i = 0; i < count; i++) {
                to[first + i] = (float) reals(reduction, in.getFloat(i * Float.BYTES), to[first + i]);
            }
        } else if (array instanceof long[] to) {
            for (int i = 0; i < count; i++) {
                to[first + i] = integers(reduction, in.getLong(i * Long.BYTES), to[first + i]);
            }
        } else if (array instanceof int[] to) {
            for (int i = 0; i < count; i++) {
                to[first + i] = (int) integers(reduction, in.getInt(i * Integer.BYTES), to[first + i]);
            }
        } else if (array instanceof short[] to) {
            for (int i = 0; i < count; i++) {
                to[first + i] = (short) integers(reduction, in.getShort(i * Short.BYTES), to[first + i]);
            }
        } else {
            byte[] to = (byte[]) array;
            for (int i = 0; i < count; i++) {
                to[first + i] = (byte) integers(reduction, in.get(i), to[first + i]);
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
