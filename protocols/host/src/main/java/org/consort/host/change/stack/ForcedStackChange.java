package org.consort.host.change.stack;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import org.consort.Force;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.Receipt;
import org.consort.StackChangeResult;
import org.consort.View;
import org.consort.host.admission.copies.RemainingCopies;
import org.consort.host.admission.join.Joiner;
import org.consort.host.admission.policy.RecoveryPolicy;
import org.consort.host.admission.policy.RecoveryPolicy.Decision;
import org.consort.host.admission.policy.Unheard;
import org.consort.host.base.metrics.GroupCounters.Count;
import org.consort.host.base.security.GroupSecurity;
import org.consort.host.base.wire.ForceFrame;
import org.consort.host.base.wire.ForceFrame.Done;
import org.consort.host.base.wire.ForceFrame.Go;
import org.consort.host.base.wire.ForceFrame.Offer;
import org.consort.host.base.wire.FrameKind;
import org.consort.host.base.wire.LogAnnouncement.Activity;
import org.consort.host.base.wire.StateCopy;
import org.consort.host.base.wire.StateCopy.Kind;
import org.consort.host.durable.recovery.GroupRecovery;
import org.consort.host.durable.recovery.Replicas;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.membership.Membership;
import org.consort.host.kernel.ordering.OrderingWatchdog;
import org.consort.host.kernel.peers.FrameSender;
import org.consort.host.kernel.peers.Peer;
import org.consort.host.kernel.peers.Peers;
import org.consort.host.kernel.state.GroupState;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.ByteWriter;
import org.consort.spi.Timelines;
import org.consort.spi.protocol.UndeliveredTail;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Carries out a stack change that an operator forces on a group whose protocol can no longer order entries. The member
 * that received the command asks all reachable members how much of the log they hold. The member with the longest log
 * delivers its remaining entries, ends its epoch, and continues alone on a new timeline, which prevails over every
 * timeline that was forced less often. The other members find that timeline and rejoin. For a durable group, the new
 * timeline is a new group ID: the other members stop, and join when an operator has moved their logs away. Only the
 * step at the chosen member changes anything, so the group is unchanged if any member dies before that step. Runs on
 * the group's thread.
 */
public final class ForcedStackChange {

    private static final Logger LOG = PlainTextLogger.of(ForcedStackChange.class);

    /** A forced change of the protocol stack that was requested at this member. */
    private static final class Task {
        final long token;
        final ProtocolStack stack;
        final boolean evenIfOrdering;
        /**
         * True if the group continues automatically, without an operator's command. Every reachable member then has to
         * answer.
         */
        final boolean isAutomatic;

        final CompletableFuture<Outcome<StackChangeResult>> outcome;
        final Map<MemberId, Offer> offers = new LinkedHashMap<>();
        final List<MemberId> asked = new ArrayList<>();
        Optional<MemberId> chosen = Optional.empty();
        /**
         * The result of the change. It is present while this member waits for the chosen node to write the first
         * snapshot of its new log.
         */
        Optional<StackChangeResult> result = Optional.empty();

        long untilNanos;
        /**
         * True if the request to the members stated that submissions are waiting at some member while nothing is being
         * ordered.
         */
        boolean submissionsWait;

        Task(
                long token,
                ProtocolStack stack,
                boolean evenIfOrdering,
                boolean isAutomatic,
                CompletableFuture<Outcome<StackChangeResult>> outcome) {
            this.token = token;
            this.stack = stack;
            this.evenIfOrdering = evenIfOrdering;
            this.isAutomatic = isAutomatic;
            this.outcome = outcome;
        }
    }

    private final MemberContext context;
    private final GroupState state;
    private final Membership membership;
    private final Peers peers;
    private final FrameSender sender;
    private final StackChange stackChange;
    private final GroupRecovery recovery;
    private final Replicas replicas;
    private final Joiner joiner;
    private final OrderingWatchdog orderingWatchdog;
    private final RemainingCopies remainingCopies;
    private @Nullable Task task;

    /** The token of the last forced change to which this node has offered its copy. */
    private Optional<Long> offeredToken = Optional.empty();

