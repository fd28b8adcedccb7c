package org.consort.testkit.sequencer;

import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.testkit.sequencer.Item.Ballot;
import org.consort.testkit.sequencer.Item.Proposal;

/**
 * Agrees on the next view by single-decree Paxos among the members of the current view. The oldest live member is the
 * coordinator.
 */
final class ViewChange {

    private static final long RETRY_NANOS = 150_000_000;
    private static final long PING_NANOS = 200_000_000;

    private record Report(Ballot accepted, Optional<Proposal> proposal, long delivered, List<Item> items) {}

    private final Sequencer machine;
    private final Set<MemberId> suspects = new HashSet<>();
    private final Set<MemberId> dead = new HashSet<>();
    /**
     * The members that died while in contact with this member, and so took part in no decision without it. Only these
     * deaths reduce the size of the required quorum.
     */
    private final Set<MemberId> inContact = new HashSet<>();

    private final Map<MemberId, Member> joiners = new LinkedHashMap<>();
    private final Set<MemberId> leavers = new HashSet<>();
    /** The proposal that was decided after each past view, by that view's timeline and number. */
    private final Map<List<Long>, Proposal> past = new HashMap<>();

    private boolean frozen;
    private Ballot promised = Ballot.NONE;
    private Ballot accepted = Ballot.NONE;
    private Optional<Proposal> proposal = Optional.empty();
    private Ballot mine = Ballot.NONE;
    private Set<MemberId> asked = Set.of();
    private final Map<MemberId, Report> reports = new HashMap<>();
    private final Set<MemberId> acceptors = new HashSet<>();
    private long retryAt = Long.MAX_VALUE;
    private long pingAt;
    private boolean somebodyIsFrozen;

    ViewChange(Sequencer machine) {
        this.machine = machine;
    }

    /**
     * Returns true while a view change is in progress. No blocks are sequenced or acknowledged during a view change.
     */
    boolean isFrozen() {
        return frozen;
    }

    void begin(long now) {
        machine.context.stalled("");
        frozen = false;
        promised = Ballot.NONE;
        accepted = Ballot.NONE;
        proposal = Optional.empty();
        mine = Ballot.NONE;
        reports.clear();
        acceptors.clear();
        somebodyIsFrozen = false;
        retryAt = Long.MAX_VALUE;
        joiners.keySet().removeIf(view()::contains);
        consider(now);
    }

    void suspect(MemberId peer, boolean suspected, long now) {
        if (suspected ? suspects.add(peer) : suspects.remove(peer)) {
            consider(now);
        }
    }

    void crashed(MemberId peer, long now) {
        if (dead.add(peer)) {
            consider(now);
        }
    }

    void diedInContact(MemberId peer, long now) {
        if (inContact.add(peer)) {
            consider(now);
        }
    }

    void admit(Member joiner, long now) {
        if (!view().contains(joiner.id())) {
            joiners.put(joiner.id(), joiner);
            consider(now);
        }
    }

    void leave() {
        leavers.add(machine.self);
    }

    void deadline(long now) {
        if (now >= pingAt) {
            pingAt = now + PING_NANOS;
            others().forEach(peer -> {
                machine.send(peer, MessageKind.PING);
                machine.flush();
            });
            consider(now);
        }
        if (now >= retryAt) {
            retryAt = Long.MAX_VALUE;
            frozen = true;
            consider(now);
        }
    }

    long nextDeadlineNanos() {
        return Math.min(retryAt, pingAt);
    }

