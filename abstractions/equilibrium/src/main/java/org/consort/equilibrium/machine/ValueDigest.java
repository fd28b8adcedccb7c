package org.consort.equilibrium.machine;

import java.nio.ByteBuffer;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/** The SHA-256 digest of a held value. Two members with the same digest hold the same value. */
record ValueDigest(long first, long second, long third, long fourth) {

    static ValueDigest of(byte[] evidence) {
        try {
            ByteBuffer hash =
                    ByteBuffer.wrap(MessageDigest.getInstance("SHA-256").digest(evidence));
            return new ValueDigest(hash.getLong(), hash.getLong(), hash.getLong(), hash.getLong());
        } catch (NoSuchAlgorithmException e) {
            throw new IllegalStateException("every Java platform has SHA-256", e);
        }
    }

    static ValueDigest read(ByteReader in) {
        return new ValueDigest(in.getLong(), in.getLong(), in.getLong(), in.getLong());
    }

    void write(ByteWriter out) {
        out.putLong(first).putLong(second).putLong(third).putLong(fourth);
    }
}
