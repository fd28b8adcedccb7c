package org.consort.host.base.wire;

import java.util.HashSet;
import java.util.Set;
import org.consort.MemberId;
import org.consort.View;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;

/**
 * What the other members need to know about a member that has died: how far it took part in the group, and without whom
 * the group may have continued with its consent. Members that wait for a dead one then know whether they may continue.
 *
 * @param member that has died
 * @param epoch in which it was last
 * @param timeline of the last view that it was in
 * @param number of that view; 0 for a joiner that gave up before it was in any, see {@link #ofJoiner}
 * @param leftOut ordinals of the members of that view without which the group may have continued
 */
public record CrashReport(
        MemberId member, long epoch, long timeline, long number, Set<Integer> leftOut, boolean isRetained) {

    private static final int MEMBERS_LIMIT = 255;

    public CrashReport {
        leftOut = Set.copyOf(leftOut);
    }

    /**
     * The report of a joiner that ends. Only the joiner itself can know that it took part in nothing: its process could
     * be killed right after it has entered a view.
     */
    public static CrashReport ofJoiner(MemberId member, long epoch, long timeline) {
        return new CrashReport(member, epoch, timeline, 0, Set.of(), false);
    }

    /** This report, for a member whose node has retained the group's state. */
    public CrashReport retained() {
        return new CrashReport(member, epoch, timeline, number, leftOut, true);
    }

    /** This report, for the case that the whole process has died and its retained state is lost. */
    public CrashReport ofProcess() {
        return new CrashReport(member, epoch, timeline, number, leftOut, false);
    }

    /** Whether the dead member was in no view, and answered no frame of a protocol. */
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
     * Reads one, after which more may follow.
     *
     * @throws MalformedException if it is malformed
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
     * Whether the dead member has certainly not helped the group to continue without another one. A member in a later
     * epoch or view has passed everything that was decided before.
     *
     * @param other the other member
     * @param present the view that the other member is in
     * @param presentEpoch its epoch
     */
    public boolean showsContact(MemberId other, View present, long presentEpoch) {
        return epoch <= presentEpoch
                && timeline == present.timeline()
                && number <= present.number()
                && !leftOut.contains(
                        present.members().get(present.rankOf(other)).ordinal());
    }
}
