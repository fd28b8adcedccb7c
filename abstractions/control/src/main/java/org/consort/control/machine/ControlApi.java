package org.consort.control.machine;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.consort.Delivery;
import org.consort.Group;
import org.consort.MemberId;
import org.consort.Outcome;
import org.consort.PlainText;
import org.consort.Registration;
import org.consort.Statistics;
import org.consort.control.Change;
import org.consort.control.ChangeHandler;
import org.consort.control.CommitRule;
import org.consort.control.Control;
import org.consort.control.Decision;
import org.consort.control.DecisionFunction;
import org.consort.control.Handler;
import org.consort.control.History;
import org.consort.control.HistoryHead;
import org.consort.control.Result;
import org.consort.models.CallWindows;
import org.consort.models.Responses;
import org.consort.spi.ByteWriter;
import org.consort.spi.ValueFuture;
import org.consort.spi.model.Model;

/**
 * The {@link Control} that users call, on any thread and across all incarnations of the member. It turns calls into log
 * entries, and responses into decisions.
 */
final class ControlApi implements Control {

    private static final History NOTHING_YET =
            new History(new HistoryHead(0, "0".repeat(2 * HashChain.HASH_BYTES)), List.of());

    private static final CallWindows.Size VOTED = new CallWindows.Size(Limits.PENDING, Limits.PENDING_BYTES / 2);

    /** Leaves room in the backlog of changes for the round trips that a checkpoint takes. */
    private static final CallWindows.Size INLINE = new CallWindows.Size(8192, 4 << 20);

    private final Group group;
    private final CallWindows windows;
    private final LocalRegistry registry;

    ControlApi(Group group, LocalRegistry registry) {
        this.group = group;
        this.windows = new CallWindows(group);
        this.registry = registry;
    }

    @Override
    public Registration register(String type, Handler handler) {
        if (type.startsWith("consort.")) {
            throw new IllegalArgumentException(
                    "change type '" + PlainText.line(type) + "': names that begin with 'consort.' are reserved");
        }
        Change.of(type, ByteBuffer.allocate(0));
        return registry.register(type, requireNonNull(handler, "handler"));
    }

    @Override
    public Registration register(String rule, DecisionFunction judgement) {
        CommitRule.named(rule);
        return registry.register(rule, requireNonNull(judgement, "judgement"));
    }

    @Override
    public CompletableFuture<Decision> submit(Change change) {
        boolean isVoted = registry.handler(change.type()).orElse(null) instanceof ChangeHandler;
        return windows.admit(
                isVoted ? "voted changes" : "inline changes",
                (isVoted ? VOTED : INLINE).perMember(group),
                change.argument().remaining(),
                () -> ValueFuture.of(decide(change)));
    }

    private CompletableFuture<Outcome<Decision>> decide(Change change) {
        String type = change.type();
        Optional<Handler> handler = registry.handler(type);
        if (handler.isEmpty()) {
            return rejected(
                    Outcome.Reason.NO_SUCH_TARGET,
                    "no handler for change type '" + type + "' on this member: register one first");
        }
        Optional<ControlStateMachine> at = registry.serving();
        if (at.isEmpty()) {
            return notYet();
        }
        Optional<Checkpoints.Refusal> refusal =
                at.get().refusal(type, change.argument().remaining());
        if (refusal.isPresent()) {
            return rejected(refusal.get().reason(), refusal.get().detail());
        }
        if (!(handler.get() instanceof ChangeHandler voted)) {
            MemberId self = at.get().self();
            return at.get()
                    .context()
                    .submit(InlineChangeCodec.encode(type, change.argument()), Delivery.ATOMIC)
                    .thenApply(outcome -> conclusion(outcome, self));
        }
        Set<String> resources;
        try {
            resources = checked(voted.resources(change.argument().asReadOnlyBuffer()));
        } catch (Exception e) {
            return CompletableFuture.completedFuture(new Outcome.NotExecuted<>(
                    Outcome.Reason.REFUSED, "the handler failed to name the change's resources: " + e, Optional.of(e)));
        }
        return propose(at.get(), change, voted.deterministic(), new ChangeScope(type, resources));
    }