    /**
     * True if the group continues with another node's log. This member then ends as soon as it has reported the outcome
     * to its user.
     */
    private boolean isSuperseded;

    public ForcedStackChange(
            MemberContext context,
            GroupState state,
            Membership membership,
            Peers peers,
            FrameSender sender,
            StackChange stackChange,
            GroupRecovery recovery,
            Joiner joiner,
            OrderingWatchdog orderingWatchdog,
            RemainingCopies remainingCopies) {
        this.context = context;
        this.state = state;
        this.membership = membership;
        this.peers = peers;
        this.sender = sender;
        this.stackChange = stackChange;
        this.recovery = recovery;
        this.replicas = recovery.replicas();
        this.joiner = joiner;
        this.orderingWatchdog = orderingWatchdog;
        this.remainingCopies = remainingCopies;
    }

    /** Starts a forced change that a user of this node has requested. */
    public void begin(ProtocolStack wanted, Force how, CompletableFuture<Outcome<StackChangeResult>> outcome) {
        if (!isPossible()) {
            boolean isAllowed = context.security().mayChange(context.self().name());
            if (isAllowed && joiner.forceRetained(wanted, how, outcome)) {
                return;
            }
            settle(
                    outcome,
                    new Outcome.NotExecuted<>(
                            Outcome.Reason.NOT_A_MEMBER,
                            "this node is not in the group: " + context.status().stateDetail()));
            return;
        }
        if (task != null) {
            settle(outcome, refused("this node is already forcing another change; wait for its outcome"));
            return;
        }
        ProtocolStack stack = wanted.transport().isEmpty() ? wanted.over(currentTransport()) : wanted;
        if (!stack.transport().equals(currentTransport())) {
            settle(
                    outcome,
                    refused("a forced change keeps the transport, which is '"
                            + currentTransport()
                            + "': force the protocol first, then change the transport without force"));
            return;
        }
        Optional<String> running = replicas.otherRunningGroup().filter(name -> how == Force.IF_BLOCKED);
        if (running.isPresent()) {
            settle(
                    outcome,
                    refused(
                            "a group with this name and another ID is running at " + running.get()
                                    + ". To join it, stop this node and move its log away. If that group is the wrong one, stop it first"));
            return;
        }
        LOG.warn(
                "CONSORT-H301 group={} member={} FORCE asked-for stack=\"{}\" how={}",
                context.name(),
                context.self(),
                stack,
                how);
        ask(new Task(context.environment().random(), stack, how == Force.EVEN_IF_ORDERING, false, outcome));
    }

    /**
     * Starts an automatic forced change, because the blocked members have all remaining copies of the group's state.
     * The member with the longest log continues with the current stack.
     */
    public void continueWithRemainingCopies() {
        if (task == null) {
            ProtocolStack stack = state.namedStack();
            ask(new Task(context.environment().random(), stack, false, true, new CompletableFuture<>()));
        }
    }

    private void ask(Task begun) {
        begun.untilNanos = context.now() + timeoutNanos();
        task = begun;
        begun.submissionsWait |= orderingWatchdog.hasStopped(context.now());
        ByteWriter ask = new ForceFrame.Ask(begun.token, state.view().timeline(), begun.submissionsWait, begun.stack)
                .write(new ByteWriter());
        for (Peer peer : peers.all()) {
            boolean asks = peer.isMember() || replicas.mayBeAhead(peer.id);
            if (asks && peer.isOutboundUp() && !peer.hasCrashed()) {
                begun.asked.add(peer.id);
                sender.send(peer.id, FrameKind.FORCE, ask, context.now());
            }
        }
        begun.offers.put(context.self(), offer(begun.token, begun.stack, context.self()));
        choose(begun);
    }

    /**
     * Returns true if this node has a state to continue with, because it is a member or is recovering the group from
     * its log.
     */
    private boolean isPossible() {
        return context.isServing() || recovery.isSeeking();
    }

    /**
     * Returns true if submissions are waiting and nothing is being ordered, although the protocol has not reported a
     * problem.
     */
    private boolean hasStopped() {
        return !recovery.isSeeking() && state.stalled().isEmpty() && orderingWatchdog.hasStopped(context.now());
    }

