package org.consort.host.admission.merge;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Supplier;
import org.consort.Group.Condition;
import org.consort.MemberId;
import org.consort.View;
import org.consort.host.admission.policy.RecoveryPolicy;
import org.consort.host.admission.policy.RecoveryPolicy.Action;
import org.consort.host.admission.policy.RecoveryPolicy.Decision;
import org.consort.host.base.metrics.Conditions;
import org.consort.host.base.wire.Heartbeat;
import org.consort.host.base.wire.StateCopy;
import org.consort.host.base.wire.StateCopy.Kind;
import org.consort.host.kernel.context.End;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.context.MembershipListener;
import org.consort.host.kernel.log.Lineage;
import org.consort.host.kernel.log.ModelStandIn;
import org.consort.host.kernel.membership.Heartbeats.Reply;
import org.consort.host.kernel.membership.PeerSummary;
import org.consort.host.kernel.state.GroupState;
import org.consort.host.retained.RetainedState;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.ByteReader;
import org.slf4j.Logger;

/**
 * Merges network partitions when this member meets another side of its group: members that have continued without it,
 * or that are on a different timeline. The side that does not prevail asks for permission, and then yields and rejoins.
 * A member that grants the permission promises not to yield to the requester's timeline, so that the two sides can't
 * both give up their state. Members with logs on disk never yield; see
 * {@link org.consort.host.durable.recovery.Replicas}. Runs on the group's thread.
 */
public final class PartitionMerge implements MembershipListener {

    private static final Logger LOG = PlainTextLogger.of(PartitionMerge.class);
    /**
     * For how many suspicion timeouts a warning about another group or denied access stays in effect. The seeds are
     * probed twice in that time.
     */
    private static final long WARNING_FACTOR = 20;

    private static final long PROMISE_FACTOR = 5;

    /** The maximum number of other groups, and of other sides, that are tracked at once. */
    private static final int GROUP_LIMIT = 256;

    private final MemberContext context;
    private final GroupState state;
    private final RetainedState retained;
    private final Supplier<StateCopy> ownSide;
    private final long suspicionNanos;
    private final Map<Long, Long> promises = new HashMap<>();
    private final Set<Long> warnedOf = new HashSet<>();

    private long approachDueNanos;
    private final Conditions.Source otherGroup;
    private String denial = "";
    private long deniedUntilNanos = Long.MIN_VALUE;
    /** The time at which this member last met a separate group with the same name. */
    private long metNanos;

    /** @param ownSide describes this member's side at the time of the call */
    public PartitionMerge(
            MemberContext context, GroupState state, RetainedState retained, Supplier<StateCopy> ownSide) {
        this.context = context;
        this.otherGroup = context.conditions().source(Condition.Kind.OTHER_GROUP);
        this.state = state;
        this.retained = retained;
        this.ownSide = ownSide;
        this.suspicionNanos = context.settings().timing().suspicionNanos();
    }

    @Override
    public void joined(View view) {
        retained.drop(view, state.lineage());
    }

    /**
     * Compares the side that another member reports in its heartbeat with this member's side, and returns how to reply.
     */
    public Reply onHeartbeat(PeerSummary from, Heartbeat theirs, long nowNanos) {
        if (state.isDurable() && theirs.copy().isDurable()) {
            return Reply.NONE;
        }
        if (state.excluded().isPresent() && (theirs.copy().kind() == Kind.ACTIVE || isInLaterEpoch(theirs))) {
            return Reply.ASK_TO_YIELD;
        }
        if (theirs.receiverIsMember()) {
            return Reply.NONE;
        }
        if (!isSameSide(theirs)) {
            return onOtherSide(from, theirs, nowNanos);
        }
        if (theirs.number() > state.view().number()) {
            return leftBehind(theirs);
        }
        // A sender in an older view gets a heartbeat, because it can only conclude that it was left behind once it has
        // verified that both members have the same history.
        boolean isNewView = from.viewTimeline() != theirs.timeline() || from.viewNumber() != theirs.number();
        return isNewView && theirs.number() < state.view().number() ? Reply.HEARTBEAT : Reply.NONE;
    }

    /**
     * Returns true if the other member is on the same side, but has begun an epoch that this member has not. The
     * protocol of the old epoch may exclude this member after the epoch's last entry. The view does not change then,
     * but this member can never reach the new epoch, and has to rejoin.
     */
    private boolean isInLaterEpoch(Heartbeat theirs) {
        return isSameSide(theirs) && theirs.copy().epoch() > state.epoch();
    }

    /**
     * Returns true if the other member's view and this member's view belong to the same history, so that they are equal
     * or one succeeds the other.
     */
    private boolean isSameSide(Heartbeat theirs) {
        return theirs.timeline() == state.view().timeline() && !isForked(theirs);
    }

