package org.consort.quorum;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.VoterId;

/**
 * Finds out who casts the votes of a durable group, whose configurations name disks. The binding is local, and never changes a quorum: whichever
 * incarnation answers for a disk, it counts once. See {@code docs/internals/adr/0058-fixed-voters.md}.
 *
 * <p>In a running epoch, a vote is cast by the member on that disk, from the view that adds it until the view without it is committed. In a
 * recovered epoch, the members of the log are dead. Each process then acts under its disk's identity, with an ordinal that is only used here.
 */
final class VoterBinding {

    private final boolean resumed;
    private final Map<MemberId, Voter> byDisk = new HashMap<>();

    VoterBinding(boolean resumed) {
        this.resumed = resumed;
    }

    /** Takes the views of the log in order. A committed one replaces all that came before. */
    void enter(View view, boolean isCommitted) {
        if (resumed) {
            return;
        }
        if (isCommitted) {
            byDisk.clear();
        }
        for (Member member : view.members()) {
            byDisk.put(Voter.idOf(VoterId.of(member)), new Voter(member.ordinal(), member.id()));
        }
    }

    VoterConfiguration bind(VoterConfiguration disks) {
        return new VoterConfiguration(bind(disks.voters()), bind(disks.former()), disks.stage());
    }

    private List<Voter> bind(List<Voter> disks) {
        List<Voter> bound = new ArrayList<>();
        for (Voter disk : disks) {
            bound.add(bind(disk.id()));
        }
        return bound;
    }

    Voter bind(MemberId disk) {
        if (resumed) {
            byDisk.putIfAbsent(disk, new Voter(byDisk.size(), disk));
        }
        return byDisk.getOrDefault(disk, new Voter(Voter.ABSENT, disk));
    }
}
