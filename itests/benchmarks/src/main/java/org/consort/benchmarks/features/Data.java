package org.consort.benchmarks.features;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Random;
import java.util.stream.IntStream;

/** The values and keys that the rows use. They are the same in every run. */
final class Data {

    /** How many keys a caller cycles through when it writes. */
    private static final int OWN_KEYS = 100;

    /** The size of an entry that only names an object or carries a number. */
    static final int TINY_BYTES = 16;

    private Data() {}

    /** Returns bytes that can't be compressed. */
    static byte[] bytes(int count) {
        byte[] bytes = new byte[count];
        new Random(1).nextBytes(bytes);
        return bytes;
    }

    /** Returns an array for each caller, which begins with the caller's number as an {@code int}. */
    static List<byte[]> numbered(int callers, int bytes) {
        return IntStream.range(0, callers)
                .mapToObj(caller -> ByteBuffer.wrap(bytes(bytes)).putInt(caller).array())
                .toList();
    }

    /** Returns a pseudo-random key below the bound. */
    static int anyKey(int caller, int round, int bound) {
        return (int) (((round + 7919L * caller) * 0x9E3779B97F4A7C15L >>> 33) % bound);
    }

    /** Returns a key that no other caller uses. */
    static int ownKey(int caller, int round) {
        return caller * OWN_KEYS + round % OWN_KEYS;
    }
}
