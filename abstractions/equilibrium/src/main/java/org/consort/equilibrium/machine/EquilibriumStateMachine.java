package org.consort.equilibrium.machine;

import java.io.IOException;
import java.io.InputStream;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import org.consort.Outcome;
import org.consort.Receipt;
import org.consort.View;
import org.consort.equilibrium.AgreementError;
import org.consort.equilibrium.AgreementKind;
import org.consort.equilibrium.CustomKind;
import org.consort.equilibrium.MaxMap;
import org.consort.models.DeclinedException;
import org.consort.models.ModelStateMachine;
import org.consort.models.Names;
import org.consort.models.Responses;
import org.consort.spi.ByteReader;
import org.consort.spi.MalformedException;
import org.consort.spi.model.Entry;
import org.consort.spi.model.Snapshot;
import org.consort.spi.model.StateMachineContext;

/**
 * The replicated state machine of the equilibrium model. It routes each log entry and gossip message to the agreement
 * that it belongs to.
 */
final class EquilibriumStateMachine extends ModelStateMachine<EquilibriumState> {

    private final LocalRegistry registry;
    private final HostLink host;
    private final AgreementMemory memory;
    private final Set<Runnable> pendingQueries = ConcurrentHashMap.newKeySet();
    private volatile EquilibriumState state = new EquilibriumState();
    private volatile boolean stopped;
    private Receipt receipt = new Receipt(0, 0);

    /**
     * True from the start or a restore until the next view, which adds this node's proposals and subscriptions to the
     * new state.
     */
    private boolean awaitsView;

    EquilibriumStateMachine(StateMachineContext context, LocalRegistry registry, long gapNanos) {
        super(context, registry.counters());
        this.registry = registry;
        this.host = new HostLink(context, gapNanos, registry.counters());
        this.memory = new AgreementMemory(context.memory());
    }

    /** Returns the current state of all agreements. May be called on any thread. */
    EquilibriumState state() {
        return state;
    }

    /**
     * Requests a freeze of an agreement that includes all proposals made at this node before the call. May be called on
     * any thread.
     *
     * @return a future that completes even if this state machine stops first
     */
    CompletableFuture<Outcome<HeldValue>> requestFreeze(String name, AgreementKind<?> kind) {
        CompletableFuture<Outcome<HeldValue>> answer = context().future();
        Runnable over = () -> answer.complete(
                new Outcome.NotExecuted<>(Outcome.Reason.NOT_A_MEMBER, "this node is no longer in the group"));
        pendingQueries.add(over);
        context().execute(() -> {
            if (pendingQueries.remove(over)) {
                addFreezeCaller(name, kind, outcome -> context().complete(() -> answer.complete(outcome)));
            }
        });
        if (stopped && pendingQueries.remove(over)) {
            over.run();
        }
        return answer;
    }

    private void addFreezeCaller(String name, AgreementKind<?> kind, Consumer<Outcome<HeldValue>> caller) {
        try {
            AgreementState agreement = agreementState(name, kind);
            proposed(name);
            agreement.freezeCallers().add(caller);
            agreement.requestFreeze();
        } catch (DeclinedException declined) {
            caller.accept(new Outcome.Rejected<>(declined.reason(), declined.detail()));
        }
    }

    @Override
    protected ByteBuffer malformed(String why) {
        return Responses.rejected(AgreementError.MALFORMED, why);
    }

    @Override
    protected ByteBuffer execute(Entry entry, ByteReader in) {
        if (registry.reaches(this, entry)) {
            serve();
        }
        receipt = receipt(entry);
        checkLength(entry, Limits.ENTRY_BYTES);
        int kind = in.getByte();
        return switch (kind) {
            case RequestCodec.OPEN -> open(entry, in);
            case RequestCodec.DROP -> drop(in);
            case RequestCodec.REPORT -> report(entry, in);
            case RequestCodec.RETRACT -> retract(entry, in);
            case RequestCodec.FREEZE -> freeze(entry, in);
            case RequestCodec.ABORT -> abort(in);
            default -> throw new MalformedException("an entry of kind " + kind);
        };
    }

    private ByteBuffer open(Entry entry, ByteReader in) {
        String name = Names.read(in);
        AgreementKind<?> kind = RequestCodec.readKind(in);
        in.atEnd();
        Optional<AgreementState> there = state.named(name);
        if (there.isPresent()) {
            AgreementLog log = there.get().log();
            log.check(kind);
            return Responses.number(log.id());
        }
        if (state.all().size() >= Limits.AGREEMENTS) {
            throw new DeclinedException(
                    AgreementError.LIMIT,
                    "the limit of " + Limits.AGREEMENTS + " agreements is reached: drop one first");
        }
        AgreementState agreement = agreementState(new AgreementLog(entry.index(), name, kind));
        state.add(agreement);
        agreement.enter(true, self());
        if (registry.isVisible(this)) {
            applyLocalProposals(agreement);
        }
        return Responses.number(entry.index());
    }

