package org.consort.host;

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
import org.consort.host.epochs.StackVote;
import org.consort.host.metrics.GroupCounters.Count;
import org.consort.host.security.GroupSecurity;
import org.consort.host.security.SecurityLevel;
import org.consort.host.wire.Entries;
import org.consort.host.wire.StackEntry;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * This member's part in changes of the stack. It proposes changes, answers the proposals of others after it has created an idle machine for
 * them, and ends the epoch at the block that contains the last missing answer. Group's thread.
 */
final class StackChange {

    private static final Logger LOG = LoggerFactory.getLogger(StackChange.class);

    /**
     * How long, at most, submissions after this member's consent wait for the new epoch. What the old epoch has not delivered by its end is
     * sent again, so little should be in flight then. But a member that is slow to consent must not hold up the others.
     */
    private static final long HOLD_NANOS = 20_000_000;

    private final LocalMember local;
    private final StackVote vote = new StackVote();
    private final TransportMigration migration;
    private final Map<Long, CompletableFuture<Outcome<StackChangeResult>>> own = new HashMap<>();
    private Optional<StackVote.Decision.Change> decided = Optional.empty();
    private StackEntry.@Nullable Answer unsent;
    /** Number of the view in which an answer is due; 0 if none is. */
    private long owedFor;
    /** Until when submissions wait for the new epoch; if they do. */
    private long heldUntilNanos = Long.MAX_VALUE;

    StackChange(LocalMember local) {
        this.local = local;
        this.migration = new TransportMigration(local, this::submit);
    }

    /** A user of this node wants another stack. */
    void propose(ProtocolStack wanted, CompletableFuture<Outcome<StackChangeResult>> outcome) {
        if (local.phase() != LocalMember.Phase.MEMBER) {
            settle(
                    outcome,
                    new Outcome.NotExecuted<>(
                            Outcome.Reason.NOT_A_MEMBER,
                            "this node is not in the group: "
                                    + local.host.group().stateDetail()));
            return;
        }
        String stopped = local.orderingWatchdog.trouble();
        if (!stopped.isEmpty()) {
            settle(
                    outcome,
                    new Outcome.NotExecuted<>(
                            Outcome.Reason.BLOCKED, "the group can't decide on a change: " + stopped));
            return;
        }
        ProtocolStack stack = local.host.security().inner(wanted, local.paths.main().transport);
        Optional<String> clash = local.membership.clash(stack, local.view());
        if (clash.isPresent()) {
            settle(
                    outcome,
                    new Outcome.NotExecuted<>(Outcome.Reason.REFUSED, local.self.name() + " can't: " + clash.get()));
            return;
        }
        long token = local.host.environment().random();
        own.put(token, outcome);
        submit(new StackEntry.Proposal(token, stack)).thenAccept(result -> {
            if (result instanceof Outcome.NotExecuted<?> rejected) {
                local.execute(() -> conclude(token, rejected.asFailure()));
            }
        });
    }

    /** This node needs another epoch of the current stack. */
    void restart(CompletableFuture<Outcome<StackChangeResult>> outcome) {
        long token = local.host.environment().random();
        own.put(token, outcome);
        ProtocolStack present = local.membership.published();
        submit(new StackEntry.Proposal(token, present, true)).thenAccept(result -> {
            if (!(result instanceof Outcome.Done)) {
                local.execute(() ->
                        conclude(token, new Outcome.NotExecuted<>(Outcome.Reason.REFUSED, String.valueOf(result))));
            }
        });
    }

    /** The log has an entry that {@code origin} submitted. The payload is borrowed. */
    void entry(ByteReader in, Member origin, long index) {
        try {
            take(StackEntry.read(in), origin, index);
        } catch (MalformedException e) {
            // The same bytes are refused by the same rule at every member, so the replicas stay equal.
            local.host.counters().add(Count.ENTRIES_UNKNOWN_TARGET);
        }
    }

    private void take(StackEntry entry, Member origin, long index) {
        Optional<StackVote.Decision> decision;
        if (entry instanceof StackEntry.Proposal proposal) {
            LOG.info(
                    "group={} epoch={} index={} member={} proposes=\"{}\"",
                    local.name(),
                    local.membership.epoch(),
                    index,
                    origin.id(),
                    proposal.stack());
            Optional<String> flaw = SecurityLevel.flaw(proposal.stack().transport());
            decision = flaw.isPresent()
                    ? StackVote.refusal(proposal.token(), flaw.get())
                    : proposed(proposal, origin.name());
            if (decision.isEmpty()) {
                local.pauses.proposed(local.now());
                answer(local.view());
            }
        } else if (entry instanceof StackEntry.Answer answer) {
            decision = vote.answered(origin.id(), origin.ordinal(), answer, local.view());
        } else {
            vote.opened(origin.ordinal(), (StackEntry.Endpoint) entry);
            decision = Optional.empty();
        }
        if (decision.isPresent()) {
            judge(decision.get());
        }
    }

    private Optional<StackVote.Decision> proposed(StackEntry.Proposal proposal, String by) {
        return decided.isPresent()
                ? StackVote.refusal(
                        proposal.token(), "a change to " + decided.get().stack() + " is being made; try again")
                : vote.proposed(proposal, by, local.membership.published());
    }

    private void judge(StackVote.Decision decision) {
        if (decision instanceof StackVote.Decision.Change change) {
            decided = Optional.of(change);
        } else if (decision instanceof StackVote.Decision.Refusal refusal) {
            LOG.info("group={} stack=unchanged why=\"{}\"", local.name(), refusal.why());
            if (vote.pending().isEmpty() && decided.isEmpty()) {
                local.epochs.dropPrepared();
                migration.drop();
                local.pauses.fell();
            }
            conclude(refusal.token(), new Outcome.NotExecuted<>(Outcome.Reason.REFUSED, refusal.why()));
        }
    }

