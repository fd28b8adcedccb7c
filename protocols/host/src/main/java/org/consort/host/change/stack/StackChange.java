package org.consort.host.change.stack;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.consort.Delivery;
import org.consort.Member;
import org.consort.Outcome;
import org.consort.ProtocolStack;
import org.consort.Receipt;
import org.consort.StackChangeResult;
import org.consort.View;
import org.consort.host.base.metrics.GroupCounters.Count;
import org.consort.host.base.metrics.PauseMeter;
import org.consort.host.base.network.NetworkPath;
import org.consort.host.base.security.GroupSecurity;
import org.consort.host.base.wire.Entries;
import org.consort.host.base.wire.FirstLog;
import org.consort.host.base.wire.StackEntry;
import org.consort.host.change.stack.TransportMigration.Readiness;
import org.consort.host.durable.storage.LogStorage;
import org.consort.host.kernel.context.End;
import org.consort.host.kernel.context.MemberContext;
import org.consort.host.kernel.context.MembershipListener;
import org.consort.host.kernel.epochs.Epochs;
import org.consort.host.kernel.epochs.StackVote;
import org.consort.host.kernel.membership.Membership;
import org.consort.host.kernel.modules.InstalledProtocol;
import org.consort.host.kernel.modules.ResolvedStack;
import org.consort.host.kernel.ordering.OrderingWatchdog;
import org.consort.host.kernel.peers.NetworkPaths;
import org.consort.host.kernel.peers.SilenceDetector;
import org.consort.host.kernel.state.GroupState;
import org.consort.host.kernel.submission.SubmissionQueue;
import org.consort.internal.PlainTextLogger;
import org.consort.spi.Blocking;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Changes the stack (the protocol, its settings or the transport) of a running group by a vote in the log. The steps
 * appear in this order in this file:
 *
 * <ol>
 *   <li><b>Propose.</b> One member submits the proposal.
 *   <li><b>Vote.</b> Every member applies the proposal and the answers to its {@link StackVote}, which alone holds the
 *       decision.
 *   <li><b>Prepare and answer.</b> Each member creates an idle protocol instance, opens links over the new transport if
 *       the transport changes ({@link TransportMigration}), and submits its answer.
 *   <li><b>End the epoch</b> at the block that contains the last outstanding answer.
 *   <li><b>Begin the next epoch</b> with the prepared instance.
 *   <li><b>Answer the caller</b> at the member that proposed the change.
 * </ol>
 *
 * <p>{@link ForcedStackChange} handles a group that can no longer vote. Runs on the group's thread.
 */
public final class StackChange implements MembershipListener {

    private static final Logger LOG = PlainTextLogger.of(StackChange.class);

    /**
     * The maximum time for which this member holds back new submissions after it has agreed to a change. Whatever the
     * old epoch has not delivered by its end must be sent again, so little should be in flight then. The time is
     * limited so that a member that is slow to agree does not stall the other members.
     */
    private static final long HOLD_NANOS = 20_000_000;

    private final MemberContext context;
    private final GroupState state;
    private final Membership membership;
    private final Epochs epochs;
    private final LogStorage storage;
    private final NetworkPaths paths;
    private final SubmissionQueue submissions;
    private final OrderingWatchdog orderingWatchdog;
    private final PauseMeter pauses;
    /** Puts this member's report into the crash reporter, and returns true once it is there. */
    private final BooleanSupplier requireReporter;

    private final StackVote vote;
    private final TransportMigration migration;
    private final Map<Long, CompletableFuture<Outcome<StackChangeResult>>> own = new HashMap<>();
    /** For each undecided proposal of this member, the stack that the group had when the proposal was made. */
    private final Map<Long, ProtocolStack> proposedOver = new HashMap<>();

    /**
     * The results of changes from an in-memory stack to a durable stack, by token. They are withheld until the first
     * entry of the new epoch shows that the state is on disk.
     */
    private final Map<Long, Outcome<StackChangeResult>> unstored = new HashMap<>();

