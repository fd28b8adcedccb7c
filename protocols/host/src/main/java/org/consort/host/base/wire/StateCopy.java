package org.consort.host.base.wire;

import java.util.List;
import java.util.Optional;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * What a node has of its group's state. Join requests and responses, heartbeats, and offers for a forced change all
 * describe it with this record.
 *
 * @param timeline for a durable copy, the ID of its group: only bootstrapping, restoring and forcing give such a group
 *     another timeline
 * @param index the last entry that the node has applied. A retained copy that defers to another one gives that one's
 *     index
 * @param tail how much its protocol holds after that; see {@link org.consort.spi.protocol.UndeliveredTail#progress}
 * @param side present if the copy is to be compared with that of another side of a partition
 */
public record StateCopy(
        Kind kind, boolean isDurable, long timeline, long epoch, long index, List<Long> tail, Optional<Side> side) {

    /** A node without state that does not bootstrap the group. */
    public static final StateCopy NONE = new StateCopy(Kind.NONE, false, 0, 0, 0);

    /** A node without state that bootstraps the group if it does not exist. */
    public static final StateCopy BOOTSTRAP_NODE = new StateCopy(Kind.BOOTSTRAP_NODE, false, 0, 0, 0);

    private static final int TAIL_LIMIT = 16;

    /** Where the copy is. */
    public enum Kind {
        NONE,
        BOOTSTRAP_NODE,
        /** In the memory of a node that is not a member. */
        RETAINED,
        /** On the disk of a node that is not a member. */
        LOG,
        /** At a member that can't order entries. */
        BLOCKED,
        /** At a member that can. */
        ACTIVE
    }

    /**
     * A member's side of a partition. {@link org.consort.host.kernel.log.Lineage} explains the components of its
     * history.
     *
     * @param number of its view
     * @param size how many members of that view it is in contact with, including itself
     * @param oldest the smallest ordinal in that view
     */
    public record Side(long origin, long entries, long digest, long minorities, long number, int size, int oldest) {}

    public StateCopy {
        tail = List.copyOf(tail);
    }

    /** A copy without a tail or a side. */
    public StateCopy(Kind kind, boolean isDurable, long timeline, long epoch, long index) {
        this(kind, isDurable, timeline, epoch, index, List.of(), Optional.empty());
    }

    public boolean exists() {
        return kind != Kind.NONE && kind != Kind.BOOTSTRAP_NODE;
    }

    /**
     * The last entry that the node has applied, even if it defers to another copy. The tail of a retained copy ends
     * with it.
     */
    public long appliedIndex() {
        return kind == Kind.RETAINED && !tail.isEmpty() ? tail.get(tail.size() - 1) : index;
    }

    public boolean isMember() {
        return kind == Kind.BLOCKED || kind == Kind.ACTIVE;
    }

    public ByteWriter write(ByteWriter out) {
        out.putByte(kind.ordinal()).putFlag(isDurable).putLong(timeline).putLong(epoch);
        out.putLong(index).putInt(tail.size());
        tail.forEach(out::putLong);
        out.putFlag(side.isPresent());
        side.ifPresent(s -> {
            out.putLong(s.origin).putLong(s.entries).putLong(s.digest).putLong(s.minorities);
            out.putLong(s.number).putInt(s.size).putInt(s.oldest);
        });
        return out;
    }

    public static StateCopy read(ByteReader in) {
        int kind = in.getByte();
        in.check(kind < Kind.values().length, "a copy of an unknown kind");
        return new StateCopy(
                Kind.values()[kind],
                in.getFlag(),
                in.getLong(),
                in.getLong(),
                in.getLong(),
                in.getList(TAIL_LIMIT, ByteReader::getLong),
                side(in));
    }

    private static Optional<Side> side(ByteReader in) {
        return in.getFlag()
                ? Optional.of(new Side(
                        in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getInt(), in.getInt()))
                : Optional.empty();
    }
}
