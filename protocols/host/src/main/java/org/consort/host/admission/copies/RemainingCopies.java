package org.consort.host.admission.copies;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.View;
import org.consort.host.admission.policy.RecoveryPolicy;
import org.consort.host.admission.policy.RecoveryPolicy.Action;
import org.consort.host.admission.policy.RecoveryPolicy.Decision;
import org.consort.host.admission.policy.Unheard;
import org.consort.host.base.wire.JoinRequest;
import org.consort.host.base.wire.StateCopy;
import org.consort.host.kernel.context.End;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.membership.PeerLinks;
import org.consort.host.kernel.membership.PeerSummary;
import org.consort.host.kernel.state.GroupState;
import org.consort.host.retained.RetainedState;

/**
 * Lets a blocked in-memory group continue automatically when the reachable members have all remaining copies of its
 * state: every other node that may have had it asks to join, and has none. Waiting for them could bring nothing back.
 * See {@code docs/internals/adr/0041-retained-state.md}. Group's thread.
 */
public final class RemainingCopies {

    private static final int LIMIT = 256;
    /** With a majority in reach, the protocol nearly always continues by itself. */
    private static final int MAJORITY_FACTOR = 4;

    /** Receives the decisions. */
    public interface Listener {
        /** All nodes have to ask once more, also joiners that were accepted before and wait for dead members. */
        void onLastRound();

        /** No other node can have the group's state, and this member is the one that has to continue the group. */
        void onlyCopiesRemain();
    }

    private final MemberContext context;
    private final GroupState state;
    private final RetainedState retained;
    private final PeerLinks peers;
    private final Listener listener;
    private final Map<String, Asking> asking = new HashMap<>();
    /** Names of those that have asked in this round. */
    private final Set<String> confirmed = new HashSet<>();
    /** A round ends when something new is learned. Requests repeat its number, since old ones can arrive late. */
    private long round;

    private final long quietNanos;
    private boolean hasMajority;
    /** When the group last had enough members, or something new was learned. */
    private long changedNanos;
    /**
     * Whether all have to ask once more. If they do, nothing has changed for so long that no crash report can help any
     * more.
     */
    private boolean isLastRound;

    /**
     * A node without the group's state.
     *
     * @param others see {@link JoinRequest#others}
     */
    private record Asking(MemberId id, Set<String> others, StateCopy copy) {}

    public RemainingCopies(
            MemberContext context, GroupState state, RetainedState retained, PeerLinks peers, Listener listener) {
        this.context = context;
        this.state = state;
        this.retained = retained;
        this.peers = peers;
        this.listener = listener;
        this.round = context.environment().random() >>> 2;
        this.quietNanos = 2 * context.settings().timing().suspicionNanos();
    }

    /** A node asks this member to admit it. */
    public void asked(JoinRequest request, long nowNanos) {
        MemberId id = request.joiner().id();
        if (asking.size() >= LIMIT) {
            asking.keySet().retainAll(mayHaveState());
        }
        if (!context.isServing() || request.copy().isDurable() || asking.size() >= LIMIT) {
            asking.remove(id.name());
            return;
        }
        Asking now = new Asking(id, Set.copyOf(request.others()), request.copy());
        if (!now.equals(asking.put(id.name(), now))) {
            confirmed.remove(id.name());
            if (mayHaveState().contains(id.name())) {
                // It may have had the state until now, and have given it to nodes that had none when they asked.
                change(nowNanos);
            }
        } else if (request.round() == round) {
            confirmed.add(id.name());
        }
    }

    private void change(long nowNanos) {
        changedNanos = nowNanos;
        isLastRound = false;
        nextRound();
    }

    private void nextRound() {
        confirmed.clear();
        round++;
    }

    /** What the requests have to repeat. */
    public long round() {
        return round;
    }

    /**
     * Names of all other nodes that may have had the group's state: those that this one knows, and those that they
     * remember.
     */
    private Set<String> mayHaveState() {
        Set<String> names = new TreeSet<>();
        Deque<String> next = new ArrayDeque<>(state.otherNames());
        while (!next.isEmpty()) {
            String name = next.remove();
            if (!name.equals(context.self().name()) && names.add(name) && asking.containsKey(name)) {
                next.addAll(asking.get(name).others());
            }
        }
        return names;
    }

    /** Those of them that are not in this member's view and have not returned. */
    public Set<String> unheard() {
        Set<String> names = mayHaveState();
        names.removeIf(name -> state.view().member(name).isPresent() || asking.containsKey(name));
        return names;
    }

