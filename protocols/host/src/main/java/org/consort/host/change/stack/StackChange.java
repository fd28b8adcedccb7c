package org.consort.host.change.stack;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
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
import org.consort.spi.Blocking;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Changes the stack of a running group by a vote in the log. The steps follow each other in this file:
 *
 * <ol>
 *   <li><b>Propose.</b> One member submits the proposal.
 *   <li><b>Vote.</b> Every member applies the proposal and the answers to its {@link StackVote}, which alone holds the
 *       decision.
 *   <li><b>Prepare and answer.</b> Each member creates an idle protocol instance, links over a new transport if there
 *       is one ({@link TransportMigration}), and submits its answer.
 *   <li><b>End the epoch</b> at the block with the last missing answer.
 *   <li><b>Begin the next epoch</b> with the prepared instance.
 *   <li><b>Answer the caller</b> at the member that proposed the change.
 * </ol>
 *
 * <p>{@link ForcedStackChange} is for a group that can't vote any more. Group's thread.
 */
public final class StackChange implements MembershipListener {

    private static final Logger LOG = LoggerFactory.getLogger(StackChange.class);

    /**
     * How long, at most, submissions after this member's consent wait for the new epoch. What the old epoch has not
     * delivered by its end is sent again, so little should be in flight then. But a member that is slow to consent must
     * not hold up the others.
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
    private final StackVote vote;
    private final TransportMigration migration;
    private final Map<Long, CompletableFuture<Outcome<StackChangeResult>>> own = new HashMap<>();
    /** The stack that the group had when this member made each of its undecided proposals. */
    private final Map<Long, ProtocolStack> proposedOver = new HashMap<>();

    /**
     * The results of changes from memory to disk, by token, until the first entry of the new epoch shows that the state
     * is on disk.
     */
    private final Map<Long, Outcome<StackChangeResult>> unstored = new HashMap<>();

    /** For the answer that is due to a change from memory to disk: see {@link LogStorage#prepareFirstLog}. */
    private @Nullable CompletableFuture<Optional<String>> diskFailure;

    private StackEntry.@Nullable Answer unsent;
    /** Number of the view in which an answer is due; 0 if none is. */
    private long answerDueInView;
    /** Until when submissions are held back for the new epoch, if they are. */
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
            SilenceDetector silence) {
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

    /** A user of this node wants another stack. */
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

    /** Proposes another epoch of the current stack, which the update of a protocol's bundle needs. */
    public void proposeSameStack(CompletableFuture<Outcome<StackChangeResult>> outcome) {
        submitProposal(state.namedStack(), true, outcome);
    }

    /** If the submission's outcome is unknown, the member is ending, and {@link #giveUp} answers the caller. */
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

    /** The log has an entry that {@code origin} submitted. The payload is borrowed. */
    public void entry(ByteReader in, Member origin, long index) {
        unstored.forEach(this::conclude);
        unstored.clear();
        try {
            applyEntry(StackEntry.read(in), origin, index);
        } catch (MalformedException e) {
            // The same bytes are refused by the same rule at every member, so the replicas stay equal.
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

    /** An accepted change stays in the vote until the end of its block, see step 4. */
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
            // This node may have replayed a proposal before it became a member.
            pauses.abandoned();
        }
        viewChanged(view);
    }

    @Override
    public void viewInstalled(View view, View before, List<String> lost) {
        viewChanged(view);
    }

    /** All members of a view have to be able to run the proposed stack, and the new instance has to suit the view. */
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

    /** Answers once it is known whether this member can run the proposed stack. */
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
     * Why this member withdraws its own proposal. A proposal repeats the parts of the stack that the user did not mean
     * to change. So it would undo a change that was ordered before it.
     */
    private Optional<String> outdated(StackEntry.Proposal proposal) {
        ProtocolStack present = state.namedStack();
        return Optional.ofNullable(proposedOver.get(proposal.token()))
                .filter(before -> !before.equals(present))
                .map(before -> "the group moved from " + before + " to " + present
                        + " after this change was requested; try again");
    }

    /**
     * Why this node accepts no change from a member. It always accepts another epoch of the same stack, which a bundle
     * update at that member needs and which changes nothing.
     */
    private Optional<String> unauthorized(String by, boolean again) {
        GroupSecurity security = context.security();
        return again || security.mayChange(by) ? Optional.empty() : Optional.of(security.onlyOperators(by));
    }

    /** Creates the instance of the next epoch, idle. Empty while it is not known whether this member can run it. */
    private Optional<Readiness> prepare(ProtocolStack wanted, View view) {
        Optional<String> clash = state.refusal(wanted, view);
        if (clash.isPresent()) {
            return clash.map(Readiness::refused);
        }
        ResolvedStack stack = epochs.prepared()
                .or(() -> state.stackOf(wanted, paths.at(wanted.transport()).orElseThrow()))
                .orElseThrow();
        try {
            return epochs.prepare(stack, view, context.now()) ? prepareDisk(stack) : Optional.empty();
        } catch (Exception | Error e) {
            LOG.error("CONSORT-H108 group={} stack=\"{}\" can't be created on this node", context.name(), wanted, e);
            return Optional.of(Readiness.refused(InstalledProtocol.describeFailure(stack.factory(), e)));
        }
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
     * Called in every duty cycle. Submits the answer that is due, and holds back or releases the submissions behind it.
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
        // A refusal is known immediately: the submission queue is full, or closed for now.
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

    /** When {@link #sendAnswer} is to be called at the latest. */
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

    /** A block was applied. If it had the last missing answer, the protocol's later deliveries do not count. */
    public void endEpochIfDecided() {
        if (vote.decided().isPresent()) {
            epochs.end();
        }
    }

    // ---- 5. begin the next epoch

    /** Carries out the decided change, if the epoch has ended. The old protocol has returned by now. */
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
        // No vote waits for this answer. It is the first entry of the new epoch, and so shows that the stack works.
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

    /** The stack that was prepared for the vote, if that can still be used: its bundle may be about to be removed. */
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
     * The pending proposal is void, since another stack was forced. This node's proposals that are not in the log yet
     * enter it later.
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

    /** Ends the wait of this node's callers: the member ends, or nothing is ordered. */
    public void giveUp(String why) {
        for (CompletableFuture<Outcome<StackChangeResult>> waiting : own.values()) {
            settle(waiting, new Outcome.Unknown<>(why));
        }
        own.clear();
    }
}