    /**
     * The outcome of preparing the disk, which this member awaits before it votes on a change to a durable stack. It
     * holds the reason if that failed; see {@link LogStorage#prepareFirstLog}.
     */
    private @Nullable CompletableFuture<Optional<String>> diskFailure;

    private StackEntry.@Nullable Answer unsent;
    /** The number of the view for which this member still has to answer the proposal, or 0 if no answer is due. */
    private long answerDueInView;
    /**
     * The time until which submissions are held back for the new epoch, or {@code Long.MAX_VALUE} if they are not held
     * back.
     */
    private long heldUntilNanos = Long.MAX_VALUE;

    public StackChange(
            MemberContext context,
            GroupState state,
            Membership membership,
            Epochs epochs,
            LogStorage storage,
            NetworkPaths paths,
            SubmissionQueue submissions,
            OrderingWatchdog orderingWatchdog,
            PauseMeter pauses,
            SilenceDetector silence,
            BooleanSupplier requireReporter) {
        this.requireReporter = requireReporter;
        this.context = context;
        this.state = state;
        this.membership = membership;
        this.epochs = epochs;
        this.storage = storage;
        this.paths = paths;
        this.submissions = submissions;
        this.orderingWatchdog = orderingWatchdog;
        this.pauses = pauses;
        this.vote = state.vote();
        this.migration = new TransportMigration(context, state, membership, paths, silence, this::submit);
    }

    // ---- 1. propose

    /** Checks a stack that a user of this node has requested, and proposes it to the group. */
    public void propose(ProtocolStack wanted, CompletableFuture<Outcome<StackChangeResult>> outcome) {
        if (!context.isServing()) {
            settle(
                    outcome,
                    new Outcome.NotExecuted<>(
                            Outcome.Reason.NOT_A_MEMBER,
                            "this node is not in the group: " + context.status().stateDetail()));
            return;
        }
        String stopped = orderingWatchdog.warning();
        if (!stopped.isEmpty()) {
            settle(
                    outcome,
                    new Outcome.NotExecuted<>(
                            Outcome.Reason.BLOCKED, "the group can't decide on a change: " + stopped));
            return;
        }
        ProtocolStack stack = wanted.transport().isEmpty() ? wanted.over(state.mainPath().transport) : wanted;
        Optional<String> clash = state.refusal(stack, state.view());
        if (clash.isPresent()) {
            settle(
                    outcome,
                    new Outcome.NotExecuted<>(
                            Outcome.Reason.REFUSED, context.self().name() + " can't: " + clash.get()));
            return;
        }
        submitProposal(stack, false, outcome);
    }

    /** Proposes a new epoch with the current stack, which is needed to update the protocol's bundle. */
    public void proposeSameStack(CompletableFuture<Outcome<StackChangeResult>> outcome) {
        submitProposal(state.namedStack(), true, outcome);
    }

    /**
     * Submits a proposal to the log. If the outcome of that submission is unknown, the member is ending, and
     * {@link #giveUp} completes the caller's future.
     */
    private void submitProposal(
            ProtocolStack stack, boolean again, CompletableFuture<Outcome<StackChangeResult>> outcome) {
        long token = context.environment().random();
        own.put(token, outcome);
        proposedOver.put(token, state.namedStack());
        submit(new StackEntry.Proposal(token, stack, again)).thenAccept(result -> {
            if (result instanceof Outcome.NotExecuted<?> rejected) {
                context.execute(() -> conclude(token, rejected.asFailure()));
            }
        });
    }

    private CompletableFuture<Outcome<ByteBuffer>> submit(StackEntry entry) {
        ByteBuffer bytes = ByteBuffer.wrap(entry.write(new ByteWriter()).toBytes());
        return submissions.submit(Entries.STACK, Entries.MESSAGE_TARGET, bytes, Delivery.ATOMIC);
    }

    // ---- 2. vote

    /**
     * Applies a stack entry from the log that {@code origin} has submitted. The payload is only borrowed for the call.
     */
    public void entry(ByteReader in, Member origin, long index) {
        unstored.forEach(this::conclude);
        unstored.clear();
        try {
            applyEntry(StackEntry.read(in), origin, index);
        } catch (MalformedException e) {
            // Ignoring the entry is safe: every member rejects the same bytes by the same rule, so the replicas stay
            // equal.
            context.counters().add(Count.ENTRIES_UNKNOWN_TARGET);
        }
    }

