package org.consort.testkit.abstraction;

import java.nio.ByteBuffer;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.spi.Slab;
import org.consort.spi.model.Entry;

/**
 * A log entry that a test creates, in epoch 1.
 *
 * @param from the member that submitted it
 * @param bytes the payload, from position to limit
 */
public record OrderedEntry(long index, Member from, boolean isLocal, ByteBuffer bytes) implements Entry {
    @Override
    public long epoch() {
        return 1;
    }

    @Override
    public MemberId sender() {
        return from.id();
    }

    @Override
    public int ordinal() {
        return from.ordinal();
    }

    @Override
    public Slab slab() {
        return Slab.copyOf(bytes);
    }

    @Override
    public int offset() {
        return 0;
    }

    @Override
    public int length() {
        return bytes.remaining();
    }

    @Override
    public ByteBuffer payload() {
        return bytes.asReadOnlyBuffer();
    }
}
