package org.consort.spi.protocol;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.spi.ByteReader;
import org.consort.spi.Frame;
import org.consort.spi.MalformedException;

/**
 * Encodes and decodes members. In the wire format, numbers are sizes in bytes, and a member is {@code ordinal 4 | id |
 * addresses | properties}. An id is {@code name | incarnation 8}. Addresses and properties are {@code count 4 | { name
 * | value }}. A string is a 4-byte length, followed by its bytes in UTF-8.
 */
public final class MemberCodec {

    /** The minimum size of an encoded member, in bytes. */
    public static final int MIN_BYTES = 24;

    private MemberCodec() {}

    /** Appends a list of members, preceded by a 4-byte count. */
    public static void write(Frame frame, List<Member> members) {
        frame.putInt(members.size());
        for (Member member : members) {
            write(frame, member);
        }
    }

    /**
     * Reads a list of members that is preceded by a count.
     *
     * @throws MalformedException if there are more members than the limit, or a member is invalid
     */
    public static List<Member> readAll(ByteReader in, int limit) {
        int count = in.count(limit, MIN_BYTES);
        List<Member> members = new ArrayList<>(count);
        for (int i = 0; i < count; i++) {
            members.add(read(in));
        }
        return members;
    }

    /** Appends a member's ordinal, ID, addresses and properties to the frame. */
    public static void write(Frame frame, Member member) {
        frame.putInt(member.ordinal())
                .putId(member.id())
                .putTexts(member.addresses())
                .putTexts(member.properties());
    }

    /**
     * Reads a member.
     *
     * @throws MalformedException if it is invalid
     */
    public static Member read(ByteReader in) {
        int ordinal = in.getOrdinal();
        MemberId id = in.getId();
        Map<String, String> addresses = in.getTexts();
        return new Member(ordinal, id, addresses, in.getTexts());
    }
}
