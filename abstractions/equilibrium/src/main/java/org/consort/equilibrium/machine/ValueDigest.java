package org.consort.equilibrium.machine;

import java.nio.ByteBuffer;
import org.consort.internal.Digests;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/** The SHA-256 digest of a held value. Two members with the same digest hold the same value. */
record ValueDigest(long first, long second, long third, long fourth) {

    /** The digest that a member reports if it has no value. */
    static final ValueDigest NONE = new ValueDigest(0, 0, 0, 0);

    static ValueDigest of(byte[] evidence) {
        ByteBuffer hash = ByteBuffer.wrap(Digests.sha256().digest(evidence));
        return new ValueDigest(hash.getLong(), hash.getLong(), hash.getLong(), hash.getLong());
    }

    static ValueDigest read(ByteReader in) {
        return new ValueDigest(in.getLong(), in.getLong(), in.getLong(), in.getLong());
    }

    void write(ByteWriter out) {
        out.putLong(first).putLong(second).putLong(third).putLong(fourth);
    }
}
