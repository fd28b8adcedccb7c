package org.consort.services.machine;

import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.time.Instant;
import java.util.Optional;
import org.consort.spi.ByteReader;

/**
 * The time of a call, in front of its request. It is stored with the request, so a replay sees the same time. Requests
 * of level 0 have no stamp, and their arguments are read leniently, as they were when they were first executed.
 */
final class Stamp {

    static final int BYTES = Integer.BYTES + Long.BYTES;

    /** Stands where a request without a stamp has the length of its method's name. */
    private static final int MARK = -1;

    private Stamp() {}

    static byte[] prepend(long millis, ByteBuffer request) {
        return ByteBuffer.allocate(BYTES + request.remaining())
                .order(ByteOrder.LITTLE_ENDIAN)
                .putInt(MARK)
                .putLong(millis)
                .put(request.duplicate())
                .array();
    }

    /** Reads the stamp at the start of a request, if it has one. */
    static Optional<Instant> read(ByteReader in) {
        if (in.copy().getInt() != MARK) {
            return Optional.empty();
        }
        in.skip(Integer.BYTES);
        return Optional.of(Instant.ofEpochMilli(in.getLong()));
    }
}
