package org.consort;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Identifies a voter of a durable group. A vote is tied to a disk: a node keeps its vote across restarts, but has no
 * vote if it starts with another disk.
 *
 * @param name the name of the node
 * @param disk the incarnation of the member that first wrote the group's log to that disk
 */
public record VoterId(String name, long disk) {

    /**
     * The {@linkplain Member#properties property} that holds the ID of a member's disk, in hexadecimal. A member that
     * starts with an empty disk does not have this property.
     */
    public static final String DISK_PROPERTY = "consort.disk";

    private static final Pattern DISK = Pattern.compile("[0-9a-f]{1,16}");

    /**
     * Checks the name.
     *
     * @throws IllegalArgumentException if no member can have this name
     */
    public VoterId {
        Names.check("voter name", name);
    }

    /** Returns the identity under which the member votes, if it is a voter. */
    public static VoterId of(Member member) {
        String disk = member.properties().getOrDefault(DISK_PROPERTY, "");
        return new VoterId(
                member.name(),
                DISK.matcher(disk).matches()
                        ? Long.parseUnsignedLong(disk, 16)
                        : member.id().incarnation());
    }

    /** Returns the member of the view that has this voter's name and disk, if there is one. */
    public Optional<Member> memberOf(View view) {
        return view.member(name).filter(member -> of(member).equals(this));
    }

    @Override
    public String toString() {
        return name + "@" + Long.toHexString(disk);
    }
}
