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
 * Finds out who casts the votes of a durable group, whose configurations name disks. The binding is local, and never
 * changes a quorum: whichever process answers for a disk, it counts once. See
 * {@code docs/internals/adr/0058-fixed-voters.md}.
 *
 * <p>That process is the replica that the host reports on the disk. Otherwise it is the member on that disk, from the
 * view that adds it until the view without it is committed.
 */
final class VoterBinding {
    private final boolean isDurable;
    private final Member self;
    private final Map<MemberId, Integer> seats = new HashMap<>();
    private final Map<MemberId, Member> members = new HashMap<>();
    private final Map<MemberId, Member> replicas = new LinkedHashMap<>();

    /** @param first its voters get the first seats, so that the nodes agree on who is older */
    VoterBinding(boolean isDurable, Member self, VoterConfiguration first) {
        this.isDurable = isDurable;
        this.self = self;
        first.voters().forEach(disk -> seat(disk.id()));
        replicas(List.of());
    }

    /** Takes the views of the log in order. A committed one replaces all that came before. */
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
     * This process, and those that the host has {@linkplain org.consort.spi.protocol.DurableProtocol#replicas
     * reported}.
     */
    Collection<Member> replicas() {
        return replicas.values();
    }

    boolean isReplica(MemberId process) {
        return isDurable && replicas().stream().anyMatch(replica -> replica.id().equals(process));
    }

    /** Whether another process runs on this member's disk now. */
    boolean isReplaced(Member member) {
        return isDurable && !replicas.getOrDefault(diskOf(member), member).id().equals(member.id());
    }

    /** The seat of a process, whether or not it has a vote. */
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
