package org.consort.host.kernel.membership;

import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import org.consort.Delivery;
import org.consort.Group;
import org.consort.Member;
import org.consort.ProtocolStack;
import org.consort.View;
import org.consort.host.base.network.EarlyFrames;
import org.consort.host.kernel.context.End;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.context.MembershipListener;
import org.consort.host.kernel.context.MembershipListener.Cause;
import org.consort.host.kernel.context.Phase;
import org.consort.host.kernel.epochs.Epochs;
import org.consort.host.kernel.epochs.RecordLog;
import org.consort.host.kernel.epochs.StackValidator;
import org.consort.host.kernel.log.LogApplier;
import org.consort.host.kernel.modules.InstalledProtocol;
import org.consort.host.kernel.modules.ResolvedStack;
import org.consort.host.kernel.peers.Peer;
import org.consort.host.kernel.peers.Peers;
import org.consort.host.kernel.state.GroupState;
import org.consort.host.kernel.submission.SubmissionQueue;
import org.consort.internal.InvariantViolation;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.protocol.DurableProtocol;
import org.consort.spi.protocol.EpochStart;
import org.consort.spi.protocol.UndeliveredTail;
import org.slf4j.Logger;

/**
 * Carries out all changes of this member's view and epoch, from bootstrapping or joining the group to stack changes,
 * and publishes each change to the {@link MembershipListener}s. It does not depend on any specific listener. Runs on
 * the group's thread.
 */
public final class Membership {
    private static final Logger LOG = PlainTextLogger.of(Membership.class);
    private static final long PREPARE_RETRY_NANOS = 5_000_000_000L;

    private final MemberContext context;
    private final GroupState state;
    private final LogApplier applier;
    private final Epochs epochs;
    private final ProtocolDriver driver;
    private final Peers peers;
    private final SubmissionQueue submissions;
    private final List<MembershipListener> listeners = new ArrayList<>();
    private long prepareAgainNanos = Long.MIN_VALUE;

    public Membership(
            MemberContext context,
            GroupState state,
            LogApplier applier,
            Epochs epochs,
            ProtocolDriver driver,
            Peers peers,
            SubmissionQueue submissions) {
        this.context = context;
        this.state = state;
        this.applier = applier;
        this.epochs = epochs;
        this.driver = driver;
        this.peers = peers;
        this.submissions = submissions;
    }

    /** Adds listeners, which are called in the order in which they were added. */
    public void subscribe(MembershipListener... added) {
        listeners.addAll(List.of(added));
    }

    // ---- the first view

    /** Creates the group, with this node as its first member. */
    public void bootstrap() {
        bootstrap(context.notes().bootstrapTimeline(context.environment().timeBasedId()), 1, 0);
    }

    /**
     * Bootstraps the group with the state that the models already have. That state must not refer to the given index or
     * ordinal, or to any later one.
     */
    public void bootstrap(long timeline, long index, int ordinal) {
        Member self = context.introduction();
        View view = new View(
                timeline,
                1,
                index,
                context.settings().policy(),
                context.settings().staticMembers(),
                ordinal + 1,
                List.of(new Member(ordinal, self.id(), self.addresses(), self.properties())));
        context.guard().validate(state.stack().factory(), state.stack().settings(), view);
        LOG.info(
                "group={} member={} bootstraps timeline={}",
                context.name(),
                context.self(),
                Long.toHexString(timeline));
        applier.lineage().bootstrap(view);
        applier.levels().bootstrap(applier.models().versions());
        applier.begin(view, index);
        start(view, 1, false);
    }

    /**
     * Prepares the group's protocol at a joiner, and returns true once it is certain that the joiner can run it. After
     * a failure, it reports the reason to the user, and tries again later.
     */
    public boolean prepareProtocol() {
        ResolvedStack stack = state.stack();
        if (context.now() < prepareAgainNanos) {
            return false;
        }
        try {
            StackValidator.checkStorage(stack.factory(), stack.settings(), context.environment());
            return stack.factory().isDeterministic() || epochs.prepare(stack, state.view(), context.now());
        } catch (Exception | Error e) {
            String why = InstalledProtocol.describeFailure(stack.factory(), e);
            LOG.error("CONSORT-H123 group={} this node can't join: {}", context.name(), why);
            context.explain(why);
            epochs.dropPrepared();
            if (!InstalledProtocol.isRefusal(e)) {
                context.modules().rejectIfReplaceable(stack.factory(), "it has thrown " + e);
            }
            prepareAgainNanos = context.now() + PREPARE_RETRY_NANOS;
            return false;
        }
    }

