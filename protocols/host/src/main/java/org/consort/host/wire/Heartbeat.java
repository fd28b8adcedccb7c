package org.consort.host.wire;

import org.consort.View;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;

/**
 * What a member says about itself for as long as it is alive.
 *
 * @param line the line it is in
 * @param number of its view
 * @param epoch that it is in
 * @param index the last index it delivered
 * @param size how many members of its view it is in contact with, itself among them
 * @param eldest the smallest ordinal of its view
 * @param winner whether its side can continue by the policy
 * @param member whether it is in a view at all; a joiner is not
 * @param receiverIsMember whether the receiver is in that view
 * @param history identifies the sender's group, so that others can distinguish it from theirs
 */
public record Heartbeat(
        long line,
        long number,
        long epoch,
        long index,
        int size,
        int eldest,
        boolean winner,
        boolean member,
        boolean receiverIsMember,
        History history) {

    /**
     * Distinguishes groups, and the sides of one group.
     *
     * @param origin line of the view with which the group was founded
     * @param entries how many user entries it has ordered
     * @param digest identifies all views up to the sender's
     * @param minorities see {@link org.consort.host.log.Lineage#minorities}
     * @param receiversNumber number of the view that the receiver was in when the sender last heard from it; 0 if it has not heard from it on this line
     * @param receiversDigest identifies, by the sender's history, all views up to that one; 0 if the sender does not know it
     */
    public record History(
            long origin, long entries, long digest, long minorities, long receiversNumber, long receiversDigest) {

        /** The history of a node without a group. */
        public static final History NONE = new History(0, 0, 0, 0, 0, 0);
    }

    private static final int WINNER = 1;
    private static final int MEMBER = 2;
    private static final int RECEIVER = 4;

    /** The heartbeat of a member of this view that is in contact with all other members. */
    public static Heartbeat of(View view, long index, boolean winner, boolean receiverIsMember) {
        return new Heartbeat(
                view.line(),
                view.number(),
                0,
                index,
                view.size(),
                view.oldest().ordinal(),
                winner,
                true,
                receiverIsMember,
                History.NONE);
    }

    /** A copy with this history. */
    public Heartbeat with(History known) {
        return new Heartbeat(line, number, epoch, index, size, eldest, winner, member, receiverIsMember, known);
    }

    /** A copy with this epoch. */
    public Heartbeat inEpoch(long present) {
        return new Heartbeat(line, number, present, index, size, eldest, winner, member, receiverIsMember, history);
    }

    /** A copy for a member that is in contact with only this many members. */
    public Heartbeat inContactWith(int members) {
        return new Heartbeat(line, number, epoch, index, members, eldest, winner, member, receiverIsMember, history);
    }

    /** The heartbeat of a joiner. */
    public static Heartbeat ofJoiner() {
        return new Heartbeat(0, 0, 0, 0, 0, 0, false, false, false, History.NONE);
    }

    /** Appends it. */
    public ByteWriter write(ByteWriter out) {
        int flags = (winner ? WINNER : 0) | (member ? MEMBER : 0) | (receiverIsMember ? RECEIVER : 0);
        return out.putLong(line)
                .putLong(number)
                .putLong(epoch)
                .putLong(index)
                .putInt(size)
                .putInt(eldest)
                .putByte(flags)
                .putLong(history.origin)
                .putLong(history.entries)
                .putLong(history.digest)
                .putLong(history.minorities)
                .putLong(history.receiversNumber)
                .putLong(history.receiversDigest);
    }

    /** Reads one. */
    public static Heartbeat read(ByteReader in) {
        long line = in.getLong();
        long number = in.getLong();
        long epoch = in.getLong();
        long index = in.getLong();
        int size = in.getInt();
        int eldest = in.getInt();
        int flags = in.getByte();
        History history =
                new History(in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong(), in.getLong());
        in.atEnd();
        return new Heartbeat(
                line,
                number,
                epoch,
                index,
                size,
                eldest,
                (flags & WINNER) != 0,
                (flags & MEMBER) != 0,
                (flags & RECEIVER) != 0,
                history);
    }

    /** Whether both were founded as one group. */
    public boolean isSameGroup(Heartbeat other) {
        return history.origin == other.history.origin;
    }

    /** Whether the group has ordered anything that users would miss. */
    public boolean hasEntries() {
        return history.entries > 0;
    }

    /**
     * Negative if this side had the majority when the sides diverged, positive if the other side had. The oldest view
     * that kept a majority on only one side decides. The result never changes, whichever members die or become
     * unreachable later.
     */
    private int compareMajorities(Heartbeat other) {
        long ahead = number - other.number;
        long ours = ahead >= 0 ? history.minorities : shifted(history.minorities, -ahead);
        long theirs = ahead >= 0 ? shifted(other.history.minorities, ahead) : other.history.minorities;
        return Long.compareUnsigned(ours, theirs);
    }

    private static long shifted(long bits, long by) {
        return by < Long.SIZE ? bits << by : 0;
    }

    /**
     * Whether this side continues when it meets the other: the one that was forced more often; the one that has
     * entries; then the side that can continue by the policy, since a blocked one admits nobody; the one that was the
     * majority when they diverged; the one with more members, the one with the oldest member, the earlier line, the
     * lesser digest.
     */
    public boolean prevailsOver(Heartbeat other) {
        if (View.forces(line) != View.forces(other.line)) {
            return View.forces(line) > View.forces(other.line);
        }
        if (hasEntries() != other.hasEntries()) {
            return hasEntries();
        }
        if (winner != other.winner) {
            return winner;
        }
        int byMajorities = compareMajorities(other);
        if (byMajorities != 0) {
            return byMajorities < 0;
        }
        if (size != other.size) {
            return size > other.size;
        }
        if (eldest != other.eldest) {
            return eldest < other.eldest;
        }
        return line == other.line
                ? Long.compareUnsigned(history.digest, other.history.digest) < 0
                : Long.compareUnsigned(line, other.line) < 0;
    }
}
