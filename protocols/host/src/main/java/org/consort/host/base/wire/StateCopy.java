package org.consort.host.base.wire;

import java.util.List;
import java.util.Optional;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * Describes a node's copy of its group's state, so that the copies of different nodes can be compared. Join requests
 * and responses, heartbeats, and offers for a forced change all contain this record.
 *
 * @param timeline the copy's timeline. For a durable copy this is the group ID, because only bootstrapping, restoring
 *     and forcing give a durable group a new timeline
 * @param index the last entry that the node has applied. A retained copy that defers to another copy reports the index
 *     of that copy
 * @param tail how much the node's protocol holds beyond that entry; see
 *     {@link org.consort.spi.protocol.UndeliveredTail#progress}
 * @param side present if the copy is to be compared with the copy of another side of a partition
 */
public record StateCopy(
        Kind kind, boolean isDurable, long timeline, long epoch, long index, List<Long> tail, Optional<Side> side) {

    /** Describes a node that has no state and will not bootstrap the group. */
    public static final StateCopy NONE = new StateCopy(Kind.NONE, false, 0, 0, 0);

    /** Describes a node that has no state and will bootstrap the group if the group does not exist. */
    public static final StateCopy BOOTSTRAP_NODE = new StateCopy(Kind.BOOTSTRAP_NODE, false, 0, 0, 0);

    private static final int TAIL_LIMIT = 16;

    /** Where a node keeps its copy of the state, and whether the node is a member. */
    public enum Kind {
        NONE,
        BOOTSTRAP_NODE,
        /** The copy is in the memory of a node that is not a member. */
        RETAINED,
        /** The copy is on the disk of a node that is not a member. */
        LOG,
        /** The copy belongs to a member that can't order entries. */
        BLOCKED,
        /** The copy belongs to a member that can order entries. */
        ACTIVE
    }

    /**
     * A member's side of a partition. {@link org.consort.host.kernel.log.Lineage} explains the components of its
     * history.
     *
     * @param number the number of the member's view
     * @param size how many members of that view the member is in contact with, including itself
     * @param oldest the smallest ordinal in that view
     */
    public record Side(long origin, long entries, long digest, long minorities, long number, int size, int oldest) {}

    public StateCopy {
        tail = List.copyOf(tail);
    }

    /** Creates a description that has neither a tail nor a side. */
    public StateCopy(Kind kind, boolean isDurable, long timeline, long epoch, long index) {
        this(kind, isDurable, timeline, epoch, index, List.of(), Optional.empty());
    }

    /** Returns this description of a node without state, with the remark that it has a backup or a rescue file. */
    public StateCopy withBackup() {
        return new StateCopy(kind, false, 0, 0, 1);
    }

    /** Returns this description with a side that has only the origin of the group's history. */
    public StateCopy withOrigin(long origin) {
        return new StateCopy(
                kind, isDurable, timeline, epoch, index, tail, Optional.of(new Side(origin, 0, 0, 0, 0, 0, 0)));
    }

    /** See {@link #withBackup}. */
    public boolean hasBackup() {
        return !exists() && index != 0;
    }

    public boolean exists() {
        return kind != Kind.NONE && kind != Kind.BOOTSTRAP_NODE;
    }

    /**
     * Returns the index of the last entry that the node has applied, even if it defers to another copy. A retained copy
     * has that index as the last element of its tail.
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