    private Kind kind() {
        Kind ofMember = state.stalled().isEmpty() && !hasStopped() ? Kind.ACTIVE : Kind.BLOCKED;
        return recovery.isSeeking() ? Kind.LOG : ofMember;
    }

    private StateCopy describe(UndeliveredTail tail) {
        return new StateCopy(
                kind(),
                state.isDurable(),
                state.view().timeline(),
                state.epoch(),
                state.lastIndex(),
                tail.progress(),
                Optional.empty());
    }

    /** Handles a frame about a forced change from another node. */
    public void onFrame(Peer from, ForceFrame frame) {
        if (!isPossible() || isSuperseded) {
            return;
        }
        Task now = task;
        if (frame instanceof ForceFrame.Ask ask
                && ask.timeline() == state.view().timeline()) {
            if (ask.hasStopped()) {
                orderingWatchdog.waitElsewhere(context.now());
            }
            send(from.id, offer(ask.token(), ask.stack(), from.id));
        } else if (frame instanceof Go go && go.timeline() == state.view().timeline()) {
            send(from.id, seal(go, from.id));
        } else if (now == null || now.token != frame.token()) {
            LOG.debug(
                    "group={} from={} a message about a forced change that has already ended here",
                    context.name(),
                    from.id);
        } else if (frame instanceof Offer offer) {
            offered(now, from.id, offer);
        } else if (frame instanceof Done done) {
            conclude(now, done);
        }
        if (frame instanceof Done done
                && done.why().isEmpty()
                && offeredToken.equals(Optional.of(done.token()))
                && state.isDurable()) {
            recovery.suspendLog();
            isSuperseded = true;
            if (task == null || task.result.isEmpty()) {
                recovery.abandonLog();
            }
        }
    }

    private void offered(Task now, MemberId from, Offer offer) {
        if (offer.hasStopped() && !now.submissionsWait && now.chosen.isEmpty()) {
            // Members without pending submissions can't notice that ordering has stopped. Now that one member has
            // reported it, all members are asked again.
            orderingWatchdog.waitElsewhere(context.now());
            Task again = new Task(now.token + 1, now.stack, now.evenIfOrdering, now.isAutomatic, now.outcome);
            again.submissionsWait = true;
            ask(again);
        } else {
            now.offers.put(from, offer);
            choose(now);
        }
    }

    /**
     * Handles the timeouts of a forced change. A change that an operator has requested normally continues without the
     * members that have not answered. Called at every tick.
     */
    public void tick(long nowNanos) {
        if (task != null && task.result.isPresent()) {
            awaitSnapshot(task, task.result.get());
        }
        Task now = task;
        if (now == null || nowNanos < now.untilNanos) {
            return;
        }
        Optional<String> oneWay = now.evenIfOrdering ? Optional.empty() : replicas.oneWayLinks();
        if (now.chosen.isEmpty() && now.isAutomatic) {
            now.asked.removeAll(now.offers.keySet());
            finish(now, refused("no answer from " + now.asked + ", which may have more of the log"));
        } else if (now.chosen.isEmpty() && oneWay.isPresent()) {
            finish(now, refused(oneWay.get() + ". To continue without them, add --insist"));
        } else if (now.chosen.isEmpty()) {
            now.asked.retainAll(now.offers.keySet());
            choose(now);
        } else {
            finish(
                    now,
                    new Outcome.Unknown<>(now.chosen.get().name()
                            + ", which has the longest log, was asked to continue and has not confirmed it; check"
                            + " the view on that node before you move any log away"));
        }
    }

    /**
     * Drops the pending change because this member ends. The group completes the futures of callers that still wait for
     * the outcome.
     */
    public void close() {
        task = null;
    }

    private Offer offer(long token, ProtocolStack stack, MemberId by) {
        Optional<String> refusal = refusal(stack, by);
        if (refusal.isEmpty()) {
            offeredToken = Optional.of(token);
        }
        UndeliveredTail tail = recovery.salvage();
        long lastIndex = state.lastIndex()
                + tail.entries().stream()
                        .mapToLong(UndeliveredTail.Entry::indexes)
                        .sum();
        long termId = state.lineage().termIdAt(Long.MAX_VALUE);
        return new Offer(
                token, describe(tail), lastIndex, termId, hasStopped(), recovery.isLogUnread(), refusal.orElse(""));
    }

