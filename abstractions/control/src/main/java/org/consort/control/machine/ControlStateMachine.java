package org.consort.control.machine;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.consort.Delivery;
import org.consort.Member;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.View;
import org.consort.control.ChangeExecution;
import org.consort.control.CommitRule;
import org.consort.control.Decision;
import org.consort.control.DecisionFunction;
import org.consort.control.Result;
import org.consort.models.ModelStateMachine;
import org.consort.models.Names;
import org.consort.models.Responses;
import org.consort.spi.ByteReader;
import org.consort.spi.ByteWriter;
import org.consort.spi.MalformedException;
import org.consort.spi.model.Entry;
import org.consort.spi.model.Snapshot;
import org.consort.spi.model.StateMachineContext;
import org.consort.spi.protocol.Tally;

/**
 * Decides every change in the same way at every member.
 *
 * <p>The class connects three parts that run on different threads. <em>Replicated state</em> consists of the history,
 * the members, the pending changes and the {@link Checkpoints}. Only log events (an entry, a tally or a view) modify
 * it, on the group's thread. <em>User code</em> is run by the {@link HandlerRegistry} in log order. The handlers of
 * voted changes run on worker threads, and their results become this member's answers in the vote. <em>Callers</em> use
 * the {@link ControlApi} on any thread. The API object outlives this state machine, and looks up the serving state
 * machine in the {@link LocalRegistry}.
 *
 * <p>A change is <em>open</em> once its entry is applied, and <em>started</em> when no earlier open change conflicts
 * with it. It is <em>decided</em> by the first event that makes the outcome of its rule certain: a tally, a view that
 * removes a target, the verdict of a registered decision function, or the expiry entry that any member submits when its
 * timer fires. Every change is therefore decided eventually.
 */
final class ControlStateMachine extends ModelStateMachine<SavedState> {

    /** The kinds of log entries. The first byte of an entry holds its kind. */
    static final int INLINE = 1;

    static final int CHANGE = 2;
    static final int EXPIRE = 3;
    static final int VERDICT = 4;
    static final int CHECKPOINT = 5;

    /** The name of the built-in change type that compares the members' histories. */
    static final String HEADS = "consort.heads";

    private static final long RETRY_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final ByteBuffer NO_RESULTS = ByteBuffer.allocate(0);

    private final LocalRegistry registry;
    private final ControlCounters counters;
    private final HandlerRegistry handlerRegistry;
    private final Checkpoints checkpoints;
    private final HashChain chain;
    private final ExpiryTimers expiries;
    private final Map<Long, PendingChange> pending = new TreeMap<>();
    private ConflictQueue<PendingChange> conflicts = new ConflictQueue<>(PendingChange::sharesTargetWith);
    private List<Member> members = List.of();
    private int pendingBytes;

    ControlStateMachine(
            StateMachineContext context, LocalRegistry registry, int historyRecords, Checkpoints.Sizes sizes) {
        super(context, registry.counters());
        this.registry = registry;
        this.counters = registry.counters();
        this.handlerRegistry = new HandlerRegistry(context, registry);
        this.checkpoints = new Checkpoints(context, handlerRegistry, sizes);
        this.chain = new HashChain(historyRecords);
        this.expiries = new ExpiryTimers(context);
    }

    /**
     * Returns the handler registry. Other threads may call only those of its methods that are documented as callable on
     * any thread.
     */
    HandlerRegistry handlers() {
        return handlerRegistry;
    }

    /** See {@link Checkpoints#refusal}. */
    Optional<Checkpoints.Refusal> refusal(String type, int argumentBytes) {
        return checkpoints.refusal(type, argumentBytes);
    }

    /** Returns the history's hash chain. Any thread may read it. */
    HashChain chain() {
        return chain;
    }

    @Override
    protected ByteBuffer execute(Entry entry, ByteReader in) {
        registry.reaches(this, entry);
        int kind = in.getByte();
        return switch (kind) {
            case INLINE -> inline(entry, in);
            case CHANGE -> open(entry, in.getRestView());
            case EXPIRE -> expire(entry, in);
            case VERDICT -> verdict(entry, in);
            case CHECKPOINT -> {
                checkpoints.apply(entry, in);
                yield NOTHING;
            }
            default -> throw new MalformedException("an entry of kind " + kind);
        };
    }

