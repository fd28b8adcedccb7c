package org.consort.containers.load;

import java.nio.ByteBuffer;
import org.consort.spi.ByteReader;
import org.consort.spi.WireVersion;

/**
 * The newer version of {@link Counter}. It adds the operation {@code counter:negate}, which the older version would
 * ignore.
 */
public final class NextCounter extends Counter {
    private static final byte NEGATE = 1;

    public String negate() {
        return submit(NEGATE);
    }

    @Override
    long execute(byte operation, long before) {
        return operation == NEGATE ? -before : super.execute(operation, before);
    }

    @Override
    public WireVersion wire() {
        return new WireVersion(1, 1);
    }

    @Override
    public int requiredLevel(ByteBuffer payload) {
        return ByteReader.of(payload).getByte() == NEGATE ? 1 : 0;
    }
}
