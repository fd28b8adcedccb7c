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
 * Distinguishes a group that legitimately stalls at the end of a {@link ClusterSim} run from one that fails to
 * continue: the policy must not allow the remaining members to continue, or all members must have left, each at its own
 * request.
 */
final class LivenessCheck {

    private static final String RESILIENCE = "resilience";

    private final Schedule schedule;
    private final Optional<SurvivalPolicy> survival;
    /** Left at their own request, or crashed. */
    private final Set<MemberId> gone = new HashSet<>();
    /** Died, and their files were lost or replaced. */
    private final Set<MemberId> withoutFiles = new HashSet<>();

    private boolean maySuspectFalsely;
    private boolean dissolved;

    LivenessCheck(Schedule schedule, Optional<SurvivalPolicy> survival) {
        this.schedule = schedule;
        this.survival = survival;
    }

    /** From now on suspicion may be wrong, or right without proof. */
    void allowFalseSuspicion() {
        maySuspectFalsely = true;
    }

    /** The files of a node that does not run were lost or replaced. */
    void lostFiles(String node) {
        gone.stream().filter(incarnation -> incarnation.name().equals(node)).forEach(withoutFiles::add);
    }

    /** Whether a node has come back that can't say who else had the group's state. */
    boolean hasLostFiles() {
        return !withoutFiles.isEmpty();
    }

    /** An incarnation ended in this view; empty if it never was in one. */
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
     * All members of a view left or died, the last of them left as the last member, and with them the group ended. No
     * member that was excluded from it can bring it back; but only in a run with faults that exclude members. The same
     * holds when no member is left at all, since the last ones gave up for lack of a module, and the one node that may
     * bootstrap the group again was told to leave.
     */
    boolean isDissolved(List<SimNode> alive) {
        boolean abandoned = schedule.faults().stream().anyMatch(timed -> timed.fault() instanceof Fault.Replace)
                && alive.stream().noneMatch(node -> node.group().self().name().equals(RandomSchedules.name(0)));
        return (dissolved && maySuspectFalsely || abandoned) && alive.stream().noneMatch(SimNode::isActive);
    }

    /** No member continues, and the remaining members of the newest view may not. */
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
     * Whether any submission was acknowledged that survives the death of its sender. A group may be bootstrapped again
     * if all who knew its log have died or been excluded, or if their ports were closed when the first seed looked for
     * them, since their transports were being updated; if logs are on disk, only as long as this is false.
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
     * The last member continues when the deaths of the others are reported, unless these had continued without it, or
     * too few hold each block.
     */
    private boolean mayHaveBeenLeftBehind() {
        return schedule.settings().containsKey(RESILIENCE)
                || schedule.faults().stream().anyMatch(timed -> timed.fault() instanceof Fault.Kill);
    }

    /**
     * Whether so many members of this view have lost their files that they may have continued without the others, let
     * in a node that nobody else knows, and acknowledged what only that node still has. With fewer, the files of the
     * rest would show it: a member records whom it leaves out and whom it lets in before it does so.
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
