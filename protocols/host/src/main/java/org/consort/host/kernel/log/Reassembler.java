package org.consort.host.kernel.log;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Optional;
import java.util.TreeMap;
import org.consort.View;
import org.consort.host.base.wire.Entries;
import org.consort.spi.Slab;

/**
 * Reassembles large messages from their fragments: one at a time per origin, since an origin's fragments of one message
 * have consecutive sequence numbers. Memory grows with the bytes received, not with the length that a header claims.
 */
public final class Reassembler {

    /** The hard limit for the size of a message, regardless of the limits that members are configured with. */
    public static final int MESSAGE_LIMIT_BYTES = 1 << 28;

    private static final int FIRST_BYTES = 1 << 20;

    /** An incomplete message. Bytes below {@code received} never change again. */
    public record Partial(int ordinal, int whole, int received, byte[] bytes) {}

    private final TreeMap<Integer, Partial> partials = new TreeMap<>();
    private long malformed;

    /**
     * Adds the next fragment from a member.
     *
     * @param at the offset at which the fragment's payload begins
     * @param length the length of that payload
     * @return the complete message, if this was its last fragment
     */
    public Optional<Slab> add(int ordinal, ByteBuffer bytes, int at, int length) {
        if (length < Entries.FRAGMENT_HEADER) {
            return drop(ordinal);
        }
        int whole = bytes.getInt(at);
        int offset = bytes.getInt(at + 4);
        int part = length - Entries.FRAGMENT_HEADER;
        if (whole <= 0 || whole > MESSAGE_LIMIT_BYTES || offset < 0 || part > whole - offset) {
            return drop(ordinal);
        }
        Partial partial = offset == 0 ? new Partial(ordinal, whole, 0, new byte[0]) : partials.get(ordinal);
        if (partial == null || partial.whole() != whole || partial.received() != offset) {
            return drop(ordinal);
        }
        byte[] room = roomFor(partial, offset + part);
        bytes.get(at + Entries.FRAGMENT_HEADER, room, offset, part);
        if (offset + part == whole) {
            partials.remove(ordinal);
            return Optional.of(Slab.of(ByteBuffer.wrap(room)));
        }
        partials.put(ordinal, new Partial(ordinal, whole, offset + part, room));
        return Optional.empty();
    }

    private static byte[] roomFor(Partial partial, int needed) {
        byte[] bytes = partial.bytes();
        if (needed <= bytes.length) {
            return bytes;
        }
        long doubled = Math.max(FIRST_BYTES, 2L * bytes.length);
        int capacity = needed == partial.whole() ? needed : (int) Math.min(partial.whole(), Math.max(doubled, needed));
        return Arrays.copyOf(bytes, Math.max(capacity, needed));
    }

    private Optional<Slab> drop(int ordinal) {
        partials.remove(ordinal);
        malformed++;
        return Optional.empty();
    }

    /** Drops the incomplete messages of members that have left: nobody will complete them. */
    public void retain(View view) {
        partials.keySet().removeIf(ordinal -> view.members().stream().noneMatch(m -> m.ordinal() == ordinal));
    }

    /** Returns all incomplete messages, for a snapshot. The result is safe to read on another thread. */
    public List<Partial> partials() {
        return new ArrayList<>(partials.values());
    }

    /** Replaces all partly reassembled messages with the partly reassembled messages from a snapshot. */
    public void restore(List<Partial> from) {
        partials.clear();
        from.forEach(partial -> partials.put(partial.ordinal(), partial));
    }

    /** Returns the memory that the incomplete messages hold, in bytes. */
    public long heldBytes() {
        return partials.values().stream().mapToLong(p -> p.bytes().length).sum();
    }

    /** Returns how many fragments were dropped because they did not fit any message. */
    public long malformed() {
        return malformed;
    }
}
