package org.consort.quorum;

import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.VoterId;

/**
 * Maps the voters of a durable group, which the configurations identify by disk, to the processes that currently run on
 * those disks. The mapping is local, and never changes a quorum, because each disk counts once, whichever process
 * responds for it. See {@code docs/internals/adr/0058-fixed-voters.md}.
 *
 * <p>A disk is mapped to the replica that the host has reported for it. If there is no such replica, the disk is mapped
 * to the member that runs on it, from the view that adds that member until the view that removes it is committed.
 */
final class VoterBinding {
    private final boolean isDurable;
    private final Member self;
    private final Map<MemberId, Integer> seats = new HashMap<>();
    private final Map<MemberId, Member> members = new HashMap<>();
    private final Map<MemberId, Member> replicas = new LinkedHashMap<>();

    /**
     * @param first the initial configuration. Its voters get the first seats, so that all nodes agree on the seniority
     *     of the voters
     */
    VoterBinding(boolean isDurable, Member self, VoterConfiguration first) {
        this.isDurable = isDurable;
        this.self = self;
        first.voters().forEach(disk -> seat(disk.id()));
        replicas(List.of());
    }

    /**
     * Records the members of a view. Views must be passed in log order. A committed view replaces the members of all
     * earlier views.
     */
    void enter(View view, boolean isCommitted) {
        if (isCommitted) {
            members.clear();
        }
        view.members().forEach(member -> members.put(diskOf(member), member));
    }

    void replicas(List<Member> others) {
        replicas.clear();
        others.forEach(replica -> replicas.put(diskOf(replica), replica));
        if (isDurable) {
            replicas.put(diskOf(self), self);
        }
    }

    /**
     * Returns this process and the processes that the host has
     * {@linkplain org.consort.spi.protocol.DurableProtocol#replicas reported}.
     */
    Collection<Member> replicas() {
        return replicas.values();
    }

    boolean isReplica(MemberId process) {
        return isDurable && replicas().stream().anyMatch(replica -> replica.id().equals(process));
    }

    /** Returns true if a different process now runs on this member's disk. */
    boolean isReplaced(Member member) {
        return isDurable && !replicas.getOrDefault(diskOf(member), member).id().equals(member.id());
    }

    /** Returns the seat and identity of a process, whether or not the process is in the voter configuration. */
    Voter of(Member process) {
        return new Voter(isDurable ? seat(diskOf(process)) : process.ordinal(), process.id());
    }

    VoterConfiguration bind(VoterConfiguration disks) {
        return new VoterConfiguration(bind(disks.voters()), bind(disks.former()), disks.stage());
    }

    private List<Voter> bind(List<Voter> disks) {
        List<Voter> bound = new ArrayList<>();
        for (Voter disk : disks) {
            Member process = replicas.containsKey(disk.id()) ? replicas.get(disk.id()) : members.get(disk.id());
            bound.add(process == null ? new Voter(Voter.ABSENT, disk.id()) : of(process));
        }
        return bound;
    }

    private int seat(MemberId disk) {
        return seats.computeIfAbsent(disk, unknown -> seats.size());
    }

    private static MemberId diskOf(Member process) {
        return Voter.idOf(VoterId.of(process));
    }
}
