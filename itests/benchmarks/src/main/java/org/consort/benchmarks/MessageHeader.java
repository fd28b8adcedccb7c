package org.consort.benchmarks;

import java.lang.invoke.MethodHandles;
import java.lang.invoke.VarHandle;
import java.nio.ByteOrder;

/**
 * The header of every message. Its fields, with their sizes in bytes, are the sequence number (8), send time (8),
 * sender (4) and padding (4).
 */
final class MessageHeader {

    static final int HEADER = 24;

    private static final int TIME = 8;
    private static final int SENDER = 16;
    private static final VarHandle LONG = MethodHandles.byteArrayViewVarHandle(long[].class, ByteOrder.LITTLE_ENDIAN);
    private static final VarHandle INT = MethodHandles.byteArrayViewVarHandle(int[].class, ByteOrder.LITTLE_ENDIAN);

    private MessageHeader() {}

    static void stamp(byte[] message, long sequence, int sender) {
        stamp(message, sequence, sender, System.nanoTime());
    }

    static void stamp(byte[] message, long sequence, int sender, long sentNanos) {
        LONG.set(message, 0, sequence);
        LONG.set(message, TIME, sentNanos);
        INT.set(message, SENDER, sender);
    }

    static long sequence(byte[] buffer, int offset) {
        return (long) LONG.get(buffer, offset);
    }

    static long sentNanos(byte[] buffer, int offset) {
        return (long) LONG.get(buffer, offset + TIME);
    }

    static int sender(byte[] buffer, int offset) {
        return (int) INT.get(buffer, offset + SENDER);
    }
}