    /**
     * Handles a frame from a different view, which means that either the sender or this member has missed a view
     * change.
     */
    void otherView(MemberId from, long timeline, long number, MessageKind kind) {
        if (kind == MessageKind.EXCLUDED && number > view().number()) {
            machine.stop().forEach(block -> block.slab().release());
            machine.context.excluded("told so by " + from);
        } else if (number < view().number() && kind != MessageKind.EXCLUDED) {
            Proposal next = past.get(List.of(timeline, number));
            if (next != null && next.view().contains(from)) {
                Item.write(machine.send(from, MessageKind.INSTALL, timeline, number), Optional.of(next));
                machine.flush();
            } else if (!view().contains(from)) {
                machine.send(from, MessageKind.EXCLUDED);
                machine.flush();
            }
        } else if (number > view().number() && kind != MessageKind.PING) {
            machine.send(from, MessageKind.PING);
            machine.flush();
        }
    }

    void take(MemberId from, MessageKind kind, ByteBuffer in, long now) {
        switch (kind) {
            case FLUSH -> flush(from, Item.readBallot(in), now);
            case REPORT -> report(from, Item.readBallot(in), in, now);
            case PROPOSE -> propose(from, Item.readBallot(in), Item.readProposal(in), now);
            case ACCEPTED -> accepted(from, Item.readBallot(in), now);
            case INSTALL -> decide(Item.readProposal(in).orElseThrow(), now);
            case WANT -> want(in.get(), Item.readMember(in), now);
            default -> {}
        }
    }

    private View view() {
        return machine.view();
    }

    private List<MemberId> others() {
        return view().members().stream()
                .map(Member::id)
                .filter(id -> !id.equals(machine.self))
                .toList();
    }

    private boolean isOut(MemberId id) {
        return suspects.contains(id) || dead.contains(id);
    }

    private Optional<MemberId> coordinator() {
        return view().members().stream()
                .map(Member::id)
                .filter(id -> !isOut(id))
                .findFirst();
    }

    /**
     * Starts a view change if one is needed and this member is the coordinator. Any other member forwards its pending
     * requests to the coordinator.
     */
    private void consider(long now) {
        boolean needed = view().members().stream().anyMatch(m -> isOut(m.id()) || mayLeave(m.id()))
                || !joiners.isEmpty()
                || somebodyIsFrozen;
        if (!needed && !isFrozen() || retryAt != Long.MAX_VALUE) {
            return;
        }
        MemberId leader = coordinator().orElse(machine.self);
        if (!leader.equals(machine.self)) {
            sendRequests(leader);
            return;
        }
        Set<MemberId> there = new HashSet<>();
        view().members().stream().map(Member::id).filter(id -> !isOut(id)).forEach(there::add);
        retryAt = now + RETRY_NANOS;
        if (!hasQuorum(there)) {
            machine.context.stalled("only " + there.size() + " of " + view().size() + " members can be reached");
            return;
        }
        // Set this only after the quorum check. Otherwise a late reply could complete the previous ballot with fewer
        // members than that ballot had asked.
        asked = there;
        machine.context.stalled("");
        if (asked.size() == 1 && mayLeave(machine.self) && joiners.isEmpty() && accepted.equals(Ballot.NONE)) {
            machine.stop();
            machine.context.excluded("the last member left");
            return;
        }
        mine = new Ballot(Math.max(mine.attempt(), promised.attempt()) + 1, view().rankOf(machine.self));
        reports.clear();
        acceptors.clear();
        Ballot ballot = mine;
        for (MemberId peer : List.copyOf(asked)) {
            if (!peer.equals(machine.self)) {
                Item.write(machine.send(peer, MessageKind.FLUSH), ballot);
                machine.flush();
            }
        }
        flush(machine.self, ballot, now);
    }

    private void sendRequests(MemberId leader) {
        leavers.forEach(id -> tell(leader, 0, new Member(0, id, Map.of(), Map.of())));
        joiners.values().forEach(joiner -> tell(leader, 1, joiner));
        if (isFrozen()) {
            tell(leader, 2, new Member((int) promised.attempt(), machine.self, Map.of(), Map.of()));
        }
    }

    private void tell(MemberId leader, int what, Member who) {
        Item.write(machine.send(leader, MessageKind.WANT).putByte(what), who);
        machine.flush();
    }