    @Override
    protected ByteBuffer malformed(String why) {
        return Responses.notExecuted(Outcome.Reason.REFUSED, "the group could not decode the entry: " + why);
    }

    @Override
    public void tallied(Tally tally, long index) {
        enter();
        PendingChange change = pending.get(tally.voteId());
        if (change == null) {
            // The change is already decided, so late answers and repeated tallies have no effect.
            return;
        }
        for (TargetState target : change.targets()) {
            ByteBuffer answer = tally.answers().get(target.ordinal());
            if (answer != null && answer.remaining() <= Tally.ANSWER_LIMIT) {
                target.answered(answer);
            }
        }
        conclude(change, index);
    }

    @Override
    public void viewChanged(View view) {
        enter();
        registry.reaches(this, view);
        registry.callers().viewChanged(view);
        members = view.members();
        checkpoints.viewChanged(view);
        if (view.contains(self())) {
            handlerRegistry.endReplay();
        }
        for (PendingChange change : List.copyOf(pending.values())) {
            change.targets().stream()
                    .filter(target -> !view.contains(target.member()))
                    .forEach(TargetState::lost);
            conclude(change, view.index());
        }
    }

    @Override
    public void alarm(long token) {
        enter();
        PendingChange change = pending.get(token);
        if (token == Checkpoints.ALARM) {
            checkpoints.alarm();
        } else if (token == ExpiryTimers.ALARM) {
            for (long index : expiries.alarm()) {
                submit(new ByteWriter(16).putByte(EXPIRE).putLong(index));
                // Submit the expiry again until the change is decided, because the entry may be rejected or lost in a
                // view change.
                expiries.start(index, RETRY_NANOS);
            }
        } else if (change != null && change.awaitsJudgement()) {
            evaluateRule(change);
        }
    }

    @Override
    protected Snapshot capture() {
        return new StateSnapshot(save(handlerRegistry.save()), handlerRegistry);
    }

    @Override
    protected SavedState read(InputStream in) throws IOException {
        return SavedState.readFrom(in);
    }

    @Override
    public boolean isAwaited() {
        return pending.values().stream().anyMatch(change -> change.caller().isPresent());
    }

    @Override
    public void stop() {
        handlerRegistry.stop();
        pending.values().forEach(change -> forget(change, "this member stopped before the change was decided"));
    }

    /** Returns the replicated state, combined with the given handler states. */
    SavedState save(List<SavedHandlerState> handlers) {
        ByteBuffer open = SavedState.writePending(pending.values(), pending.size());
        return new SavedState(chain.tip(), chain.links(), members, open, handlers, checkpoints.save());
    }

    private ByteBuffer inline(Entry entry, ByteReader in) {
        ByteBuffer whole = in.copy().getRestView();
        String type = Names.read(in);
        Optional<ByteBuffer> refusal = checkpoints.admit(type, entry, members);
        if (refusal.isPresent()) {
            counters.refused.increment();
            return entry.isLocal() ? refusal.get() : NOTHING;
        }
        Receipt receipt = receipt(entry);
        CommittedChange change = new CommittedChange(
                new ChangeExecution(type, in.getRestView(), receipt, entry.sender()), Optional.empty());
        checkpoints.committed(change);
        InlineChangeCodec.Done done = handlerRegistry.inline(change.execution());
        chain.append(
                new HashChain.Facts(receipt, entry.index(), type, entry.sender(), Decision.Status.COMMITTED),
                whole,
                NO_RESULTS.duplicate());
        handlerRegistry.reached(chain.tip());
        counters.committed.increment();
        return entry.isLocal() ? done.encode() : NOTHING;
    }