    private AgreementState agreementState(AgreementLog log) {
        return new AgreementState(log, exchange(log.name(), log.kind()), host);
    }

    private GossipExchange exchange(String name, AgreementKind<?> kind) {
        if (kind instanceof MaxMap) {
            return new LatticeExchange(self(), memory.new Account());
        }
        return new NumberExchange(
                self(),
                kind,
                new MovementRule(
                        context(),
                        name,
                        kind,
                        kind instanceof CustomKind own
                                ? () -> registry.moveFunction(own.function())
                                : () -> Optional.of(MovementRule::midpoint)));
    }

    private ByteBuffer drop(ByteReader in) {
        String name = Names.read(in);
        in.atEnd();
        AgreementState agreement = state.named(name).orElseThrow(() -> unknown(name));
        Optional<SettledValue> before = agreement.log().settled();
        state.remove(agreement);
        agreement.drop();
        context().clear(name);
        if (registry.isVisible(this)) {
            registry.proposals().remove(name);
        }
        before.ifPresent(settled -> subscriptions(agreement).forEach(each -> each.revoked(context(), receipt)));
        return NOTHING;
    }

    private static DeclinedException unknown(String what) {
        return new DeclinedException(
                AgreementError.NO_SUCH_AGREEMENT, "there is no agreement '" + what + "': open it first");
    }

    private ByteBuffer report(Entry entry, ByteReader in) {
        AgreementState agreement = known(in);
        AgreementLog log = agreement.log();
        long view = in.getLong(0, Long.MAX_VALUE);
        ValueDigest digest = ValueDigest.read(in);
        Optional<HeldValue> held =
                in.hasRemaining() ? Optional.of(agreement.exchange().readValue(in)) : Optional.empty();
        in.atEnd();
        if (held.isPresent() && !held.get().digest().equals(digest)) {
            throw new MalformedException("the value does not match its digest");
        }
        if (view == state.view()) {
            log.report(entry.sender(), digest, held);
            decide(agreement);
        }
        return NOTHING;
    }

    private ByteBuffer retract(Entry entry, ByteReader in) {
        AgreementState agreement = known(in);
        in.atEnd();
        agreement.log().retract(entry.sender());
        decide(agreement);
        return NOTHING;
    }

    private AgreementState known(ByteReader in) {
        long id = in.getLong();
        return state.get(id).orElseThrow(() -> unknown("#" + id));
    }

    private void decide(AgreementState agreement) {
        Optional<SettledValue> before = agreement.log().settled();
        agreement.log().decide(host.view(), receipt);
        notifySubscriptions(agreement, before);
        agreement.decided();
        agreement.log().decideFreeze(host.view(), receipt).ifPresent(outcome -> freezeEnded(agreement, outcome));
    }

    /** Notifies the subscriptions if the agreement has settled on a new value, or is no longer settled. */
    private void notifySubscriptions(AgreementState agreement, Optional<SettledValue> before) {
        Optional<SettledValue> now = agreement.log().settled();
        if (now.isPresent() && !now.equals(before)) {
            registry.counters().settled.increment();
            subscriptions(agreement).forEach(each -> each.settled(context(), agreement.status(now.get())));
        } else if (now.isEmpty() && before.isPresent()) {
            subscriptions(agreement).forEach(each -> each.revoked(context(), receipt));
        }
    }

    private List<SettledSubscription> subscriptions(AgreementState agreement) {
        return registry.subscriptions(agreement.log().name()).stream()
                .filter(subscription -> registry.isVisible(this) && subscription.isOf(agreement.log()))
                .toList();
    }

    private ByteBuffer freeze(Entry entry, ByteReader in) {
        AgreementState agreement = known(in);
        Optional<ValueDigest> reported = in.hasRemaining() ? Optional.of(ValueDigest.read(in)) : Optional.empty();
        in.atEnd();
        AgreementLog log = agreement.log();
        // Retract a stale report here, because the sender's own retraction may have been refused. The stale report
        // could otherwise freeze a value that lacks the sender's proposals.
        if (!reported.equals(log.reported(entry.sender()))) {
            log.retract(entry.sender());
        }
        log.startFreeze(entry.index());
        decide(agreement);
        if (log.freezeIndex() == entry.index()) {
            agreement.freezeBegan();
        }
        agreement.reevaluate();
        return NOTHING;
    }

    private ByteBuffer abort(ByteReader in) {
        AgreementState agreement = known(in);
        long freezeIndex = in.getLong(1, Long.MAX_VALUE);
        in.atEnd();
        if (freezeIndex == agreement.log().freezeIndex()) {
            freezeEnded(agreement, agreement.log().abortFreeze());
        }
        return NOTHING;
    }

    /**
     * Ends a freeze. Applies the proposals that were held back before it requests the next freeze, so that a series of
     * freezes cannot starve them.
     */
    private void freezeEnded(AgreementState agreement, Outcome<HeldValue> outcome) {
        agreement.freezeEnded(receipt.index(), outcome);
        if (registry.isVisible(this)) {
            proposed(agreement.log().name());
            agreement.requestFreeze();
        }
    }