    @Override
    public CompletableFuture<Decision> compareHeads() {
        Optional<ControlStateMachine> at = registry.serving();
        if (at.isEmpty()) {
            return ValueFuture.of(notYet());
        }
        // Use a unique resource name, which conflicts with no other change. The comparison then never waits, and
        // compares the history heads at its own log position.
        String own = ControlStateMachine.HEADS + "/" + at.get().self() + "/"
                + registry.callers().nextToken();
        ChangeScope scope = new ChangeScope(ControlStateMachine.HEADS, Set.of(own));
        return windows.admit(
                "voted changes",
                VOTED.perMember(group),
                0,
                () -> ValueFuture.of(propose(at.get(), Change.of(ControlStateMachine.HEADS, ""), true, scope)));
    }

    @Override
    public History history() {
        return registry.visible().map(machine -> machine.chain().history()).orElse(NOTHING_YET);
    }

    @Override
    public Statistics statistics() {
        HistoryHead head =
                registry.visible().map(machine -> machine.chain().head()).orElse(NOTHING_YET.head());
        ControlCounters counters = registry.counters();
        Statistics.Builder all = Statistics.builder();
        all.put("control.history.count", head.count());
        all.put("control.history.head", head.hash());
        all.put("control.checkpoints", counters.checkpoints.sum());
        all.put("control.committed", counters.committed.sum());
        all.put("control.expired", counters.expired.sum());
        all.put("control.handler.failures", counters.handlerFailures.sum());
        all.put("control.malformed", counters.malformed.sum());
        all.put("control.refused", counters.refused.sum());
        all.put("control.rolledback", counters.rolledBack.sum());
        return all.build();
    }

    private CompletableFuture<Outcome<Decision>> propose(
            ControlStateMachine at, Change change, boolean deterministic, ChangeScope scope) {
        CompletableFuture<Outcome<Decision>> conclusion = at.context().future();
        long token = registry.callers().add(conclusion);
        ChangeProposal proposal = new ChangeProposal(
                token,
                deterministic,
                change.ejectOnMismatch(),
                (int) change.timeout().toMillis(),
                scope,
                change.target(),
                change.rule(),
                change.argument());
        ByteWriter out = new ByteWriter(change.argument().remaining() + 256).putByte(ControlStateMachine.CHANGE);
        proposal.write(out);

        at.context().submit(out.buffer(), Delivery.ATOMIC).thenAccept(outcome -> {
            // Handle only failures here. If the change was accepted for voting, the state machine completes the
            // caller's future.
            if (Responses.outcome(outcome) instanceof Outcome.Failure<?> failure) {
                Outcome<?> told = outcome.isDone() && failure instanceof Outcome.NotExecuted<?> refusal
                        ? registry.callers().refused(token, refusal)
                        : failure;
                registry.callers().take(token).ifPresent(caller -> caller.complete(told.asFailure()));
            }
        });
        return conclusion;
    }

    /**
     * Rejects a call that is made before the first incarnation serves requests. An incarnation that has ended rejects
     * calls itself.
     */
    private CompletableFuture<Outcome<Decision>> notYet() {
        return CompletableFuture.completedFuture(Model.notJoined(group));
    }

    /** Converts the response to an inline change into the outcome for its caller. */
    private static Outcome<Decision> conclusion(Outcome<ByteBuffer> outcome, MemberId self) {
        Outcome<ByteBuffer> applied = Responses.outcome(outcome);
        if (!(applied instanceof Outcome.Done<ByteBuffer> done)) {
            return applied.asFailure();
        }
        ByteBuffer bytes = done.value().duplicate();
        boolean succeeded = bytes.hasRemaining() && bytes.get() == InlineChangeCodec.SUCCEEDED;
        Result result = succeeded
                ? new Result(self, Result.Kind.SUCCEEDED, bytes.slice(), "")
                : new Result(self, Result.Kind.FAILED, Handler.EMPTY, InlineChangeCodec.reason(bytes));
        return new Outcome.Done<>(
                done.receipt(),
                new Decision(done.receipt(), done.receipt().index(), Decision.Status.COMMITTED, List.of(result)));
    }

    private static Set<String> checked(Set<String> resources) {
        boolean good = resources.size() <= ChangeProposal.RESOURCE_LIMIT
                && resources.stream().allMatch(r -> !r.isEmpty() && r.length() <= ChangeProposal.NAME_BYTES / 4);
        if (!good) {
            throw new IllegalArgumentException("use at most " + ChangeProposal.RESOURCE_LIMIT + " names of 1 to "
                    + ChangeProposal.NAME_BYTES / 4 + " characters");
        }
        return Set.copyOf(resources);
    }

    private static CompletableFuture<Outcome<Decision>> rejected(Outcome.Reason reason, String detail) {
        return CompletableFuture.completedFuture(new Outcome.NotExecuted<>(reason, detail));
    }
}