    private ByteBuffer open(Entry entry, ByteBuffer payload) {
        ChangeProposal proposal = ChangeProposal.read(ByteReader.of(payload));
        if (pending.size() >= Limits.PENDING
                || pendingBytes + payload.remaining() > Limits.PENDING_BYTES
                || payload.remaining() > Limits.ENTRY_BYTES) {
            counters.refused.increment();
            return Responses.notExecuted(
                    Outcome.Reason.BUSY,
                    "the group has " + Limits.PENDING
                            + " undecided changes, or they use too many bytes: try again later");
        }
        Optional<ByteBuffer> refusal =
                proposal.type().equals(HEADS) ? Optional.empty() : checkpoints.admit(proposal.type(), entry, members);
        if (refusal.isPresent()) {
            counters.refused.increment();
            return entry.isLocal() ? refusal.get() : NOTHING;
        }
        Receipt receipt = receipt(entry);
        PendingChange change = new PendingChange(
                receipt, entry.sender(), TargetAnswer.copy(payload), TargetResolver.of(proposal.target(), members));
        if (entry.isLocal()) {
            registry.callers().take(proposal.token()).ifPresent(change::caller);
        }
        admit(change);
        if (proposal.type().equals(HEADS) && change.openTargetOf(self()).isPresent()) {
            // Answer now, not when the change starts: all members must report the history head as of this change's own
            // log entry.
            context().answer(change.index(), head());
        }
        conclude(change, entry.index());
        return NOTHING;
    }

    private void admit(PendingChange change) {
        pending.put(change.index(), change);
        pendingBytes += change.entry().remaining();
        expiries.start(
                change.index(), TimeUnit.MILLISECONDS.toNanos(change.proposal().limitMillis()));
        if (conflicts.add(change, change.proposal().scope())) {
            start(change);
        }
    }

    private void start(PendingChange change) {
        if (change.openTargetOf(self()).isEmpty()) {
            context().answer(change.index(), NOTHING);
            return;
        }
        if (change.proposal().type().equals(HEADS)) {
            return;
        }
        handlerRegistry.prepare(
                change,
                answer -> context().execute(() -> {
                    // After a restore, the same index may belong to another change, which must not get this answer.
                    if (pending.get(change.index()) == change) {
                        context().answer(change.index(), answer);
                    }
                }));
    }

    private ByteBuffer head() {
        HashChain.Tip tip = chain.tip();
        return TargetAnswer.succeeded(
                new ByteWriter(40).putLong(tip.count()).putRaw(tip.hash()).buffer());
    }

    private void conclude(PendingChange change, long index) {
        Optional<Boolean> verdict = change.verdict();
        if (verdict.isPresent()) {
            decide(change, verdict.get() ? Decision.Status.COMMITTED : Decision.Status.ROLLED_BACK, index);
        } else if (change.awaitsJudgement() && change.takeJudgement()) {
            evaluateRule(change);
        }
    }

    private ByteBuffer expire(Entry entry, ByteReader in) {
        long index = in.getLong();
        in.atEnd();
        PendingChange change = pending.get(index);
        if (change != null) {
            boolean met = DecisionArithmetic.isMet(change.proposal().rule(), change.results());
            decide(change, met ? Decision.Status.COMMITTED : Decision.Status.EXPIRED, entry.index());
        }
        return NOTHING;
    }

    private ByteBuffer verdict(Entry entry, ByteReader in) {
        long index = in.getLong();
        boolean commits = in.getByte() == 1;
        in.atEnd();
        PendingChange change = pending.get(index);
        if (change != null && change.awaitsJudgement()) {
            decide(change, commits ? Decision.Status.COMMITTED : Decision.Status.ROLLED_BACK, entry.index());
        }
        return NOTHING;
    }

    private void evaluateRule(PendingChange change) {
        if (change.proposal().rule() instanceof CommitRule.Named rule) {
            List<Result> results = List.copyOf(change.results());
            registry.decisionFunction(rule.name())
                    .ifPresent(judgement -> context().work(() -> {
                        boolean commits = commits(rule.name(), judgement, results);
                        submit(new ByteWriter(16)
                                .putByte(VERDICT)
                                .putLong(change.index())
                                .putByte(commits ? 1 : 0));
                    }));
        }
        // Schedule a retry, because the decision function may not be registered yet, or the verdict entry may be
        // rejected.
        context().callAfter(RETRY_NANOS, change.index());
    }