    @Override
    public void receive(Entry entry) {
        if (entry.isLocal()) {
            return;
        }
        try {
            ByteReader in = reader(entry);
            Optional<AgreementState> agreement = state.get(in.getLong());
            boolean asks = in.getFlag();
            if (agreement.isPresent() && entry.length() <= Limits.ENTRY_BYTES) {
                agreement.get().receive(entry.sender(), asks, in);
            } else {
                // The message arrived before the entry that opens the agreement, or after the entry that dropped it.
                // Ignoring it is safe, because a sender that gets no reply repeats its message.
                registry.counters().early.increment();
            }
        } catch (MalformedException e) {
            registry.counters().malformed.increment();
        }
    }

    /**
     * Looks up an agreement. May be called on any thread.
     *
     * @throws DeclinedException if there is no agreement with this name, or it has another kind
     */
    AgreementState agreementState(String name, AgreementKind<?> kind) {
        AgreementState agreement = state.named(name).orElseThrow(() -> unknown(name));
        agreement.log().check(kind);
        return agreement;
    }

    /**
     * Re-evaluates the agreements that use a move function, after the function was registered or its registration was
     * closed. Must be called on the group's thread.
     */
    void moves(String moveFunction) {
        for (AgreementState agreement : state.all()) {
            if (agreement.log().kind() instanceof CustomKind own
                    && own.function().equals(moveFunction)) {
                agreement.reevaluate();
            }
        }
    }

    /**
     * Applies this node's new proposals to an agreement, unless a freeze holds them back. Must be called on the group's
     * thread.
     */
    void proposed(String name) {
        state.named(name)
                .filter(agreement -> !agreement.log().isFreezing())
                .ifPresent(agreement -> registry.proposals()
                        .takeFresh(name, agreement.log().kind())
                        .ifPresent(agreement::propose));
    }

    /** Applies the proposals that this node made before this state machine or the agreement existed. */
    private void applyLocalProposals(AgreementState agreement) {
        AgreementLog log = agreement.log();
        LocalProposals proposals = registry.proposals();
        Optional<Object> more = agreement.exchange().hasProposed()
                ? proposals.takeFresh(log.name(), log.kind())
                : proposals.take(log.name(), log.kind());
        more.ifPresent(agreement::propose);
    }

    /**
     * Notifies a new subscription of its agreement's value, if the agreement is currently settled. Must be called on
     * the group's thread.
     */
    void onSubscribed(SettledSubscription subscription) {
        state.named(subscription.name())
                .filter(agreement -> subscription.isOf(agreement.log()))
                .ifPresent(agreement -> agreement
                        .log()
                        .settled()
                        .ifPresent(now -> subscription.settled(context(), agreement.status(now))));
    }

    @Override
    public void alarm(long token) {
        host.called(token);
    }

    @Override
    public void viewChanged(View view) {
        host.enter(view);
        memory.members(view.size());
        enter();
        boolean begins = awaitsView;
        awaitsView = false;
        boolean isNew = view.index() != state.view();
        state.view(view.index());
        receipt = new Receipt(context().group().epoch(), view.index());
        for (AgreementState agreement : List.copyOf(state.all())) {
            Optional<SettledValue> before = agreement.log().settled();
            agreement.enter(isNew, self());
            notifySubscriptions(agreement, before);
        }
        if (registry.reaches(this, view) || begins && registry.isVisible(this)) {
            serve();
        }
    }

    private void serve() {
        registry.serve(this);
        List.copyOf(state.all()).forEach(this::applyLocalProposals);
        registry.subscriptions().forEach(this::onSubscribed);
    }

    @Override
    public boolean isAwaited() {
        return state.all().stream()
                .anyMatch(agreement -> agreement.freezeCallers().hasBatch());
    }

    private void failFreezeCallers() {
        for (AgreementState agreement : state.all()) {
            agreement
                    .freezeCallers()
                    .fail(new Outcome.Unknown<>("this member left the group or updated the model during the freeze of '"
                            + agreement.log().name() + "': freeze it again"));
        }
    }

    @Override
    public void stop() {
        stopped = true;
        failFreezeCallers();
        for (Runnable over : pendingQueries) {
            if (pendingQueries.remove(over)) {
                context().callback(over);
            }
        }
        registry.subscriptions().forEach(subscription -> subscription.revoked(context(), receipt));
    }

    @Override
    protected Snapshot capture() {
        registry.proposals().captured();
        return new StateSnapshot(state);
    }

    @Override
    protected EquilibriumState read(InputStream in) throws IOException {
        return StateSnapshot.read(in, this::agreementState);
    }

    @Override
    protected void begin(Optional<EquilibriumState> restored) {
        failFreezeCallers();
        restored.ifPresent(saved -> {
            state.all().forEach(agreement -> agreement.exchange().close());
            state = saved;
        });
        awaitsView = true;
    }
}