    private long timeoutNanos() {
        return context.settings().timing().suspicionNanos();
    }

    private String currentTransport() {
        return state.mainPath().transport;
    }

    private Optional<String> refusal(ProtocolStack stack, MemberId by) {
        GroupSecurity security = context.security();
        boolean changesNothing = stack.equals(state.namedStack()) && remainingCopies.noOtherNodeHasState();
        if (!security.mayChange(by.name()) && !changesNothing) {
            return Optional.of(security.onlyOperators(by.name()));
        }
        return stack.transport().equals(currentTransport())
                ? recovery.newerState().or(() -> state.refusalToForce(stack))
                : Optional.of(
                        "it runs over transport '" + currentTransport() + "', and a forced change keeps the transport");
    }

    /** Once all reachable members have answered, asks the one with the longest log to continue. */
    private void choose(Task now) {
        if (now.chosen.isPresent() || !now.offers.keySet().containsAll(now.asked)) {
            return;
        }
        Map<String, StateCopy> copies = new HashMap<>();
        now.offers.forEach((id, offer) -> copies.put(id.name(), offer.rankAmong(now.offers.values())));
        String self = context.self().name();
        Force force = now.evenIfOrdering ? Force.EVEN_IF_ORDERING : Force.IF_BLOCKED;
        Decision decision = RecoveryPolicy.decide(
                self, Objects.requireNonNull(copies.remove(self)), copies, Unheard.NOBODY, Optional.of(force));
        String refusal = decision.refusal().orElse("");
        MemberId best = context.self();
        for (Map.Entry<MemberId, Offer> each : now.offers.entrySet()) {
            String name = each.getKey().name();
            if (refusal.isEmpty() && !each.getValue().refusal().isEmpty()) {
                refusal = name + " can't: " + each.getValue().refusal();
            }
            if (refusal.isEmpty() && each.getValue().isLogUnread() && !now.evenIfOrdering) {
                refusal = "the protocol can't read the log of " + name
                        + ". Update its bundle, or add --insist to continue with the newest state that a node has applied. That may lose the last acknowledged entries, and more if nodes were restarted after the failure. The logs are kept";
            }
            best = name.equals(decision.node()) ? each.getKey() : best;
        }
        if (!refusal.isEmpty()) {
            finish(now, refused(refusal));
            return;
        }
        now.chosen = Optional.of(best);
        now.untilNanos = context.now() + 2 * timeoutNanos();
        List<String> compared = now.offers.keySet().stream().map(MemberId::name).toList();
        Go go = new Go(now.token, state.view().timeline(), now.evenIfOrdering, now.isAutomatic, compared, now.stack);
        if (best.equals(context.self())) {
            conclude(now, seal(go, context.self()));
        } else {
            send(best, go);
        }
    }

    /** Ends the epoch with the entries that this member holds, and continues alone. */
    private Done seal(Go go, MemberId by) {
        Optional<String> clash = refusal(go.stack(), by);
        if (!go.isAutomatic() && Timelines.forces(state.view().timeline()) == Timelines.forces(~0L)) {
            clash = Optional.of("the group was forced too often: bootstrap a new group");
        } else if (state.isDiskFailing()
                && state.stackOf(go.stack(), state.mainPath())
                        .filter(next -> !next.isInMemory())
                        .isPresent()) {
            // Refuses the change, because the other members would stop, and this member could not create the new log.
            clash = Optional.of(context.self().name() + " has the longest log, but its disk is failing. Repair it,"
                    + " or stop that node to continue without the entries that only it has");
        }

        if (clash.isPresent() || kind() == Kind.ACTIVE && !go.evenIfOrdering()) {
            String why = clash.orElse(
                    "the protocol has resumed ordering at " + context.self().name());
            return new Done(go.token(), 0, 0, 0, List.of(), why);
        }
        View before = state.view();
        long timeline = state.newTimeline(go.isAutomatic());
        int salvaged = membership.salvage(recovery.salvage(), timeline, recovery.isSeeking());
        long last = state.lastIndex();
        Set<String> names = new TreeSet<>();
        List.of(before, state.view()).forEach(view -> view.members().forEach(member -> names.add(member.name())));
        state.voters().ids().forEach(voter -> names.add(voter.name()));
        View view = state.viewAlone(timeline);
        long epoch = state.epoch() + 1;
        stackChange.forget();
        if (recovery.hasLog()) {
            recovery.closeLog();
        }
        context.counters().add(Count.FORCED);
        membership.force(go.stack(), view);
        log(
                go,
                context.name(),
                context.self(),
                Long.toHexString(view.timeline()),
                epoch,
                last,
                salvaged,
                before.members(),
                go.stack());
        Done done = new Done(go.token(), view.timeline(), epoch, last, List.copyOf(names), "");
        if (state.isDurable()) {
            // Only the nodes whose offers were compared are notified. A node whose offer was lost may have more
            // entries, and may still be ordering.
            peers.all().stream()
                    .filter(peer -> go.compared().contains(peer.id.name()))
                    .forEach(peer -> send(peer.id, done));
        }
        return done;
    }