    /** Whether the group can't continue, and no other node can have its state. */
    public boolean noOtherNodeHasState() {
        return isBlocked() && decide().action() != Action.WAIT;
    }

    private Map<String, StateCopy> copies() {
        Map<String, StateCopy> copies = new HashMap<>();
        asking.forEach((name, node) -> copies.put(name, node.copy()));
        return copies;
    }

    private Decision decide() {
        Set<String> unheard = mayHaveState();
        unheard.removeIf(name -> isReachable(name) || hasNoState(name));
        return RecoveryPolicy.decide(
                context.self().name(), state.describe(), copies(), new Unheard(unheard, Set.of()), Optional.empty());
    }

    /**
     * If all members are in reach, the protocol continues. A static policy names the nodes without which nobody may
     * continue.
     */
    private boolean isBlocked() {
        return !state.isDurable()
                && !state.forceable().isEmpty()
                && state.view().policy() != View.Policy.STATIC
                && !state.view().members().stream().allMatch(this::isReachable);
    }

    private boolean isMajority() {
        View view = state.view();
        return 2 * view.members().stream().filter(this::isReachable).count() > view.size();
    }

    private boolean isReachable(Member member) {
        return member.id().equals(context.self()) || isReachable(member.name());
    }

    private boolean isReachable(String name) {
        return state.view()
                .member(name)
                .map(Member::id)
                .flatMap(peers::find)
                .filter(peer -> peer.isOutboundUp() && !peer.isGone() && !peer.isSuspected())
                .isPresent();
    }

    /**
     * A node that remembers nobody can't say who else was in the group. One that was in it, but says that it was in
     * none, has lost its files.
     */
    private boolean hasNoState(String name) {
        Optional<Set<String>> others =
                Optional.ofNullable(asking.get(name)).map(Asking::others).filter(known -> !known.isEmpty());
        return others.isPresent()
                && confirmed.contains(name)
                && (state.view().member(name).isEmpty() || !others.get().equals(Set.of(name)));
    }

    /** Names of the members that are back without the group's state, but can't say who else may have it. */
    public Set<String> withoutFiles() {
        Set<String> names = new TreeSet<>(confirmed);
        names.removeIf(name -> !asking.containsKey(name) || hasNoState(name));
        return names;
    }

    /** At every tick of a member. */
    public void tick(long nowNanos) {
        boolean was = hasMajority;
        boolean isBlocked = isBlocked();
        hasMajority = !isBlocked || isMajority();
        if (!isBlocked) {
            asking.clear();
        }
        if (!isBlocked || was != hasMajority) {
            change(nowNanos);
        } else if (nowNanos - changedNanos < (hasMajority ? MAJORITY_FACTOR : 1) * quietNanos) {
            return;
        } else if (!isLastRound) {
            isLastRound = true;
            nextRound();
            listener.onLastRound();
        } else if (noOtherNodeHasState() && isInitiator()) {
            continueOrYield(nowNanos);
        } else {
            context.statusChanged();
        }
    }

    private void continueOrYield(long nowNanos) {
        Decision decision = decide();
        change(nowNanos);
        Optional<String> better = decision.yields()
                ? Optional.of(decision.why())
                : RecoveryPolicy.longerLog(
                                state.describe(), state.undeliveredTail().progress(), copies())
                        .map(node -> node.getKey() + " has retained more of the log");
        if (better.isPresent()) {
            retained.retain(state, state.view().timeline());
            context.finish(End.EXCLUDED, better.get() + "; this member yields to it and rejoins");
        } else {
            listener.onlyCopiesRemain();
        }
    }

    /**
     * One member has to begin: if two continued alone, one of them would have to give up what it has ordered since. It
     * is the oldest of those that are in the newest view, since others may not know all members.
     */
    private boolean isInitiator() {
        long newest = state.view().members().stream()
                .filter(this::isReachable)
                .mapToLong(this::viewNumber)
                .max()
                .orElse(0);
        return state.view().members().stream()
                .filter(member -> isReachable(member) && viewNumber(member) == newest)
                .findFirst()
                .filter(member -> member.id().equals(context.self()))
                .isPresent();
    }

    /** The number of the view that a member is in, as far as it has reported. */
    private long viewNumber(Member member) {
        return peers.find(member.id())
                .map(PeerSummary::viewNumber)
                .orElse(state.view().number());
    }
}
