package org.consort;

import java.util.Optional;
import java.util.regex.Pattern;

/**
 * Identifies a voter of a durable group. A vote belongs to a disk: a node keeps it across restarts, and does not have
 * it with another disk.
 *
 * @param name the name of the node
 * @param disk the incarnation of the member that first wrote the group's log to that disk
 */
public record VoterId(String name, long disk) {

    /**
     * The {@linkplain Member#properties property} that has a member's disk in hexadecimal. A member that starts with an
     * empty disk lacks it.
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

    /** The identity under which a member votes, if it has a vote. */
    public static VoterId of(Member member) {
        String disk = member.properties().getOrDefault(DISK_PROPERTY, "");
        return new VoterId(
                member.name(),
                DISK.matcher(disk).matches()
                        ? Long.parseUnsignedLong(disk, 16)
                        : member.id().incarnation());
    }

    /** The member of a view that runs on this disk. */
    public Optional<Member> memberOf(View view) {
        return view.member(name).filter(member -> of(member).equals(this));
    }

    @Override
    public String toString() {
        return name + "@" + Long.toHexString(disk);
    }
}
