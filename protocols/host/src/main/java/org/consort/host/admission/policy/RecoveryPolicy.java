package org.consort.host.admission.policy;

import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.consort.Force;
import org.consort.host.admission.policy.Unheard.Doubt;
import org.consort.host.base.wire.StateCopy;
import org.consort.host.base.wire.StateCopy.Kind;
import org.consort.host.base.wire.StateCopy.Side;
import org.consort.spi.Timelines;

/**
 * Decides whether a node bootstraps its group, waits, continues with its own copy of the state, or gives that copy up.
 * The functions are pure: their callers collect the copies, and carry out the decision. See
 * {@code docs/internals/recovery-policy.md}.
 */
public final class RecoveryPolicy {

    private RecoveryPolicy() {}

    /** What a node does. */
    public enum Action {
        /** Nothing, until more nodes have answered. */
        WAIT,
        /** Starts a new group. */
        BOOTSTRAP,
        /** Continues the group with its own copy. */
        CONTINUE,
        /** Gets the state from another node, as soon as that node can admit it. */
        JOIN,
        /** Nothing, until an operator acts. */
        REFUSE
    }

    /**
     * What a node does, and why.
     *
     * @param node the other node that is the reason; empty if there is none
     * @param why for the operator; empty if the caller has to supply the details
     */
    public record Decision(Action action, String node, String why) {

        Decision(Action action) {
            this(action, "", "");
        }

        /** The reason, if the action is {@link Action#REFUSE}. */
        public Optional<String> refusal() {
            return action == Action.REFUSE ? Optional.of(why) : Optional.empty();
        }

        /** Whether the node gives up its copy. */
        public boolean yields() {
            return action == Action.JOIN;
        }
    }

    /**
     * Decides for one node.
     *
     * @param self its name
     * @param others the copies of the nodes that have answered, by name. A member includes those on its own side only
     *     for a forced change
     * @param force present if the node need not wait for unheard nodes, or for a majority
     */
    public static Decision decide(
            String self, StateCopy own, Map<String, StateCopy> others, Unheard unheard, Optional<Force> force) {
        boolean insists = force.equals(Optional.of(Force.EVEN_IF_ORDERING));
        if (insists && own.kind() == Kind.RETAINED) {
            return new Decision(Action.CONTINUE);
        }
        Map<String, StateCopy> all = new TreeMap<>(others);
        all.put(self, own);
        // Among equal copies, the first name wins. Members need no such rule, because only one of them decides.
        Map.Entry<String, StateCopy> best = Map.entry(self, hasGroup(own) ? own : StateCopy.NONE);
        for (Map.Entry<String, StateCopy> node : all.entrySet()) {
            String name = node.getKey();
            StateCopy copy = node.getValue();
            if (hasGroup(copy) && !hasGroup(own)) {
                return new Decision(
                        Action.JOIN,
                        name,
                        "the group may be at " + name + ", and this node joins as soon as it is admitted");
            } else if (force.isPresent() && !insists && copy.kind() == Kind.ACTIVE) {
                return new Decision(
                        Action.REFUSE,
                        name,
                        "the protocol is not stuck: it is still ordering at " + name
                                + ". Change the stack without force, or add --insist (in Java, Force.EVEN_IF_ORDERING), which"
                                + " loses what only unreachable members have");
            } else if (force.isEmpty() && copy.isMember() && !name.equals(self)) {
                return decideMerge(own, name, copy);
            } else if (prevails(copy, best.getValue())) {
                best = node;
            }
        }
        if (force.isPresent() && own.kind() == Kind.RETAINED) {
            best = longerLog(best.getValue(), best.getValue().tail(), all).orElse(best);
        }
        String winner = best.getKey().equals(self) ? "" : best.getKey();
        return hasGroup(own) && force.isEmpty()
                ? withoutQuorum(own, others, unheard, winner)
                : choose(own, winner, best.getValue(), force.isPresent() ? Unheard.NOBODY : unheard);
    }

