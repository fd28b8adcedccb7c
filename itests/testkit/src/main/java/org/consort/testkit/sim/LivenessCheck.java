package org.consort.testkit.sim;

import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.consort.Delivery;
import org.consort.Group;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.View;
import org.consort.testkit.check.Event;
import org.consort.testkit.check.History;

/**
 * Decides whether a group that stalls at the end of a {@link ClusterSim} run does so legitimately. A stall is
 * legitimate if the policy does not allow the remaining members to continue, or if all members have left at their own
 * request.
 */
final class LivenessCheck {

    private static final String RESILIENCE = "resilience";

    private final Schedule schedule;
    private final Optional<SurvivalPolicy> survival;
    /** The members that have crashed or left at their own request. */
    private final Set<MemberId> gone = new HashSet<>();
    /** The dead members whose files were lost or replaced. */
    private final Set<MemberId> withoutFiles = new HashSet<>();

    private boolean maySuspectFalsely;
    private boolean dissolved;

    LivenessCheck(Schedule schedule, Optional<SurvivalPolicy> survival) {
        this.schedule = schedule;
        this.survival = survival;
    }

    /**
     * Records that, from now on, a member may be suspected although it is alive, or may have crashed without leaving
     * evidence.
     */
    void allowFalseSuspicion() {
        maySuspectFalsely = true;
    }

    /** Records that the files of a stopped node were lost or replaced. */
    void lostFiles(String node) {
        gone.stream().filter(incarnation -> incarnation.name().equals(node)).forEach(withoutFiles::add);
    }

    /**
     * Returns true if a node has lost its files, and with them its record of which other members had the group's state.
     */
    boolean hasLostFiles() {
        return !withoutFiles.isEmpty();
    }

    /**
     * Records that an incarnation has ended. {@code lastView} holds the members of its last view, and is empty if it
     * was never in a view.
     */
    void ended(MemberId incarnation, Event.How how, List<Member> lastView) {
        if (how == Event.How.CRASHED) {
            gone.add(incarnation);
            return;
        }
        if (how == Event.How.LEFT) {
            gone.add(incarnation);
            dissolved |= !lastView.isEmpty() && lastView.stream().allMatch(member -> gone.contains(member.id()));
        }
    }

    /**
     * Returns true if the group has ceased to exist for a legitimate reason, and no node is active. There are two such
     * cases:
     *
     * <ul>
     *   <li>All members of a view have left or died, and the last of them left at its own request. Members that were
     *       excluded earlier cannot revive the group. This case is accepted only in a run with faults that exclude
     *       members.
     *   <li>The last members gave up because a module was missing, and the only node that may bootstrap the group again
     *       was told to leave.
     * </ul>
     */
    boolean isDissolved(List<SimNode> alive) {
        boolean abandoned = schedule.faults().stream().anyMatch(timed -> timed.fault() instanceof Fault.Replace)
                && alive.stream().noneMatch(node -> node.group().self().name().equals(RandomSchedules.name(0)));
        return (dissolved && maySuspectFalsely || abandoned) && alive.stream().noneMatch(SimNode::isActive);
    }

    /** Returns true if no member is active, and the remaining members of the newest view are allowed to block. */
    boolean isBlocked(List<SimNode> alive) {
        List<View> stuck = alive.stream()
                .filter(n -> n.group().state() == Group.State.BLOCKED)
                .map(n -> n.group().view())
                .toList();
        if (survival.isPresent()) {
            return alive.stream().noneMatch(SimNode::isActive)
                    && !stuck.isEmpty()
                    && survival.get().mayStall(left(alive));
        }
        long newest = stuck.stream().mapToLong(View::number).max().orElse(-1);
        return !stuck.isEmpty()
                && alive.stream().noneMatch(SimNode::isActive)
                && stuck.stream().filter(view -> view.number() == newest).allMatch(view -> forbids(view, alive));
    }

    /**
     * Returns true if any submission was acknowledged that must survive the death of its sender. A durable group may be
     * bootstrapped again only while this is false.
     *
     * <p>Apart from that, a group may be bootstrapped again if all members that had its log have died or been excluded,
     * or if their ports were closed for a transport update when the first seed looked for them.
     */
    static boolean isPromised(History history) {
        return history.all(Event.Settled.class).stream()
                .anyMatch(settled -> settled.outcome() instanceof Outcome.Done
                        && settled.tag().level() != Delivery.BEST_EFFORT);
    }

    private static List<SurvivalPolicy.Left> left(List<SimNode> alive) {
        return alive.stream()
                .filter(n -> n.group().state() == Group.State.BLOCKED)
                .map(n -> new SurvivalPolicy.Left(
                        n.group().self(), n.group().view(), Set.of(), n.group().statistics()))
                .toList();
    }

    private boolean forbids(View view, List<SimNode> alive) {
        List<Member> present = view.members().stream()
                .filter(m -> alive.stream().anyMatch(n -> n.group().self().equals(m.id())))
                .toList();
        return switch (view.policy()) {
            case LAST_SURVIVOR -> false;
            case MAJORITY ->
                present.size() < majorityOf(view.size()) && (mayHaveBeenLeftBehind() || mayHaveContinued(view));
            case STATIC -> {
                long named = present.stream()
                        .filter(m -> view.quorumOf().contains(m.name()))
                        .count();
                yield named < majorityOf(view.quorumOf().size()) && present.size() < view.size();
            }
        };
    }

    /**
     * Returns true if the schedule may prevent the last member from continuing alone. That member normally continues
     * when the crashes of the other members are reported. It must not if those members may have continued without it,
     * or if too few members hold each block.
     */
    private boolean mayHaveBeenLeftBehind() {
        return schedule.settings().containsKey(RESILIENCE)
                || schedule.faults().stream().anyMatch(timed -> timed.fault() instanceof Fault.Kill);
    }

    /**
     * Returns true if so many members of this view have lost their files that they may have continued without the other
     * members. They may then have admitted a node that no other member knows, and acknowledged entries that only that
     * node still has. If fewer members have lost their files, the remaining files would reveal this, because a member
     * records each exclusion and admission on disk beforehand.
     */
    private boolean mayHaveContinued(View view) {
        long known = view.members().stream()
                .filter(member -> !withoutFiles.contains(member.id()))
                .count();
        return known < majorityOf(view.size());
    }

    private static int majorityOf(int n) {
        return n / 2 + 1;
    }
}