    private void applyEntry(StackEntry entry, Member origin, long index) {
        Optional<StackVote.Decision> decision;
        if (entry instanceof StackEntry.Proposal proposal) {
            LOG.info(
                    "group={} epoch={} index={} member={} proposes=\"{}\"",
                    context.name(),
                    state.epoch(),
                    index,
                    origin.id(),
                    proposal.stack());
            decision = vote.proposed(proposal, origin.name(), state.namedStack());
            if (decision.isEmpty()) {
                pauses.proposed(context.now());
                answer(state.view());
            }
        } else if (entry instanceof StackEntry.Answer answer) {
            decision = vote.answered(origin.id(), origin.ordinal(), answer, state.view());
        } else {
            vote.opened(origin.ordinal(), (StackEntry.Endpoint) entry);
            decision = Optional.empty();
        }
        if (decision.isPresent()) {
            applyIfRefused(decision.get());
        }
    }

    /**
     * Cleans up after a refused proposal, and reports the refusal to the caller. An accepted change stays in the vote
     * until the end of its block; see step 4.
     */
    private void applyIfRefused(StackVote.Decision decision) {
        if (decision instanceof StackVote.Decision.Refusal refusal) {
            LOG.info("group={} stack=unchanged why=\"{}\"", context.name(), refusal.why());
            if (vote.pending().isEmpty() && vote.decided().isEmpty()) {
                epochs.dropPrepared();
                migration.drop();
                pauses.abandoned();
            }
            conclude(refusal.token(), new Outcome.NotExecuted<>(Outcome.Reason.REFUSED, refusal.why()));
        }
    }

    @Override
    public void joined(View view) {
        if (vote.pending().isEmpty()) {
            // Stops the pause measurement, which may have started when this node replayed a proposal before it became a
            // member.
            pauses.abandoned();
        }
        viewChanged(view);
    }

    @Override
    public void viewInstalled(View view, View before, List<String> lost) {
        viewChanged(view);
    }

    /**
     * Restarts the vote in the new view, because all members of that view must be able to run the proposed stack, and
     * the prepared instance must suit that view.
     */
    private void viewChanged(View view) {
        vote.viewChanged(view);
        answer(view);
    }

    // ---- 3. prepare and answer

    private void answer(View view) {
        if (vote.pending().isEmpty() || !view.contains(context.self())) {
            return;
        }
        StackEntry.Proposal proposal = vote.pending().get();
        answerDueInView = view.number();
        diskFailure = null;
        epochs.dropPrepared();
        migration.begin(proposal.token(), proposal.stack().transport());
    }

    /** Queues this member's answer as soon as it is known whether this member can run the proposed stack. */
    private void answerIfReady() {
        if (answerDueInView == 0 || vote.pending().isEmpty() || !context.isServing()) {
            return;
        }
        StackEntry.Proposal proposal = vote.pending().get();
        Optional<Readiness> readiness = outdated(proposal)
                .map(Readiness::refused)
                .or(() -> migration.readiness(state.view(), vote.endpoints()));
        if (readiness.isPresent()) {
            readiness
                    .get()
                    .refusal()
                    .or(() -> unauthorized(vote.origin(), proposal.again()))
                    .map(Readiness::refused)
                    .or(() -> prepare(proposal.stack(), state.view()))
                    .ifPresent(known -> queueAnswer(proposal, known.refusal()));
        }
    }

    private void queueAnswer(StackEntry.Proposal proposal, Optional<String> refusal) {
        answerDueInView = 0;
        unsent = new StackEntry.Answer(proposal.token(), state.view().number(), refusal.isEmpty(), refusal.orElse(""));
    }