    /**
     * Returns true if two sides on the same timeline have diverged, so that they have different views with the same
     * number. That happens if each side considered the other proven dead.
     */
    private boolean isForked(Heartbeat theirs) {
        Lineage lineage = state.lineage();

        return differ(lineage.digestAt(theirs.number()), theirs.side().digest())
                || differ(lineage.digestAt(theirs.receiversNumber()), theirs.receiversDigest());
    }

    private static boolean differ(long digest, long other) {
        return digest != Lineage.UNKNOWN && other != Lineage.UNKNOWN && digest != other;
    }

    /**
     * Retains this member's state, and records which nodes the group continues with: the given member, and the other
     * members of this view, which move to its side. They may all fail before this node has received the group's state.
     */
    private void prepareToYield(MemberId other, Heartbeat theirs) {
        retained.retain(state, theirs.timeline());
        List<String> names = new ArrayList<>(state.otherNames());
        names.add(other.name());
        context.notes().wasWith(names);
    }

    /** Returns the reply to a member whose newer view shows that the group has continued without this member. */
    private Reply leftBehind(Heartbeat theirs) {
        if (theirs.receiversNumber() != state.view().number()) {
            // The other side needs this member's last view before it can check whether both have the same history.
            return Reply.HEARTBEAT;
        }
        // A leaving member expects to be removed and does not yield. It ends when the protocol reports that all
        // remaining members have learned of its removal.
        return context.isLeaving() ? Reply.NONE : Reply.ASK_TO_YIELD;
    }

    /** Returns the reply to a member that is on another timeline, or on a diverged side of this timeline. */
    private Reply onOtherSide(PeerSummary from, Heartbeat theirs, long nowNanos) {
        boolean forced = RecoveryPolicy.isSuperseded(state.describe(), theirs.copy());
        if (from.isMember() && !forced && state.forceable().isEmpty()) {
            // The sender has left this member's view, but the protocol has not noticed yet. The protocol first has to
            // form a view without the sender.
            return Reply.SUSPECT;
        }
        Decision decision = decide(from.id(), theirs);
        if (decision.action() == Action.REFUSE) {
            otherGroup.set(decision.why());
            logOtherGroup(from.id(), theirs);
            return Reply.NONE;
        }
        return decision.yields() && !promised(side(theirs), nowNanos) ? Reply.ASK_TO_YIELD : Reply.NONE;
    }

    /**
     * Returns an identifier for the sender's side: its timeline or, if that is also this member's timeline, a
     * combination of the timeline and the side's oldest member.
     */
    private long side(Heartbeat theirs) {
        return theirs.timeline() == state.view().timeline()
                ? theirs.timeline() ^ ~(long) theirs.side().oldest()
                : theirs.timeline();
    }

    private Decision decide(MemberId from, Heartbeat theirs) {
        return RecoveryPolicy.decide(ownSide.get(), from.name(), theirs.copy());
    }

    private boolean prevails(Heartbeat theirs) {
        return RecoveryPolicy.prevails(ownSide.get(), theirs.copy());
    }

    /** Records that another node has denied access to this node. If this member is blocked, that may be the cause. */
    public void denied(String address, String why, long nowNanos) {
        deniedUntilNanos = nowNanos + WARNING_FACTOR * suspicionNanos;
        denial = "the node at " + address + " denies access to this node (" + why
                + "): give both nodes the same 'security' setting and secrets, and check 'security.members'";
        context.statusChanged();
    }

    /**
     * Returns the message about the latest denial of access by another node, or an empty string if there was none
     * recently.
     */
    public String denial() {
        return context.now() < deniedUntilNanos ? denial : "";
    }

    private void logOtherGroup(MemberId from, Heartbeat theirs) {
        metNanos = context.now();

        if (warnedOf.size() < GROUP_LIMIT && warnedOf.add(theirs.side().origin())) {
            LOG.warn(
                    "CONSORT-H209 group={} timeline={} another group with this name is running, with {}, timeline {}:"
                            + " the two were bootstrapped separately, and both have acknowledged entries or logs on disk, so"
                            + " neither yields. Decide which one to keep. Then save the data that only the other one"
                            + " has, stop its nodes, move their log-GROUP directories away if there are any, and start"
                            + " them again with the seeds of the group that you keep",
                    context.name(),
                    Long.toHexString(state.view().timeline()),
                    from,
                    Long.toHexString(theirs.timeline()));
        }
    }