    /** Decides for a node that meets one other node. */
    public static Decision decide(StateCopy own, String name, StateCopy other) {
        return decide("", own, Map.of(name, other), Unheard.NOBODY, Optional.empty());
    }

    private static boolean hasGroup(StateCopy copy) {
        return copy.isMember() || copy.kind() == Kind.LOG;
    }

    /**
     * A member, or a node with a log, meets a member of another side. A durable copy never yields to another timeline.
     */
    private static Decision decideMerge(StateCopy own, String name, StateCopy other) {
        if (own.kind() == Kind.LOG && own.timeline() != other.timeline()) {
            return new Decision(
                    Action.REFUSE,
                    name,
                    "the running group is not the one whose log this node has: it was bootstrapped again, perhaps by a"
                            + " node that had lost its log, or it has changed to a stack in memory. To use this log, stop"
                            + " that group and start the nodes that have the log; a group in memory then loses its state."
                            + " To join that group, move the folder log-GROUP away, but only if nobody needs its contents");
        }
        if (own.isMember() && areSeparateGroups(own, other)) {
            return new Decision(
                    Action.REFUSE,
                    name,
                    "another group with this name is running, with " + name
                            + ": neither yields, because both have their own entries or logs on disk (CONSORT-H209"
                            + " in the log says what to do)");
        }
        if (own.isMember() && !prevails(other, own)) {
            return new Decision(Action.CONTINUE);
        }
        return new Decision(Action.JOIN, name, "another part of the group, with " + name + ", takes precedence");
    }

    private static boolean areSeparateGroups(StateCopy own, StateCopy other) {
        Side ours = own.side().orElseThrow();
        Side theirs = other.side().orElseThrow();
        return own.isDurable()
                || other.isDurable() && !prevails(other, own)
                || ours.origin() != theirs.origin()
                        && ours.entries() > 0
                        && (theirs.entries() > 0 || isSuperseded(own, other));
    }

    /** A member, or a node with a log, meets only nodes that are not members. */
    private static Decision withoutQuorum(
            StateCopy own, Map<String, StateCopy> others, Unheard unheard, String winner) {
        boolean meetsLog = others.values().stream().anyMatch(copy -> copy.kind() == Kind.LOG);
        if (own.kind() == Kind.ACTIVE) {
            return new Decision(Action.CONTINUE);
        } else if (own.isDurable() || meetsLog || !unheard.equals(Unheard.NOBODY)) {
            return new Decision(Action.WAIT);
        }
        return winner.isEmpty()
                ? new Decision(Action.CONTINUE)
                : new Decision(Action.JOIN, winner, winner + " has retained newer state");
    }

    /** The node with the best copy continues or bootstraps the group, once no better copy can exist. */
    private static Decision choose(StateCopy own, String winner, StateCopy best, Unheard unheard) {
        Optional<Doubt> doubt = unheard.doubts().stream()
                .filter(each -> each.concernsAll || own.kind() == Kind.BOOTSTRAP_NODE)
                .sorted()
                .findFirst();
        if (!winner.isEmpty() && best.exists()) {
            return new Decision(
                    Action.JOIN,
                    winner,
                    winner + " has retained the group's state, and continues with it once all nodes that may have"
                            + " newer state have answered. Start those nodes. Only if they never return,"
                            + " force the group at the node that has retained the state");
        } else if (!unheard.nodes().isEmpty()) {
            String names = String.join(", ", new TreeSet<>(unheard.nodes()));
            return new Decision(
                    Action.WAIT,
                    "",
                    "this node waits for " + names + ", which may still have the group's state: start them");
        } else if (doubt.isPresent() || own.kind() == Kind.NONE) {
            return new Decision(Action.WAIT, "", doubt.map(each -> each.why).orElse(""));
        } else if (!winner.isEmpty()) {
            return new Decision(
                    Action.JOIN,
                    winner,
                    "both this node and " + winner + " are first in their own seed lists, and the latter bootstraps the"
                            + " group: give all nodes the same seeds in the same order");
        }
        return new Decision(own.exists() ? Action.CONTINUE : Action.BOOTSTRAP);
    }