    /** Notifies the listeners that this node has caught up with the log, and is about to ask to be admitted. */
    public void caughtUp() {
        for (MembershipListener listener : listeners) {
            listener.caughtUp();
        }
    }

    /**
     * Enters the view with which the group has admitted this node, and starts the protocol.
     *
     * @param early protocol frames that arrived before the view
     */
    public void join(View view, EarlyFrames early) {
        applier.install(view);
        start(view, state.epoch(), true);
        early.replay(driver::frame);
    }

    /** See {@link Epochs#restart}. */
    public void resumeProtocol(EpochStart start, Function<DurableProtocol, ? extends RecordLog> open) {
        InvariantViolation.check(context.phase() == Phase.RECOVERING, "a protocol is resumed outside a recovery");
        epochs.restart(state.stack(), start, context.introduction(), open, context.now());
    }

    /** Closes the protocol of a node that is not a member. */
    public void stopProtocol() {
        epochs.close();
        state.stalled("");
    }

    /** See {@link org.consort.spi.protocol.DurableProtocol#replicas}. */
    public void replicas(List<Member> present, long nowNanos) {
        epochs.replicas(present, nowNanos);
    }

    /**
     * Enters a view that contains this node, and that was installed by the protocol which was resumed from this node's
     * log.
     */
    public void enter(View view) {
        applier.install(view);
        start(view, state.epoch(), false);
    }

    /**
     * Continues the group as its only member, with the retained state that was just restored.
     *
     * @param isForced true if an operator has requested that, and false if it happens because no node is in the group
     *     any more
     */
    public void continueAlone(long timeline, boolean isForced) {
        state.vote().forget();
        long last = state.lastIndex();
        View before = state.view();
        View view = state.viewAlone(timeline);
        Object[] facts = {
            context.name(),
            context.self(),
            Long.toHexString(view.timeline()),
            state.epoch() + 1,
            last,
            before.members(),
            state.namedStack()
        };
        if (isForced) {
            LOG.warn(
                    "CONSORT-H302 group={} member={} FORCED to continue with the state that this node had"
                            + " retained: timeline={} epoch={} index={} previous={} stack=\"{}\"",
                    facts);
        } else {
            LOG.warn(
                    "CONSORT-H304 group={} member={} no node is in the group any more, so it continues with"
                            + " the state that this node had retained: timeline={} epoch={} index={} previous={} stack=\"{}\"",
                    facts);
        }
        applier.install(view);
        start(view, state.epoch() + 1, false);
    }

    private void start(View view, long epoch, boolean isAdmitted) {
        InvariantViolation.check(!context.hasEnded(), "a member that has ended enters a view");
        InvariantViolation.check(view.contains(context.self()), "a member begins in a view without it");
        InvariantViolation.check(
                view.index() == state.lastIndex(),
                "a first view at %d, after entry %d",
                view.index(),
                state.lastIndex());
        context.enter(Phase.SERVING);
        peers.enter(view, context.now());
        peers.all().forEach(Peer::resetReported);
        if (!state.hasProtocol()) {
            epochs.begin(
                    state.stack(),
                    new EpochStart(epoch, view, view.index() + 1, List.of(), isAdmitted, epochs.voters()),
                    context.now());
        }
        submissions.open();
        LOG.info("group={} view={} members={} state=active", context.name(), view.number(), view.members());

        for (MembershipListener listener : listeners) {
            listener.joined(view);
        }
    }

    // ---- later views

    /** Applies a view that the protocol has installed, and notifies the listeners. */
    public void install(View view) {
        View before = state.view();
        InvariantViolation.check(
                view.number() > before.number(), "view %d after view %d", view.number(), before.number());
        applier.install(view);
        List<String> lost = peers.enter(view, context.now());
        LOG.info(
                "group={} view={} index={} members={} previous={}",
                context.name(),
                view.number(),
                view.index(),
                view.members(),
                before.members());
        for (MembershipListener listener : listeners) {
            listener.viewInstalled(view, before, lost);
        }
    }

