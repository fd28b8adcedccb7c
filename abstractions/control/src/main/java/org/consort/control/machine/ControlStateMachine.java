package org.consort.control.machine;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import org.consort.Delivery;
import org.consort.Member;
import org.consort.MemberId;
import org.consort.Receipt;
import org.consort.View;
import org.consort.control.ChangeExecution;
import org.consort.control.CommitRule;
import org.consort.control.Conclusion;
import org.consort.control.Decision;
import org.consort.control.Result;
import org.consort.spi.model.Entry;
import org.consort.spi.model.Snapshot;
import org.consort.spi.model.StateMachine;
import org.consort.spi.model.StateMachineContext;
import org.consort.spi.protocol.Tally;
import org.jspecify.annotations.Nullable;

/**
 * Decides every change the same way at every member.
 *
 * <p>It connects three parts that run on different threads. <em>Replicated state</em>: history, members and pending changes.
 * Only log events (an entry, a tally, a view) modify it, on the group's thread. <em>User code</em>: {@link HandlerRegistry}
 * runs it in the order of the log, voted handlers on worker threads; their results come back as answers. <em>Callers</em>:
 * they use {@link ControlApi} on any thread. It outlives this state machine and finds the serving one in the
 * {@link LocalRegistry}.
 *
 * <p>A change is <em>open</em> from its entry on, <em>started</em> when no earlier open change conflicts with it, and
 * <em>decided</em> by the first event after which its rule is certain: a tally, a view that loses a target, the verdict of a
 * registered function, or the expiry that any member submits when its timer fires. So every change is decided eventually.
 */
final class ControlStateMachine implements StateMachine {

    /** Kinds of entries: the first byte. */
    static final int INLINE = 1;

    static final int CHANGE = 2;
    static final int EXPIRE = 3;
    static final int VERDICT = 4;

    /** Answers to submitters: the first byte. */
    static final int DONE = 0;

    static final int FAILED = 1;
    static final int BUSY = 2;
    static final int BAD = 3;

    /** The built-in type that compares histories. */
    static final String HEADS = "consort.heads";

    private static final long AGAIN_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final ByteBuffer NO_RESULTS = ByteBuffer.allocate(0);

    private final StateMachineContext context;
    private final LocalRegistry registry;
    private final ControlCounters counters;
    private final MemberId self;
    private final HandlerRegistry handlerRegistry;
    private final HashChain chain;
    private final AtomicReference<@Nullable SavedState> restored = new AtomicReference<>();
    private final Map<Long, PendingChange> pending = new TreeMap<>();
    private ConflictQueue<PendingChange> conflicts = new ConflictQueue<>(PendingChange::conflictsWith);
    private List<Member> members = List.of();
    private int pendingBytes;
    private boolean serves;

    ControlStateMachine(StateMachineContext context, LocalRegistry registry, int historyRecords) {
        this.context = context;
        this.registry = registry;
        this.counters = registry.counters();
        // group.self() changes when the next incarnation begins.
        this.self = context.group().self();
        this.handlerRegistry = new HandlerRegistry(context, registry);
        this.chain = new HashChain(historyRecords);
    }

    /** Any thread. */
    StateMachineContext context() {
        return context;
    }

    /** Any thread. */
    MemberId self() {
        return self;
    }

    /** Any thread, for the methods that say so. */
    HandlerRegistry handlers() {
        return handlerRegistry;
    }

    /** For reading, on any thread. */
    HashChain chain() {
        return chain;
    }

    @Override
    public ByteBuffer apply(Entry entry) {
        enter();
        ByteBuffer payload = entry.payload();
        try {
            int kind = payload.hasRemaining() ? payload.get() & 0xff : -1;
            return switch (kind) {
                case INLINE -> inline(entry, payload);
                case CHANGE -> open(entry, payload);
                case EXPIRE -> expire(entry, new RequestReader(payload));
                case VERDICT -> verdict(entry, new RequestReader(payload));
                default -> throw new MalformedException("entry of kind " + kind);
            };
        } catch (MalformedException e) {
            counters.malformed.increment();
            return new RequestWriter(1).u8(BAD).done();
        }
    }