    /** Calls a decision function. If it throws, the change does not commit. Runs on a worker thread. */
    private boolean commits(String rule, DecisionFunction function, List<Result> results) {
        try {
            return function.commits(results);
        } catch (Exception e) {
            counters.handlerFailures.increment();
            context().logFailure("decision function '" + rule + "' failed, which counts as a rollback", e);
            return false;
        }
    }

    private void decide(PendingChange change, Decision.Status status, long index) {
        Decision decision = new Decision(change.receipt(), index, status, change.results());
        List<Result> results = decision.results();
        pending.remove(change.index());
        expiries.cancel(change.index());
        pendingBytes -= change.entry().remaining();
        String type = change.proposal().type();
        chain.append(
                new HashChain.Facts(change.receipt(), index, type, change.origin(), status),
                change.entry(),
                new ByteWriter(256).putList(results, ValueCodec::result).buffer());
        count(status);
        if (!decision.committed()) {
            handlerRegistry.rollback(change, decision);
        } else if (!type.equals(HEADS)) {
            CommittedChange committed = new CommittedChange(change.execution(), Optional.of(decision));
            checkpoints.committed(committed);
            handlerRegistry.commit(change.proposal().scope(), committed);
        }
        handlerRegistry.reached(chain.tip());
        change.caller()
                .ifPresent(c -> context().complete(() -> c.complete(new Outcome.Done<>(decision.receipt(), decision))));
        ejectDiverged(change, results);
        conflicts.remove(change).forEach(this::start);
    }

    private void ejectDiverged(PendingChange change, List<Result> results) {
        if (change.proposal().ejects()) {
            if (results.stream()
                    .anyMatch(
                            r -> r.kind() == Result.Kind.DIVERGED && r.member().equals(self()))) {
                handlerRegistry.distrust();
            }
            results.stream()
                    .filter(r -> r.kind() == Result.Kind.DIVERGED)
                    .forEach(r -> context()
                            .eject(
                                    r.member(),
                                    "its result of change " + change.receipt() + " of type '"
                                            + change.proposal().type() + "' differs from that of most members"));
        }
    }

    private void count(Decision.Status status) {
        switch (status) {
            case COMMITTED -> counters.committed.increment();
            case ROLLED_BACK -> counters.rolledBack.increment();
            case EXPIRED -> counters.expired.increment();
        }
    }

    @Override
    protected void begin(Optional<SavedState> restored) {
        restored.ifPresent(saved -> {
            pending.values()
                    .forEach(change ->
                            forget(change, "this member received the group's state before it saw a decision"));
            members = saved.members();
            chain.restore(saved.tip(), saved.links());
            handlerRegistry.adopt(saved.types());
            checkpoints.adopt(saved.checkpoints());
        });
        registry.serving()
                .ifPresent(previous -> handlerRegistry.succeed(
                        previous.handlers(), previous.chain().tip(), chain.tip()));
        registry.serve(this);
        handlerRegistry.begin();
        restored.ifPresent(saved -> resume(saved.readPending()));
    }

    private void resume(List<PendingChange> open) {
        pending.keySet().forEach(expiries::cancel);
        pending.clear();
        pendingBytes = 0;
        conflicts = new ConflictQueue<>(PendingChange::sharesTargetWith);
        for (PendingChange change : open) {
            admit(change);
            if (change.awaitsJudgement() && change.takeJudgement()) {
                evaluateRule(change);
            }
        }
    }

    private void forget(PendingChange change, String why) {
        change.caller()
                .ifPresent(c -> context()
                        .complete(() -> c.complete(
                                new Outcome.Unknown<>(why + "; see the history of another member for its outcome"))));
    }

    private void submit(ByteWriter entry) {
        // The outcome can be ignored, because the timer submits the entry again until the change is decided.
        context().submit(entry.buffer(), Delivery.ATOMIC);
    }
}
