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
 * Decides whether a node bootstraps its group, waits, continues with its own copy of the state, or gives that copy up
 * and joins another node. The functions are pure: their callers collect the descriptions of the copies, and carry out
 * the decision. See {@code docs/internals/recovery-policy.md}.
 */
public final class RecoveryPolicy {

    private RecoveryPolicy() {}

    /** The action that the policy prescribes for a node. */
    public enum Action {
        /** The node waits until more nodes have answered. */
        WAIT,
        /** The node starts a new group. */
        BOOTSTRAP,
        /** The node continues the group with its own copy of the state. */
        CONTINUE,
        /** The node receives the state from another node, as soon as that node can admit it. */
        JOIN,
        /** The node does nothing until an operator intervenes. */
        REFUSE
    }

    /**
     * The action that a node has to take, and the reason for it.
     *
     * @param node the name of the other node that caused the decision; empty if there is none
     * @param why an explanation for the operator; empty if the caller has to supply the details
     */
    public record Decision(Action action, String node, String why) {

        Decision(Action action) {
            this(action, "", "");
        }

        /** Returns the reason if the action is {@link Action#REFUSE}, and otherwise empty. */
        public Optional<String> refusal() {
            return action == Action.REFUSE ? Optional.of(why) : Optional.empty();
        }

        /** Returns true if the node has to give up its own copy and join another node. */
        public boolean yields() {
            return action == Action.JOIN;
        }
    }

    /**
     * Decides what a node does, given its own copy of the state and the copies of other nodes.
     *
     * @param self the node's name
     * @param others the copies of the nodes that have answered, by name. A member includes the members of its own side
     *     only for a forced change
     * @param force present if the node need not wait for nodes that have not answered, or for a majority
     */
    public static Decision decide(
            String self, StateCopy own, Map<String, StateCopy> others, Unheard unheard, Optional<Force> force) {
        boolean insists = force.equals(Optional.of(Force.EVEN_IF_ORDERING));
        if (insists && own.kind() == Kind.RETAINED) {
            return new Decision(Action.CONTINUE);
        }
        Map<String, StateCopy> all = new TreeMap<>(others);
        all.put(self, own);
        // Among equal copies, the node whose name sorts first wins. Members need no such tie-breaker, because only one
        // member makes the decision.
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

    /** Decides what a node does when it meets a single other node. */
    public static Decision decide(StateCopy own, String name, StateCopy other) {
        return decide("", own, Map.of(name, other), Unheard.NOBODY, Optional.empty());
    }

    private static boolean hasGroup(StateCopy copy) {
        return copy.isMember() || copy.kind() == Kind.LOG;
    }

    /**
     * Decides what a member, or a node with a log, does when it meets a member of another side. A durable copy never
     * yields to another timeline.
     */
    private static Decision decideMerge(StateCopy own, String name, StateCopy other) {
        if (own.kind() == Kind.LOG && own.timeline() != other.timeline() && !isObsoleteLog(own, other)) {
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

    /**
     * Returns true if a node has nothing but a log from before the group's change to memory, so that the member's copy
     * includes all of its entries. The timelines may differ, because a group in memory gets a new one whenever it
     * continues automatically. So both copies must state their {@linkplain StateCopy#withOrigin origin}.
     */
    public static boolean isObsoleteLog(StateCopy log, StateCopy member) {
        return log.kind() == Kind.LOG
                && !member.isDurable()
                && log.side().isPresent()
                && log.side().map(Side::origin).equals(member.side().map(Side::origin))
                && Timelines.forces(log.timeline()) == Timelines.forces(member.timeline())
                && log.epoch() <= member.epoch()
                && log.index() <= member.index();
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

    /** Decides what a member, or a node with a log, does when none of the nodes that it meets is a member. */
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

    /**
     * Lets the node with the best copy continue or bootstrap the group, once it is certain that no better copy exists.
     * Until then the node waits, and every other node joins it.
     */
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

    /**
     * Returns true if the second copy supersedes the first, because an operator has forced the group to continue
     * without the first copy.
     */
    public static boolean isSuperseded(StateCopy copy, StateCopy other) {
        return Timelines.forces(other.timeline()) > Timelines.forces(copy.timeline());
    }

    /** Returns true if the first copy is strictly better than the second. Of two copies, at most one prevails. */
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
        // Each node with retained state decides for itself, so retained copies need a total order. The index is
        // compared first, because not every copy has an undelivered tail.
        if (byIndex != 0) {
            return byIndex > 0;
        }
        return byTail == 0 ? one.tail().size() > other.tail().size() : byTail > 0;
    }

    /**
     * Finds another node that the prevailing copy should defer to, because that node's copy and undelivered tail hold
     * all entries of the prevailing copy, and more. Returns empty if there is none, or if a copy without a tail could
     * then prevail over both.
     *
     * @param tail the progress of the own copy's undelivered tail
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

    /**
     * Returns a comparator that sorts the better side of a partition first. A blocked side loses, because it can't
     * admit the members of the other side.
     */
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
     * Returns the bits that mark in which views a side lacked a majority, aligned so that two sides can be compared.
     * The oldest view that had a majority on only one side then decides, regardless of which members fail later.
     */
    private static long minorities(Side side, long newestView) {
        long behind = newestView - side.number();
        return behind < Long.SIZE ? side.minorities() << behind : 0;
    }

    private static Side side(StateCopy copy) {
        return copy.side().orElseThrow();
    }
}
