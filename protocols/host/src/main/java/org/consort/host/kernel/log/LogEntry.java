package org.consort.host.kernel.log;

import java.nio.ByteBuffer;
import java.util.Map;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.spi.Slab;
import org.consort.spi.model.Entry;
import org.jspecify.annotations.Nullable;

/**
 * A reusable flyweight through which the models see all log entries, one after the other, so that no object is
 * allocated per entry.
 */
public final class LogEntry implements Entry {

    private @Nullable Member origin;
    private @Nullable Slab slab;
    private boolean local;
    private long epoch;
    private long index;
    private int offset;
    private int length;

    /** Sets the submitting member and the epoch for the entries that this flyweight represents next. */
    public void from(Member member, boolean isLocal, long inEpoch) {
        origin = member;
        local = isLocal;
        epoch = inEpoch;
    }

    /** Points this flyweight at an entry. */
    public LogEntry at(long entryIndex, Slab in, int payloadOffset, int payloadLength) {
        index = entryIndex;
        slab = in;
        offset = payloadOffset;
        length = payloadLength;
        return this;
    }

    /** Drops the references to the current entry, so that any later access fails. */
    public void clear() {
        origin = null;
        slab = null;
    }

    /** Returns a copy of an entry and its payload. The original is only valid during the current callback. */
    public static LogEntry copyOf(Entry entry) {
        byte[] payload = new byte[entry.length()];
        entry.payload().get(payload);
        LogEntry copy = new LogEntry();
        copy.from(new Member(entry.ordinal(), entry.sender(), Map.of(), Map.of()), entry.isLocal(), entry.epoch());
        return copy.at(entry.index(), Slab.of(ByteBuffer.wrap(payload)), 0, payload.length);
    }

    @Override
    public long index() {
        return index;
    }

    @Override
    public long epoch() {
        return epoch;
    }

    @Override
    public MemberId sender() {
        return origin().id();
    }

    @Override
    public int ordinal() {
        return origin().ordinal();
    }

    @Override
    public boolean isLocal() {
        return local;
    }

    @Override
    public Slab slab() {
        Slab shown = slab;
        if (shown == null) {
            throw new IllegalStateException("an entry is valid only during the callback, which has returned");
        }
        return shown;
    }

    @Override
    public int offset() {
        return offset;
    }

    @Override
    public int length() {
        return length;
    }

    @Override
    public ByteBuffer payload() {
        return slab().slice(offset, length).asReadOnlyBuffer();
    }

    private Member origin() {
        Member shown = origin;
        if (shown == null) {
            throw new IllegalStateException("an entry is valid only during the callback, which has returned");
        }
        return shown;
    }
}