    private static void log(Go go, Object... facts) {
        if (go.isAutomatic()) {
            LOG.warn(
                    "CONSORT-H304 group={} member={} the other nodes are back without the group's state, so"
                            + " the group continues with what is left of it: timeline={} epoch={} index={} salvaged={}"
                            + " previous={} stack=\"{}\"",
                    facts);
        } else {
            LOG.warn(
                    "CONSORT-H302 group={} member={} FORCED timeline={} epoch={} index={} salvaged={} previous={}"
                            + " stack=\"{}\": entries that only other members had are not in the new timeline",
                    facts);
        }
    }

    private void conclude(Task now, Done done) {
        if (!done.why().isEmpty()) {
            finish(now, refused(done.why()));
            return;
        }
        Set<String> missing = new TreeSet<>(done.members());
        now.offers.forEach((id, offer) -> {
            if (!offer.isLogUnread()) {
                missing.remove(id.name());
            }
        });
        now.result =
                Optional.of(new StackChangeResult(done.epoch(), done.index(), done.timeline(), List.copyOf(missing)));
        awaitSnapshot(now, now.result.get());
    }

    /**
     * Reports the outcome of the change, in a durable group only when the chosen node's new log is on disk. Until then
     * a crash would undo the change, so the operator must not move the other logs away.
     */
    private void awaitSnapshot(Task now, StackChangeResult result) {
        Optional<Activity> activity = replicas.activityOf(now.chosen.orElseThrow(), result.timeline());
        if (!state.isDurable() || activity.equals(Optional.of(Activity.READY))) {
            finish(now, new Outcome.Done<>(Receipt.NONE, result));
        } else if (activity.equals(Optional.of(Activity.FAILING))) {
            finish(
                    now,
                    new Outcome.Unknown<>(
                            now.chosen.get().name()
                                    + " has the longest log and continues, but its disk is failing. Repair that, and don't move any log away before it accepts writes"));
        } else if (activity.isPresent()) {
            now.untilNanos = context.now() + 2 * timeoutNanos();
        }
    }

    private void finish(Task now, Outcome<StackChangeResult> outcome) {
        task = null;
        if (now.isAutomatic) {
            LOG.info(
                    "group={} member={} continuing with the remaining copies: {}",
                    context.name(),
                    context.self(),
                    outcome);
        } else {
            LOG.warn("CONSORT-H303 group={} member={} FORCE outcome=\"{}\"", context.name(), context.self(), outcome);
        }
        settle(now.outcome, outcome);
        if (isSuperseded) {
            recovery.abandonLog();
        }
    }

    private void settle(CompletableFuture<Outcome<StackChangeResult>> waiting, Outcome<StackChangeResult> outcome) {
        context.executors().callbacks().execute(() -> waiting.complete(outcome));
    }

    private void send(MemberId to, ForceFrame frame) {
        sender.send(to, FrameKind.FORCE, frame.write(new ByteWriter()), context.now());
    }

    private static Outcome<StackChangeResult> refused(String why) {
        return new Outcome.NotExecuted<>(Outcome.Reason.REFUSED, why);
    }
}
