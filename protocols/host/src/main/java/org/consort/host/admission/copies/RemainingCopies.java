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
 * Lets a blocked in-memory group continue automatically when its reachable members hold all remaining copies of the
 * state. That is the case when every other node that may have had the state has asked to join and has reported that it
 * has none, so that waiting longer could not recover any data. See {@code docs/internals/adr/0041-retained-state.md}.
 * Runs on the group's thread.
 */
public final class RemainingCopies {

    private static final int LIMIT = 256;
    /**
     * The factor by which the waiting time grows while a majority is reachable, because the protocol then nearly always
     * recovers by itself.
     */
    private static final int MAJORITY_FACTOR = 4;

    /** Is notified of the steps that this member has to take to continue the blocked group. */
    public interface Listener {
        /**
         * Called when the final round begins, in which every node has to repeat its join request. That includes joiners
         * that were accepted earlier and are waiting for dead members.
         */
        void onLastRound();

        /**
         * Called when no other node can have the group's state, and this member is responsible for continuing the
         * group.
         */
        void onlyCopiesRemain();
    }

    private final MemberContext context;
    private final GroupState state;
    private final RetainedState retained;
    private final PeerLinks peers;
    private final Listener listener;
    private final Map<String, Asking> asking = new HashMap<>();
    /** The names of the nodes that have repeated their join request with the number of the current round. */
    private final Set<String> confirmed = new HashSet<>();
    /**
     * The number of the current round. A new round begins whenever new information arrives. Join requests echo the
     * number, because stale requests can arrive late.
     */
    private long round;

    private final long quietNanos;
    private boolean hasMajority;
    /** The time at which the group last had enough members, or new information last arrived. */
    private long changedNanos;
    /**
     * True during the final round, in which every node has to repeat its join request. That round begins when nothing
     * has changed for so long that no crash report can unblock the group any more.
     */
    private boolean isLastRound;

    /**
     * A node that has asked to join, with what it has reported about its former members and its copy of the state.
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

    /** Records a join request that this member has received. */
    public void asked(JoinRequest request, long nowNanos) {
        MemberId id = request.joiner().id();
        if (asking.size() >= LIMIT) {
            asking.keySet().retainAll(mayHaveState());
        }
        StateCopy copy = context.isServing() && RecoveryPolicy.isObsoleteLog(request.copy(), state.describeWithOrigin())
                ? StateCopy.NONE
                : request.copy();
        if (!context.isServing() || copy.isDurable() || asking.size() >= LIMIT) {
            asking.remove(id.name());
            return;
        }
        Asking now = new Asking(id, Set.copyOf(request.others()), copy);
        if (!now.equals(asking.put(id.name(), now))) {
            confirmed.remove(id.name());
            if (mayHaveState().contains(id.name())) {
                // Starts a new round. The node may have had the state until now, and may have passed it to nodes that
                // had none when they sent their requests.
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

    /** Returns the number of the current round, which join requests have to echo. */
    public long round() {
        return round;
    }

    /**
     * Returns the names of all other nodes that may have had the group's state: the nodes that this member knows, and,
     * transitively, the nodes that they name in their join requests.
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

    /**
     * Returns the names of the nodes that may have had the group's state, are not in this member's view, and have not
     * asked to join.
     */
    public Set<String> unheard() {
        Set<String> names = mayHaveState();
        names.removeIf(name -> state.view().member(name).isPresent() || asking.containsKey(name));
        return names;
    }

    /** Returns true if the group is blocked and no node other than the reachable members can have its state. */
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
     * Returns true if this in-memory group is blocked in a way that this class may resolve. That is not so if all
     * members are reachable, because the protocol then recovers by itself, or under the static policy, which names the
     * nodes without which the group must not continue.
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
     * Returns true if the named node has credibly confirmed in this round that it has no state. A node that remembers
     * no other members does not count, because it can't report who else was in the group. Neither does a member that
     * claims never to have been in the group, because it has lost its files.
     */
    private boolean hasNoState(String name) {
        Optional<Set<String>> others =
                Optional.ofNullable(asking.get(name)).map(Asking::others).filter(known -> !known.isEmpty());
        return others.isPresent()
                && confirmed.contains(name)
                && (state.view().member(name).isEmpty() || !others.get().equals(Set.of(name)));
    }

    /**
     * Returns the names of the members that have returned without the group's state, but can't report which other nodes
     * may have it.
     */
    public Set<String> withoutFiles() {
        Set<String> names = new TreeSet<>(confirmed);
        names.removeIf(name -> !asking.containsKey(name) || hasNoState(name));
        return names;
    }

    /**
     * Advances the rounds while the group is blocked, and continues the group once no other node can have its state.
     * Called at every tick while this node is a member.
     */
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
     * Returns true if this member is responsible for continuing the group. Only one member may do so: if two continued
     * separately, one would have to discard the entries that it has ordered since. The oldest reachable member that is
     * in the newest view is chosen, because members in older views may not know all members.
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

    /** Returns the number of the latest view that the given member has reported to be in. */
    private long viewNumber(Member member) {
        return peers.find(member.id())
                .map(PeerSummary::viewNumber)
                .orElse(state.view().number());
    }
}