    /**
     * Returns the reason why this member refuses its own proposal, if the stack has changed since the proposal was
     * made. A proposal also contains the parts of the stack that the user did not mean to change, so it would undo a
     * change that was ordered before it.
     */
    private Optional<String> outdated(StackEntry.Proposal proposal) {
        ProtocolStack present = state.namedStack();
        return Optional.ofNullable(proposedOver.get(proposal.token()))
                .filter(before -> !before.equals(present))
                .map(before -> "the group moved from " + before + " to " + present
                        + " after this change was requested; try again");
    }

    /**
     * Returns the reason why this node does not accept a change from the given member, or empty if it does. A new epoch
     * of the same stack is always accepted, because it changes nothing and that member needs it for a bundle update.
     */
    private Optional<String> unauthorized(String by, boolean again) {
        GroupSecurity security = context.security();
        return again || security.mayChange(by) ? Optional.empty() : Optional.of(security.onlyOperators(by));
    }

    /**
     * Creates the idle protocol instance for the next epoch, and returns whether this member can run it. Returns empty
     * while that is not known yet.
     */
    private Optional<Readiness> prepare(ProtocolStack wanted, View view) {
        Optional<String> clash = state.refusal(wanted, view);
        if (clash.isPresent()) {
            return clash.map(Readiness::refused);
        }
        ResolvedStack stack = epochs.prepared()
                .or(() -> state.stackOf(wanted, paths.at(wanted.transport()).orElseThrow()))
                .orElseThrow();
        try {
            return epochs.prepare(stack, view, context.now()) && isReportable(stack)
                    ? prepareDisk(stack)
                    : Optional.empty();
        } catch (Exception | Error e) {
            LOG.error("CONSORT-H108 group={} stack=\"{}\" can't be created on this node", context.name(), wanted, e);
            if (!InstalledProtocol.isRefusal(e)) {
                context.modules().rejectIfReplaceable(stack.factory(), "it has thrown " + e);
            }
            return Optional.of(Readiness.refused(InstalledProtocol.describeFailure(stack.factory(), e)));
        }
    }

    /**
     * Returns true if the members would learn of this member's crash on the given stack. They may begin the new epoch
     * as soon as this member has agreed, and a durable group may have run without a crash reporter.
     */
    private boolean isReportable(ResolvedStack stack) {
        return !state.isDurable() || !stack.isInMemory() || requireReporter.getAsBoolean();
    }

    private Optional<Readiness> prepareDisk(ResolvedStack stack) {
        if (state.isDurable() || !stack.isDurable()) {
            return Optional.of(Readiness.READY);
        }
        if (diskFailure == null) {
            diskFailure = storage.prepareFirstLog(new FirstLog(state.view().timeline(), state.epoch() + 1));
        }
        return diskFailure.isDone() ? Optional.of(new Readiness(Blocking.join(diskFailure))) : Optional.empty();
    }

    /**
     * Submits the answer that is due, and holds back or releases the submissions that follow it. Called in every duty
     * cycle.
     */
    public void sendAnswer() {
        answerIfReady();
        if (vote.pending().isEmpty() || context.now() >= heldUntilNanos) {
            releaseSubmissions();
        }
        StackEntry.Answer answer = unsent;
        if (answer == null || !context.isServing()) {
            return;
        }
        releaseSubmissions();
        CompletableFuture<Outcome<ByteBuffer>> taken = submit(answer);
        // A rejection is known immediately. It means that the submission queue is full or temporarily closed, so the
        // answer is retried later.
        boolean refused = taken.isDone() && Blocking.join(taken) instanceof Outcome.NotExecuted<?>;
        unsent = refused ? answer : null;
        if (!refused && answer.agrees() && isPending(answer.token())) {
            submissions.hold();
            heldUntilNanos = context.now() + HOLD_NANOS;
        }
    }

    private boolean isPending(long token) {
        return vote.pending().isPresent() && vote.pending().get().token() == token;
    }

    /** Returns the latest time at which {@link #sendAnswer} has to be called. */
    public long nextDeadlineNanos() {
        return heldUntilNanos;
    }

    private void releaseSubmissions() {
        if (heldUntilNanos != Long.MAX_VALUE) {
            heldUntilNanos = Long.MAX_VALUE;
            submissions.release();
        }
    }

    // ---- 4. end the epoch

