package org.consort.simulation;

import java.nio.ByteBuffer;
import org.consort.MemberId;
import org.consort.spi.Slab;
import org.consort.spi.model.Entry;

/**
 * A copy of an entry with a different payload. Unlike the original entry, the copy may be retained after the callback.
 */
record FlawedEntry(long index, long epoch, MemberId sender, int ordinal, boolean isLocal, ByteBuffer bytes)
        implements Entry {

    static FlawedEntry of(Entry entry, ByteBuffer bytes, boolean isLocal) {
        return new FlawedEntry(entry.index(), entry.epoch(), entry.sender(), entry.ordinal(), isLocal, bytes);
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
        return bytes.duplicate();
    }
}