    private void want(int what, Member who, long now) {
        if (what == 0) {
            leavers.add(who.id());
        } else if (what == 1 && !view().contains(who.id())) {
            joiners.put(who.id(), who);
        } else if (what == 2) {
            // A member is frozen because it promised a ballot whose coordinator has given up or is gone. Only another
            // view change can unfreeze that member.
            mine = new Ballot(Math.max(mine.attempt(), who.ordinal()), mine.rank());
            somebodyIsFrozen = true;
        }
        consider(now);
    }

    /**
     * Returns true if the members that are out of contact, whether dead or alive, could have formed a majority without
     * the given members.
     */
    private boolean othersMayHaveQuorum(Set<MemberId> members) {
        long heard = view().members().stream()
                .filter(m -> inContact.contains(m.id()) && !members.contains(m.id()))
                .count();
        long outOfContact = view().size() - members.size() - heard;
        return 2 * outOfContact > view().size() - heard;
    }

    /**
     * Returns true if the given members are a quorum. Under the majority policy, that is a majority of the view or, if
     * fewer members are alive, all live members. Fewer than all would be unsafe: three of five members may have formed
     * a view, two of the three may have died, and the third may be the member that is not asked.
     */
    private boolean hasQuorum(Set<MemberId> members) {
        if (machine.bug == Bug.IGNORES_QUORUMS) {
            return true;
        }
        long living =
                view().members().stream().filter(m -> !dead.contains(m.id())).count();
        return switch (view().policy()) {
            case MAJORITY -> members.size() >= Math.min(view().size() / 2 + 1, living) && !othersMayHaveQuorum(members);
            case LAST_SURVIVOR -> true;
            case STATIC ->
                members.stream()
                                .filter(id -> view().quorumOf().contains(id.name()))
                                .count()
                        > view().quorumOf().size() / 2;
        };
    }

    private void flush(MemberId from, Ballot ballot, long now) {
        if (ballot.compareTo(promised) < 0) {
            return;
        }
        frozen = true;
        promised = ballot;
        if (retryAt == Long.MAX_VALUE) {
            retryAt = now + 2 * RETRY_NANOS;
        }
        Report report = new Report(accepted, proposal, machine.delivered(), machine.heldAfter(machine.delivered()));
        if (from.equals(machine.self)) {
            reported(from, report, now);
            return;
        }
        var frame = machine.send(from, MessageKind.REPORT);
        Item.write(frame, ballot);
        Item.write(frame, report.accepted());
        Item.write(frame, report.proposal());
        frame.putLong(report.delivered());
        Item.write(frame, report.items());
        machine.flush();
    }

    private void report(MemberId from, Ballot ballot, ByteBuffer in, long now) {
        if (ballot.equals(mine) && ballot.equals(promised)) {
            Report report = new Report(Item.readBallot(in), Item.readProposal(in), in.getLong(), Item.readAll(in));
            reported(from, report, now);
        }
    }

    private void reported(MemberId from, Report report, long now) {
        reports.put(from, report);
        if (!reports.keySet().containsAll(asked)) {
            return;
        }
        Report best = reports.values().stream()
                .max(java.util.Comparator.comparing(Report::accepted))
                .orElseThrow();
        Proposal next = best.proposal().orElseGet(this::compose);
        Ballot ballot = mine;
        for (MemberId peer : List.copyOf(asked)) {
            if (!peer.equals(machine.self)) {
                var frame = machine.send(peer, MessageKind.PROPOSE);
                Item.write(frame, ballot);
                Item.write(frame, Optional.of(next));
                machine.flush();
            }
        }
        propose(machine.self, ballot, Optional.of(next), now);
    }