    /** A view was installed. All its members have to be able to run the proposed stack, and the new machine has to suit the view. */
    void viewChanged(View view) {
        vote.viewChanged(view);
        answer(view);
    }

    private void answer(View view) {
        if (vote.pending().isEmpty() || !view.contains(local.self)) {
            return;
        }
        StackEntry.Proposal proposal = vote.pending().get();
        owedFor = view.number();
        local.epochs.dropPrepared();
        migration.begin(proposal.token(), proposal.stack().transport());
        answerIfReady();
    }

    /** Answers once it is known whether this member can run the proposed stack. Over the current transport, that is known immediately. */
    private void answerIfReady() {
        if (owedFor == 0 || vote.pending().isEmpty() || local.phase() != LocalMember.Phase.MEMBER) {
            return;
        }
        StackEntry.Proposal proposal = vote.pending().get();
        Optional<TransportMigration.Readiness> readiness = migration.look(local.view(), vote.endpoints());
        if (readiness.isPresent()) {
            owedFor = 0;
            Optional<String> clash = readiness.get().refusal().or(() -> unwanted(vote.origin(), proposal.again()));
            if (clash.isEmpty()) {
                clash = local.membership.prepare(proposal.stack(), local.view());
            }
            unsent = new StackEntry.Answer(proposal.token(), local.view().number(), clash.isEmpty(), clash.orElse(""));
        }
    }

    /**
     * Why this node accepts no change from a member. It always accepts another epoch of the same stack, which a bundle update at that
     * member needs and which changes nothing.
     */
    private Optional<String> unwanted(String by, boolean again) {
        GroupSecurity security = local.host.security();
        return again || security.mayChange(by) ? Optional.empty() : Optional.of(security.onlyOperators(by));
    }

    /** Sends the answer that is due, if the submission queue accepts it. */
    void tick() {
        answerIfReady();
        if (vote.pending().isEmpty() || local.now() >= heldUntilNanos) {
            letGo();
        }
        StackEntry.Answer answer = unsent;
        if (answer == null || local.phase() != LocalMember.Phase.MEMBER) {
            return;
        }
        letGo();
        CompletableFuture<Outcome<ByteBuffer>> taken = submit(answer);
        // A refusal is known immediately: the submission queue is full, or closed for now.
        boolean refused = taken.isDone() && taken.join() instanceof Outcome.NotExecuted;
        unsent = refused ? answer : null;
        if (!refused && answer.agrees() && isPending(answer.token())) {
            local.submissions.hold();
            heldUntilNanos = local.now() + HOLD_NANOS;
        }
    }

    private boolean isPending(long token) {
        return vote.pending().isPresent() && vote.pending().get().token() == token;
    }

    /** When {@link #tick} is to be called at the latest. */
    long nextDeadlineNanos() {
        return heldUntilNanos;
    }

    private void letGo() {
        if (heldUntilNanos != Long.MAX_VALUE) {
            heldUntilNanos = Long.MAX_VALUE;
            local.submissions.letGo();
        }
    }

    /** The pending proposal is void, since another stack was forced. This node's proposals that are not in the log yet enter it later. */
    void forget() {
        Optional<Long> fallen =
                vote.pending().map(StackEntry.Proposal::token).or(() -> decided.map(made -> made.token()));
        vote.forget();
        decided = Optional.empty();
        migration.drop();
        local.pauses.fell();
        owedFor = 0;
        unsent = null;
        fallen.ifPresent(token -> conclude(
                token,
                new Outcome.NotExecuted<>(
                        Outcome.Reason.REFUSED, "the group was forced to go on before all had agreed to this")));
    }

    /** What the log decided in the block or view that has just been applied. Asking clears it. */
    Optional<StackVote.Decision.Change> takeDecided() {
        Optional<StackVote.Decision.Change> now = decided;
        decided = Optional.empty();
        return now;
    }

    /**
     * The change was made. This member sends one more answer, which no vote waits for. It is the first entry that the new stack has to
     * deliver, so it shows that the stack works, and {@link org.consort.host.metrics.PauseMeter} measures when.
     */
    void made(StackVote.Decision.Change change, long epoch, long lastIndex) {
        migration.arrived();
        unsent = new StackEntry.Answer(change.token(), local.view().number(), true, "");
        conclude(
                change.token(),
                new Outcome.Done<>(
                        Receipt.NONE,
                        new StackChangeResult(epoch, lastIndex, local.view().line(), List.of())));
    }

    private void conclude(long token, Outcome<StackChangeResult> outcome) {
        CompletableFuture<Outcome<StackChangeResult>> waiting = own.remove(token);
        if (waiting != null) {
            settle(waiting, outcome);
        }
    }

    private void settle(CompletableFuture<Outcome<StackChangeResult>> waiting, Outcome<StackChangeResult> outcome) {
        local.host.executors().callbacks().execute(() -> waiting.complete(outcome));
    }

    private CompletableFuture<Outcome<ByteBuffer>> submit(StackEntry entry) {
        ByteBuffer bytes = ByteBuffer.wrap(entry.write(new ByteWriter()).toBytes());
        return local.submissions.submit(Entries.STACK, Entries.MESSAGE_TARGET, bytes, Delivery.ATOMIC);
    }

    /** Ends the wait of this node's callers: the member ends, or nothing is ordered. */
    void giveUp(String why) {
        for (CompletableFuture<Outcome<StackChangeResult>> waiting : own.values()) {
            settle(waiting, new Outcome.Unknown<>(why));
        }
        own.clear();
    }

    void write(ByteWriter out) {
        vote.write(out);
    }

    void read(ByteReader in) {
        vote.read(in);
    }
}