    /**
     * Updates the current view with its members' addresses on another transport. The listeners are notified by
     * {@link #beginEpoch}.
     */
    public void moved(View same) {
        applier.moved(same);
    }

    // ---- later epochs

    /**
     * Stops the current protocol instance, and starts an instance for the current stack after the last entry, in the
     * current view.
     */
    public void beginEpoch(Cause cause, long nowNanos) {
        InvariantViolation.check(context.isServing(), "a node that is not a member begins an epoch");
        epochs.advance(state.stack(), state.view(), state.lastIndex(), nowNanos);
        for (MembershipListener listener : listeners) {
            listener.epochBegan(state.view(), cause);
        }
        driver.replayEarly(nowNanos);
    }

    /**
     * Applies the entries that this member's protocol holds but has not delivered, and returns their number. They may
     * include an undecided view without this member. The member can't enter that view and continue, so it stays in the
     * previous view, and skips the blocks of members that joined later.
     *
     * @param timeline the timeline on which this member continues. The held views are installed on it, because they may
     *     be undecided, and the old timeline may give their numbers to other views
     * @param isSeeking whether this node is recovering the group from its log, and so is in none of these views
     */
    public int salvage(UndeliveredTail held, long timeline, boolean isSeeking) {
        long before = state.lastIndex();
        boolean follows = true;
        for (UndeliveredTail.Entry entry : held.entries()) {
            if (entry instanceof UndeliveredTail.Entered entered) {
                follows &= isSeeking || entered.view().contains(context.self());
                if (follows) {
                    applier.install(onTimeline(timeline, entered.view()));
                }
            } else if (entry instanceof UndeliveredTail.Ordered ordered && applier.knows(ordered.block())) {
                int next = ordered.block().level() == Delivery.ATOMIC ? 1 : 0;
                // The block is delivered in the next epoch, because unreachable members may have issued receipts for
                // other entries at these indexes in the current epoch.
                applier.deliver(ordered.block(), state.lastIndex() + next, state.epoch() + 1);
            }
        }
        return (int) (state.lastIndex() - before);
    }

    private static View onTimeline(long timeline, View view) {
        return new View(
                timeline,
                view.number(),
                view.index(),
                view.policy(),
                view.quorumOf(),
                view.nextOrdinal(),
                view.members());
    }

    /** Ends the epoch without a vote, and continues alone with this stack in this view. */
    public void force(ProtocolStack stack, View view) {
        state.vote().forget();
        state.forceStack(stack);
        applier.install(view);
        if (context.isJoining()) {
            start(view, state.epoch() + 1, false);
            return;
        }
        peers.enter(view, context.now());
        peers.leaveBehind();
        beginEpoch(Cause.FORCED, context.now());
    }

    /**
     * Replaces the stand-in with the protocol version that has become available. At a member, the new instance starts
     * now; at a joiner, it starts with the first view that contains the joiner.
     *
     * @throws IllegalArgumentException if the new version rejects the group's settings
     */
    public void replaceProtocol(long nowNanos) {
        ProtocolStack named = state.namedStack();
        ResolvedStack next = state.stackOf(named).orElseThrow();
        if (context.isJoining()) {
            state.setStack(next, named.transport());
            return;
        }
        context.guard().validate(next.factory(), next.settings(), state.view());
        state.setStack(next, named.transport());
        state.stalled("");
        epochs.resume(next, state.view(), nowNanos);
        for (MembershipListener listener : listeners) {
            listener.protocolReplaced(state.view());
        }
        LOG.info(
                "group={} epoch={} protocol={} replaced",
                context.name(),
                epochs.number(),
                next.factory().type());
        driver.replayEarly(nowNanos);
    }

    // ---- the end of the membership

    /**
     * Ends this member without leaving through the protocol. The other members learn that this incarnation has ended
     * permanently, which is equivalent to proof of a crash. The last live member of a view stays instead, because the
     * group's state would be lost with it.
     */
    public void endUnlessAlone(String why) {
        if (context.isServing() && peers.members().stream().allMatch(Peer::hasCrashed)) {
            context.status()
                    .state(Group.State.BLOCKED, why + "; this node stays, as no other member has the group's state");
            return;
        }
        context.finish(End.MUST_REJOIN, why);
    }
}
