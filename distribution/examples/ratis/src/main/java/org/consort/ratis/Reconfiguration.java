package org.consort.ratis;

import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.consort.Member;
import org.consort.MemberId;

/**
 * Keeps Ratis's voters in sync with the view. Every voter must be a member, because the host has links only to members.
 * A joiner therefore becomes a voter after the view that adds it, and a member stops being a voter before the view that
 * removes it.
 */
final class Reconfiguration {

    private final MemberId self;
    private final RatisServer server;
    private final DeliveryCursor cursor;
    private final PendingCommands pending;

    Reconfiguration(MemberId self, RatisServer server, DeliveryCursor cursor, PendingCommands pending) {
        this.self = self;
        this.server = server;
        this.cursor = cursor;
        this.pending = pending;
    }

    /**
     * Takes the next reconfiguration step, if this member is the leader and the previous step has finished.
     *
     * @param status the server's status, read before the committed entries were applied
     * @param mayRemove false after the end of the epoch, because every member of the epoch's last view must be able to
     *     reach that end
     */
    void step(RaftStatus status, Set<MemberId> suspects, boolean mayRemove) {
        if (!status.canReconfigure() || pending.contains(Command.Remove.class) || !status.hasQuorumWithout(suspects)) {
            return;
        }
        List<Member> members = cursor.view().members();
        List<MemberId> staying = members.stream()
                .filter(member -> !(mayRemove && cursor.state().isLeaving(member.ordinal())))
                .map(Member::id)
                .filter(id -> !suspects.contains(id))
                .toList();
        Optional<Member> departing = members.stream()
                .filter(member -> mayRemove
                        && !staying.contains(member.id())
                        && !member.id().equals(self))
                .findFirst();
        Optional<MemberId> joiner =
                staying.stream().filter(id -> !status.voters().contains(id)).findFirst();
        Set<MemberId> voters = new TreeSet<>(status.voters());
        if (departing.isPresent() && !voters.contains(departing.get().id())) {
            pending.add(new Command.Remove(status.term(), departing.get().ordinal()));
        } else if (departing.isPresent()) {
            voters.removeIf(id -> !staying.contains(id) && !id.equals(self));
            server.setVoters(status, voters);
        } else if (joiner.isPresent()) {
            voters.add(joiner.get());
            server.setVoters(status, voters);
        } else if (!staying.isEmpty() && !staying.contains(self)) {
            server.transferLeadership(staying.get(0));
        }
    }
}