    /**
     * Builds the proposal from the members' reports. Every member already has all items that any member has delivered.
     * The proposal adds the longest sequence of further items that any of the asked members has.
     */
    private Proposal compose() {
        long base = reports.values().stream().mapToLong(Report::delivered).max().orElse(0);
        List<Item> items = List.of();
        for (Report report : reports.values()) {
            int skip = (int) (base - report.delivered());
            if (report.items().size() - skip > items.size()) {
                items = report.items().subList(skip, report.items().size());
            }
        }
        View old = view();
        List<Member> members = nextMembers();
        boolean branch = old.policy() == View.Policy.LAST_SURVIVOR && asked.size() < old.size();
        long timeline = branch ? old.timeline() * 31 + mine.hashCode() + machine.self.hashCode() : old.timeline();
        View next = new View(
                timeline,
                old.number() + 1,
                machine.indexAfter(base, items),
                old.policy(),
                old.quorumOf(),
                Math.max(old.nextOrdinal(), members.get(members.size() - 1).ordinal() + 1),
                members);
        return new Proposal(next, base, items);
    }

    /**
     * Returns the members of the next view: the asked members that are not leaving, followed by at most the same number
     * of joiners. Under the majority policy, members may leave only if the remaining members outnumber the unreachable
     * members.
     */
    private List<Member> nextMembers() {
        long staying = asked.stream().filter(id -> !mayLeave(id)).count();
        long silent = view().members().stream()
                .filter(m -> !asked.contains(m.id()) && !dead.contains(m.id()))
                .count();
        boolean mayLeave = view().policy() != View.Policy.MAJORITY || silent == 0 || staying > silent;
        List<Member> members = new ArrayList<>();
        view().members().stream()
                .filter(m -> asked.contains(m.id()) && !(mayLeave && mayLeave(m.id())))
                .forEach(members::add);
        if (members.isEmpty() && joiners.isEmpty()) {
            // If all members leave at once, this member stays for one more view and leaves last.
            members.add(view().members().get(view().rankOf(machine.self)));
        }
        int limit = Math.max(1, 2 * members.size());
        int ordinal = view().nextOrdinal();
        for (Member joiner : joiners.values()) {
            boolean taken = members.stream().anyMatch(m -> m.name().equals(joiner.name()));
            if (!taken && members.size() < limit) {
                members.add(new Member(ordinal++, joiner.id(), joiner.addresses(), joiner.properties()));
            }
        }
        joiners.clear();
        return members;
    }

    /**
     * Returns true if the member has asked to leave. The local member may leave only after its own blocks have been
     * delivered.
     */
    private boolean mayLeave(MemberId id) {
        return leavers.contains(id) && !(id.equals(machine.self) && machine.hasPending());
    }

    private void propose(MemberId from, Ballot ballot, Optional<Proposal> next, long now) {
        if (ballot.compareTo(promised) < 0) {
            return;
        }
        frozen = true;
        promised = ballot;
        List<MemberId> leftOut = others().stream()
                .filter(id -> isOut(id) || !next.orElseThrow().view().contains(id))
                .toList();
        if (!machine.context.recordExclusion(leftOut)) {
            // Do not accept the proposal. The coordinator will retry with another ballot.
            return;
        }
        accepted = ballot;
        proposal = next;
        if (from.equals(machine.self)) {
            accepted(from, ballot, now);
        } else {
            Item.write(machine.send(from, MessageKind.ACCEPTED), ballot);
            machine.flush();
        }
    }

    private void accepted(MemberId from, Ballot ballot, long now) {
        if (ballot.equals(mine) && ballot.equals(promised)) {
            acceptors.add(from);
            if (acceptors.containsAll(asked)) {
                Proposal next = proposal.orElseThrow();
                for (MemberId peer : others()) {
                    Item.write(machine.send(peer, MessageKind.INSTALL), Optional.of(next));
                    machine.flush();
                }
                decide(next, now);
            }
        }
    }

    private void decide(Proposal next, long now) {
        past.put(List.of(view().timeline(), view().number()), next);
        machine.install(next, now);
    }

    @Override
    public String toString() {
        return promised + " suspects " + suspects + " dead " + dead;
    }
}