    @Override
    public void tallied(Tally tally, long index) {
        enter();
        PendingChange change = pending.get(tally.voteId());
        if (change == null) {
            // Already decided: late answers and repeated tallies change nothing.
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
        members = view.members();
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
        PendingChange change = pending.get(token >>> 1);
        if (change != null && (token & 1) == 0) {
            submit(new RequestWriter(16).u8(EXPIRE).i64(change.index()));
            // Repeat until it is decided: the entry may be rejected, or lost with the view.
            context.callAfter(AGAIN_NANOS, token);
        } else if (change != null && change.awaitsJudgement()) {
            judge(change);
        }
    }

    @Override
    public Snapshot snapshot() {
        enter();
        return new StateSnapshot(save(handlerRegistry.save()), handlerRegistry);
    }

    @Override
    public void restore(InputStream in) throws IOException {
        restored.set(SavedState.readFrom(in));
    }

    @Override
    public boolean isAwaited() {
        return pending.values().stream().anyMatch(change -> change.caller().isPresent());
    }

    @Override
    public void stop() {
        pending.values().forEach(change -> forget(change, "this member stopped before the change was decided"));
    }

    /** The replicated state, together with these handler states. */
    SavedState save(List<SavedHandlerState> handlers) {
        ByteBuffer open = SavedState.writePending(pending.values(), pending.size());
        return new SavedState(chain.tip(), chain.links(), members, open, handlers);
    }

    private ByteBuffer inline(Entry entry, ByteBuffer payload) {
        ByteBuffer whole = payload.duplicate();
        String type = InlineChangeCodec.readType(payload);
        Receipt receipt = new Receipt(entry.epoch(), entry.index());
        InlineChangeCodec.Done done =
                handlerRegistry.inline(new ChangeExecution(type, payload.slice(), receipt, entry.sender()));
        chain.append(
                new HashChain.Facts(receipt, entry.index(), type, entry.sender(), Decision.Outcome.COMMITTED),
                whole,
                NO_RESULTS.duplicate());
        counters.committed.increment();
        return entry.isLocal() ? done.encode() : NOTHING;
    }

    private ByteBuffer open(Entry entry, ByteBuffer payload) {
        ChangeProposal proposal = ChangeProposal.read(new RequestReader(payload));
        if (pending.size() >= Limits.PENDING
                || pendingBytes + payload.remaining() > Limits.PENDING_BYTES
                || payload.remaining() > Limits.ENTRY_BYTES) {
            counters.refused.increment();
            return new RequestWriter(1).u8(BUSY).done();
        }
        Receipt receipt = new Receipt(entry.epoch(), entry.index());
        PendingChange change = new PendingChange(
                receipt, entry.sender(), TargetAnswer.copy(payload), TargetResolver.of(proposal.target(), members));
        if (entry.isLocal()) {
            registry.takeCaller(proposal.token()).ifPresent(change::caller);
        }
        admit(change);
        if (proposal.type().equals(HEADS) && change.openTargetOf(self).isPresent()) {
            // Answer here and nowhere else: only at the change's own entry is the head the one to compare.
            context.answer(change.index(), head());
        }
        conclude(change, entry.index());
        return new RequestWriter(1).u8(DONE).done();
    }

    private void admit(PendingChange change) {
        pending.put(change.index(), change);
        pendingBytes += change.entry().remaining();
        context.callAfter(TimeUnit.MILLISECONDS.toNanos(change.proposal().limitMillis()), change.index() << 1);
        if (conflicts.add(change)) {
            start(change);
        }
    }

    private void start(PendingChange change) {
        if (change.openTargetOf(self).isEmpty()) {
            context.answer(change.index(), NOTHING);
            return;
        }
        if (change.proposal().type().equals(HEADS)) {
            return;
        }
        handlerRegistry.prepare(
                change,
                answer -> context.execute(() -> {
                    // After a restore, the same index may belong to another change, which must not get this answer.
                    if (pending.get(change.index()) == change) {
                        context.answer(change.index(), answer);
                    }
                }));
    }

    private ByteBuffer head() {
        HashChain.Tip tip = chain.tip();
        return TargetAnswer.succeeded(new RequestWriter(40)
                .i64(tip.count())
                .rest(ByteBuffer.wrap(tip.hash()))
                .done());
    }

    private void conclude(PendingChange change, long index) {
        Optional<Boolean> verdict = change.verdict();
        if (verdict.isPresent()) {
            decide(change, verdict.get() ? Decision.Outcome.COMMITTED : Decision.Outcome.ROLLED_BACK, index);
        } else if (change.awaitsJudgement() && change.takeJudgement()) {
            judge(change);
        }
    }

    private ByteBuffer expire(Entry entry, RequestReader in) {
        long index = in.i64();
        in.end();
        PendingChange change = pending.get(index);
        if (change != null) {
            boolean met = DecisionArithmetic.isMet(change.proposal().rule(), change.results());
            decide(change, met ? Decision.Outcome.COMMITTED : Decision.Outcome.EXPIRED, entry.index());
        }
        return NOTHING;
    }

    private ByteBuffer verdict(Entry entry, RequestReader in) {
        long index = in.i64();
        boolean commits = in.u8() == 1;
        in.end();
        PendingChange change = pending.get(index);
        if (change != null && change.awaitsJudgement()) {
            decide(change, commits ? Decision.Outcome.COMMITTED : Decision.Outcome.ROLLED_BACK, entry.index());
        }
        return NOTHING;
    }

    private void judge(PendingChange change) {
        if (change.proposal().rule() instanceof CommitRule.Named rule) {
            List<Result> results = change.results();
            registry.judgement(rule.name())
                    .ifPresent(judgement -> context.work(() -> {
                        boolean commits = registry.judge(judgement, results);
                        submit(new RequestWriter(16)
                                .u8(VERDICT)
                                .i64(change.index())
                                .u8(commits ? 1 : 0));
                    }));
        }
        // Try again later: the function may not be registered yet, and the verdict may be rejected.
        context.callAfter(AGAIN_NANOS, change.index() << 1 | 1);
    }

    private void decide(PendingChange change, Decision.Outcome outcome, long index) {
        List<Result> results = change.results();
        Decision decision = new Decision(change.receipt(), index, outcome, results);
        pending.remove(change.index());
        pendingBytes -= change.entry().remaining();
        String type = change.proposal().type();
        chain.append(
                new HashChain.Facts(change.receipt(), index, type, change.origin(), outcome),
                change.entry(),
                new RequestWriter(256).each(results, ValueCodec::result).done());
        count(outcome);
        if (!type.equals(HEADS)) {
            handlerRegistry.settle(change, decision);
        }
        change.caller().ifPresent(c -> context.complete(() -> c.complete(new Conclusion.Decided(decision))));
        ejectDiverged(change, results);
        conflicts.remove(change).forEach(this::start);
    }

    private void ejectDiverged(PendingChange change, List<Result> results) {
        if (change.proposal().ejects()) {
            results.stream()
                    .filter(r -> r.kind() == Result.Kind.DIVERGED)
                    .forEach(r -> context.eject(
                            r.member(),
                            "its result of change " + change.receipt() + " of type '"
                                    + change.proposal().type() + "' differs from that of most members"));
        }
    }

    private void count(Decision.Outcome outcome) {
        switch (outcome) {
            case COMMITTED -> counters.committed.increment();
            case ROLLED_BACK -> counters.rolledBack.increment();
            case EXPIRED -> counters.expired.increment();
        }
    }

    /** Starts to serve, and takes over the state that {@link #restore} read on another thread. Called before anything else on the group's thread. */
    private void enter() {
        SavedState saved = restored.getAndSet(null);
        if (serves && saved == null) {
            return;
        }
        if (saved != null) {
            pending.values()
                    .forEach(change ->
                            forget(change, "this member took over the group's state before it saw a decision"));
            members = saved.members();
            chain.restore(saved.tip(), saved.links());
            handlerRegistry.adopt(saved.types());
        }
        if (!serves) {
            serves = true;
            registry.serve(this);
        }
        handlerRegistry.begin();
        if (saved != null) {
            resume(saved.readPending());
        }
    }

    private void resume(List<PendingChange> open) {
        pending.clear();
        pendingBytes = 0;
        conflicts = new ConflictQueue<>(PendingChange::conflictsWith);
        for (PendingChange change : open) {
            admit(change);
            if (change.awaitsJudgement() && change.takeJudgement()) {
                judge(change);
            }
        }
    }

    private void forget(PendingChange change, String why) {
        change.caller()
                .ifPresent(c -> context.complete(() -> c.complete(
                        new Conclusion.Unknown(why + "; see the history of another member for its outcome"))));
    }

    private void submit(RequestWriter entry) {
        // The outcome doesn't matter: the timer submits again until the change is decided.
        var unused = context.submit(entry.done(), Delivery.ATOMIC);
    }
}