    /**
     * Ends the epoch if the block that was just applied contained the last outstanding answer. The protocol's later
     * deliveries are then ignored.
     */
    public void endEpochIfDecided() {
        if (vote.decided().isPresent()) {
            epochs.end();
        }
    }

    // ---- 5. begin the next epoch

    /**
     * Carries out the decided change, if the epoch has ended. Must be called after the call into the old protocol has
     * returned.
     */
    public void advance(long nowNanos) {
        if (!epochs.isEnding()) {
            return;
        }
        StackVote.Decision.Change change = vote.takeDecided().orElseThrow();
        String transport = change.stack().transport();
        Optional<NetworkPath> path = paths.at(transport);
        if (path.isEmpty()) {
            context.finish(
                    End.MUST_REJOIN,
                    "the group continued over transport '" + transport
                            + "', which was removed here after this node had agreed");
            return;
        }
        long epoch = epochs.number() + 1;
        long lastIndex = state.lastIndex();
        pauses.changed(new PauseMeter.Change(epoch, lastIndex, change.stack(), state.namedStack()));
        state.setStack(next(change.stack(), path.get()), transport);
        state.stalled("");
        boolean migrates = migration.commit(change, path.get());
        // This answer is not part of any vote. It serves as the first entry of the new epoch, and so shows that the new
        // stack works.
        unsent = new StackEntry.Answer(change.token(), state.view().number(), true, "");
        context.counters().add(Count.STACK_CHANGES);
        boolean wasDurable = state.isDurable();
        membership.beginEpoch(migrates ? Cause.MIGRATED : Cause.VOTED, nowNanos);
        Outcome<StackChangeResult> done = new Outcome.Done<>(
                Receipt.NONE,
                new StackChangeResult(epoch, lastIndex, state.view().timeline(), List.of()));
        if (state.isDurable() && !wasDurable) {
            unstored.put(change.token(), done);
        } else {
            conclude(change.token(), done);
        }
    }

    /**
     * Returns the stack that was prepared for the vote if it can still be used, and otherwise resolves the stack again.
     * The bundle of the prepared protocol may be about to be removed.
     */
    private ResolvedStack next(ProtocolStack decided, NetworkPath path) {
        if (epochs.prepared().filter(made -> made.path() == path).isEmpty()) {
            epochs.dropPrepared();
        }
        return epochs.prepared().or(() -> state.stackOf(decided, path)).orElseThrow();
    }

    // ---- 6. answer the caller

    private void conclude(long token, Outcome<StackChangeResult> outcome) {
        proposedOver.remove(token);
        CompletableFuture<Outcome<StackChangeResult>> waiting = own.remove(token);
        if (waiting != null) {
            settle(waiting, outcome);
        }
    }

    private void settle(CompletableFuture<Outcome<StackChangeResult>> waiting, Outcome<StackChangeResult> outcome) {
        context.executors().callbacks().execute(() -> waiting.complete(outcome));
    }

    /**
     * Cancels the pending proposal, because another stack was forced. Proposals of this node that are not in the log
     * yet stay valid, and enter the log later.
     */
    void forget() {
        unstored.keySet()
                .forEach(token -> conclude(
                        token, new Outcome.Unknown<>("the group was forced to continue before its state was on disk")));
        unstored.clear();
        Optional<Long> fallen = vote.pending()
                .map(StackEntry.Proposal::token)
                .or(() -> vote.decided().map(made -> made.token()));
        vote.forget();

        migration.drop();
        pauses.abandoned();
        answerDueInView = 0;
        unsent = null;
        fallen.ifPresent(token -> conclude(
                token,
                new Outcome.NotExecuted<>(
                        Outcome.Reason.REFUSED,
                        "the group was forced to continue before all members had agreed to this change")));
    }

    /**
     * Completes the pending requests of this node's callers with an unknown outcome, because the member is ending or
     * nothing is being ordered.
     */
    public void giveUp(String why) {
        for (CompletableFuture<Outcome<StackChangeResult>> waiting : own.values()) {
            settle(waiting, new Outcome.Unknown<>(why));
        }
        own.clear();
    }
}