    /** Whether an operator has forced the group to continue without the first copy. */
    public static boolean isSuperseded(StateCopy copy, StateCopy other) {
        return Timelines.forces(other.timeline()) > Timelines.forces(copy.timeline());
    }

    /** Whether the first copy is better than the second. Of two copies, at most one prevails. */
    public static boolean prevails(StateCopy one, StateCopy other) {
        if (!one.exists() || !other.exists()) {
            return one.kind().compareTo(other.kind()) > 0;
        } else if (Timelines.forces(one.timeline()) != Timelines.forces(other.timeline())) {
            return isSuperseded(other, one);
        } else if (one.side().isPresent() && other.side().isPresent()) {
            return bySide(Math.max(side(one).number(), side(other).number())).compare(one, other) < 0;
        }
        int order = Long.compare(one.epoch(), other.epoch());
        if (order != 0) {
            return order > 0;
        }
        int byIndex = Long.compare(one.index(), other.index());
        int byTail = compareTails(one.tail(), other.tail());
        if (one.kind() != Kind.RETAINED || other.kind() != Kind.RETAINED) {
            return byTail == 0 ? byIndex > 0 : byTail > 0;
        }
        // Each of these nodes decides for itself, so they need a total order. Not all of them have a tail.
        if (byIndex != 0) {
            return byIndex > 0;
        }
        return byTail == 0 ? one.tail().size() > other.tail().size() : byTail > 0;
    }

    /**
     * For the copy that prevails: another node whose copy and tail hold all of its entries, and more. Empty if a copy
     * without a tail could then prevail over both.
     *
     * @param tail the progress of the own copy
     */
    public static Optional<Map.Entry<String, StateCopy>> longerLog(
            StateCopy own, List<Long> tail, Map<String, StateCopy> others) {
        Predicate<StateCopy> isComparable = copy -> copy.timeline() == own.timeline()
                && copy.epoch() == own.epoch()
                && !copy.tail().isEmpty();
        Map<String, StateCopy> byName = new TreeMap<>(others);
        return byName.entrySet().stream()
                .filter(node -> isComparable.test(node.getValue())
                        && compareTails(node.getValue().tail(), tail) > 0)
                .max(Comparator.comparing(node -> node.getValue().tail(), RecoveryPolicy::compareTails))
                .filter(node ->
                        others.values().stream().allMatch(isComparable.or(copy -> prevails(node.getValue(), copy))));
    }

    private static int compareTails(List<Long> one, List<Long> other) {
        int order = 0;
        for (int i = 0; order == 0 && i < Math.min(one.size(), other.size()); i++) {
            order = one.get(i).compareTo(other.get(i));
        }
        return order;
    }

    /** The better side comes first. A blocked side loses, because it can admit nobody. */
    private static Comparator<StateCopy> bySide(long newestView) {
        return Comparator.comparing((StateCopy copy) -> side(copy).entries() == 0)
                .thenComparing(copy -> copy.kind() == Kind.BLOCKED)
                .thenComparing(copy -> minorities(side(copy), newestView), Long::compareUnsigned)
                .thenComparingInt(copy -> -side(copy).size())
                .thenComparingInt(copy -> side(copy).oldest())
                .thenComparing(StateCopy::timeline, Long::compareUnsigned)
                .thenComparing(copy -> side(copy).digest(), Long::compareUnsigned);
    }

    /**
     * The oldest view that kept a majority on only one side decides. That never changes, whichever members fail later.
     */
    private static long minorities(Side side, long newestView) {
        long behind = newestView - side.number();
        return behind < Long.SIZE ? side.minorities() << behind : 0;
    }

    private static Side side(StateCopy copy) {
        return copy.side().orElseThrow();
    }
}
