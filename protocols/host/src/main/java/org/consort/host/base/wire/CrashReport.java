package org.consort.host.base.wire;

import java.util.HashSet;
import java.util.Set;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;

/**
 * The facts that the other members need about a member that has died: the last epoch and view in which it took part,
 * and which members it had agreed to continue without. Members that are waiting for the dead member use them to decide
 * whether they may continue.
 *
 * @param member the member that has died
 * @param epoch the last epoch that the member was in
 * @param timeline the timeline of the member's last view
 * @param number the number of that view; 0 for a joiner that gave up before it was in any view, see {@link #ofJoiner}
 * @param leftOut the ordinals of the members of that view without which the group may have continued
 */
public record CrashReport(
        MemberId member, long epoch, long timeline, long number, Set<Integer> leftOut, boolean isRetained) {

    private static final int MEMBERS_LIMIT = 255;

    public CrashReport {
        leftOut = Set.copyOf(leftOut);
    }

    /**
     * Returns the report of a joiner that gives up before it has entered a view. Only the joiner itself may send this
     * report, and not its crash reporter, because its process could be killed right after it has entered a view.
     */
    public static CrashReport ofJoiner(MemberId member, long epoch, long timeline) {
        return new CrashReport(member, epoch, timeline, 0, Set.of(), false);
    }

    /** Returns a copy of this report which states that the member's node has retained the group's state. */
    public CrashReport retained() {
        return new CrashReport(member, epoch, timeline, number, leftOut, true);
    }

    /**
     * Returns a copy of this report for the case that the whole process has died, so that its retained state is lost.
     */
    public CrashReport ofProcess() {
        return new CrashReport(member, epoch, timeline, number, leftOut, false);
    }

    /** Returns true if the dead member was never in a view, and never answered a protocol frame. */
    public boolean isOfJoiner() {
        return number == 0;
    }

    public ByteWriter write(ByteWriter out) {
        out.putId(member).putLong(epoch).putLong(timeline).putLong(number);
        out.putInt(leftOut.size());
        leftOut.stream().sorted().forEach(out::putInt);
        return out.putByte(isRetained ? 1 : 0);
    }

    /**
     * Reads a report. The input may contain further data after it.
     *
     * @throws MalformedException if the report is malformed
     */
    public static CrashReport read(ByteReader in) {
        MemberId member = in.getId();
        long epoch = in.getLong();
        long timeline = in.getLong();
        long number = in.getLong();
        Set<Integer> leftOut = new HashSet<>();
        for (int left = in.count(MEMBERS_LIMIT, Integer.BYTES); left > 0; left--) {
            leftOut.add(in.getInt());
        }
        return new CrashReport(member, epoch, timeline, number, leftOut, in.getByte() != 0);
    }

    /**
     * Returns true if the dead member has certainly not helped the group to continue without the given member. If the
     * given member is in a later epoch or view than the dead member, it has already applied everything that was decided
     * before.
     *
     * @param other the given member
     * @param present the view that the given member is in
     * @param presentEpoch the epoch that the given member is in
     */
    public boolean showsContact(MemberId other, View present, long presentEpoch) {
        return epoch <= presentEpoch
                && timeline == present.timeline()
                && number <= present.number()
                && !leftOut.contains(
                        present.members().get(present.rankOf(other)).ordinal());
    }
}