    /**
     * Decides whether a member of another side may yield to this member's side. An excluded member does not grant the
     * request, because it is about to give up its own state. The exception is an excluded member that is blocked: it
     * may have the newest remaining copy, so it grants requests from older views like any blocked member. Otherwise the
     * two members would wait for each other.
     */
    public Reply onYieldRequest(PeerSummary from, Heartbeat theirs, long nowNanos) {
        if (context.isLeaving()) {
            return Reply.NONE;
        }
        // A member of this view may yield only if it is stuck in an earlier epoch.
        if (from.isMember() && (!isSameSide(theirs) || theirs.copy().epoch() >= state.epoch())) {
            return Reply.NONE;
        }
        boolean isExcluded = state.excluded().isPresent();
        if (isSameSide(theirs)) {
            if (theirs.number() >= state.view().number() && !from.isMember()
                    || isExcluded && state.stalled().isEmpty()) {
                return Reply.NONE;
            }
        } else if (!isExcluded && promises.size() < GROUP_LIMIT && prevails(theirs)) {
            promises.put(side(theirs), nowNanos + PROMISE_FACTOR * suspicionNanos);
        } else {
            return Reply.NONE;
        }
        return Reply.GRANT_YIELD;
    }

    /**
     * Handles the permission to yield from a member of a prevailing side. The decision is checked again, because this
     * side may meanwhile have changed, or have promised not to yield.
     */
    public void onYieldGrant(MemberId from, ByteReader in, long nowNanos) {
        long timeline = in.getLong();
        Heartbeat theirs = Heartbeat.read(in);
        in.check(theirs.copy().isMember(), "a grant from a node that is not a member");
        if (context.isLeaving()) {
            return;
        }
        if (theirs.receiverIsMember() && isSameSide(theirs)) {
            if (state.excluded().isPresent() && isInLaterEpoch(theirs)) {
                rejoin(from, theirs, "the group began epoch " + theirs.copy().epoch() + " without this member");
            }
            return;
        }
        if (isSameSide(theirs) && theirs.number() > state.view().number()) {
            rejoin(
                    from,
                    theirs,
                    "view " + theirs.number()
                            + " of the group was formed without this member, which was presumed dead");
            return;
        }
        // An excluded member can't continue anyway, so it yields unless its own side prevails.
        boolean yields = state.excluded().isPresent()
                ? !prevails(theirs)
                : decide(from, theirs).yields();
        if (!yields || promised(side(theirs), nowNanos) || isUpdatingModel()) {
            return;
        }
        // The sender may still be in this member's view. After a force, the sender has left the view without involving
        // the protocol, which was unable to remove it.
        if (timeline == state.view().timeline()) {
            LOG.warn(
                    "CONSORT-H206 group={} timeline={} yields-to={}", context.name(), Long.toHexString(timeline), from);
            prepareToYield(from, theirs);
            context.finish(
                    End.DIVERGED,
                    "another part of the group, with " + from
                            + ", takes precedence; this member yields to it and rejoins");
        }
    }

    /**
     * Returns true while a model is being replaced. This member must not yield then, because its rescue file would lack
     * that model's last entries. A replacement lasts for at most {@code replace.limit.ms}.
     */
    private boolean isUpdatingModel() {
        return state.machines().all().stream()
                .anyMatch(model -> model.machine() instanceof ModelStandIn standIn
                        && standIn.saved().isPresent());
    }

    /** Ends this member so that it rejoins, because another member on the same side has advanced without it. */
    private void rejoin(MemberId ahead, Heartbeat theirs, String why) {
        prepareToYield(ahead, theirs);
        boolean isSure = theirs.receiversDigest() != Lineage.UNKNOWN;
        context.finish(isSure || state.isDurable() ? End.EXCLUDED : End.DIVERGED, why);
    }

    public void tick(long nowNanos) {
        promises.values().removeIf(until -> until <= nowNanos);
        if (nowNanos - metNanos > WARNING_FACTOR * suspicionNanos) {
            otherGroup.clear();
        }
    }

    /**
     * Handles this member's exclusion by the protocol. A member that is leaving, or whose log is on disk, ends at once.
     * Any other member keeps its state until it meets a member that has the group's state, because the members that
     * excluded it may have died right afterwards.
     *
     * @return true if it is time to contact the members of the last view again
     */
    public boolean checkExclusion(long nowNanos) {
        if (state.excluded().isEmpty() || context.hasEnded()) {
            return false;
        }
        if (context.isLeaving() || state.isDurable()) {
            context.finish(End.EXCLUDED, state.excluded().get());
            return false;
        }
        boolean isDue = nowNanos >= approachDueNanos;
        if (isDue) {
            approachDueNanos = nowNanos + context.settings().timing().heartbeatNanos();
        }
        if (nowNanos - state.excludedNanos() > context.settings().timing().suspicionNanos()) {
            state.stalled(state.excluded().get()
                    + ", and this member retains its state until it finds a member that has the group's state");
        }
        return isDue;
    }

    private boolean promised(long timeline, long nowNanos) {
        return promises.getOrDefault(timeline, Long.MIN_VALUE) > nowNanos;
    }
}
