package org.consort.equilibrium.machine;

import static java.util.Objects.requireNonNull;

import java.nio.ByteBuffer;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.consort.Delivery;
import org.consort.Group;
import org.consort.NotExecutedException;
import org.consort.Outcome;
import org.consort.PlainText;
import org.consort.Registration;
import org.consort.RejectedException;
import org.consort.Statistics;
import org.consort.equilibrium.AgreementInfo;
import org.consort.equilibrium.AgreementKind;
import org.consort.equilibrium.AgreementStatus;
import org.consort.equilibrium.CustomKind;
import org.consort.equilibrium.Equilibrium;
import org.consort.equilibrium.FrozenValue;
import org.consort.equilibrium.MaxMap;
import org.consort.equilibrium.MoveFunction;
import org.consort.equilibrium.SettledListener;
import org.consort.internal.NumberMap;
import org.consort.models.CallWindows;
import org.consort.models.DeclinedException;
import org.consort.models.Names;
import org.consort.spi.ValueFuture;
import org.consort.spi.model.Model;
import org.jspecify.annotations.Nullable;

/**
 * The API object that users call. It is thread-safe, and stays valid when the member rejoins under a new incarnation.
 */
final class EquilibriumApi implements Equilibrium {

    private static final EquilibriumState NOTHING_YET = new EquilibriumState();

    private static final CallWindows.Size FREEZES = new CallWindows.Size(FreezeCallers.MAX_QUEUED, 0);

    private final Group group;
    private final CallWindows windows;
    private final LocalRegistry registry;

    EquilibriumApi(Group group, LocalRegistry registry) {
        this.group = group;
        this.windows = new CallWindows(group);
        this.registry = registry;
    }

    @Override
    public CompletableFuture<Long> open(String name, AgreementKind<?> kind) {
        return ValueFuture.of(submit(RequestCodec.open(Names.check("name", name), check(kind)), ResponseCodec::number));
    }

    private static <K extends AgreementKind<?>> K check(K kind) {
        requireNonNull(kind, "kind");
        if (kind instanceof CustomKind own) {
            Names.check("name", own.function());
        }
        return kind;
    }

    @Override
    public CompletableFuture<Long> drop(String name) {
        return ValueFuture.of(submit(RequestCodec.drop(Names.check("name", name)), ResponseCodec::index));
    }

    @Override
    public Map<String, AgreementInfo> agreements() {
        Map<String, AgreementInfo> all = new TreeMap<>();
        state().byName().forEach((name, agreement) -> all.put(name, info(agreement)));
        return all;
    }

    private static AgreementInfo info(AgreementState agreement) {
        AgreementLog log = agreement.log();
        return new AgreementInfo(
                log.name(),
                log.id(),
                log.kind(),
                agreement.status(),
                frozen(log),
                agreement.exchange().failureReason());
    }

    @Override
    public <T> void propose(String name, AgreementKind<T> kind, T value) {
        AgreementState agreement = agreementState(name, kind);
        if (group.state() == Group.State.LEFT) {
            throw new NotExecutedException(Outcome.Reason.NOT_A_MEMBER, "this node has left the group");
        }
        Object checked = checked(name, kind, value);
        Consumer<Object> check = all -> agreement.exchange().check(all);
        if (orThrow(() -> registry.proposals().add(name, kind, checked, check))) {
            notifyMachine(machine -> machine.proposed(name));
        }
    }

    /**
     * Validates a proposed value and returns a copy, because the caller may continue to modify the original. The type
     * is checked at run time, since the compiler does not check all uses of generic types.
     */
    private static Object checked(String name, AgreementKind<?> kind, @Nullable Object value) {
        if (!(kind instanceof MaxMap)) {
            if (value instanceof Double number && Double.isFinite(number)) {
                return value;
            }
            throw new IllegalArgumentException(
                    "proposed " + value + " for '" + name + "': only finite numbers can be agreed on");
        }
        if (!(value instanceof Map<?, ?> map)) {
            throw new IllegalArgumentException(
                    "proposed " + value + " for '" + name + "': use a map of names to numbers");
        }
        Map<String, Long> copy = new HashMap<>();
        map.forEach((key, number) -> {
            if (!(key instanceof String text) || !(number instanceof Long given)) {
                throw new IllegalArgumentException("proposed " + PlainText.line(String.valueOf(key)) + "=" + number
                        + " for '" + name + "': each entry must map a String to a Long");
            }
            copy.put(text, given);
        });
        return NumberMap.of(copy);
    }

    /**
     * Runs a task on the current state machine. If that state machine is replaced in the meantime, the task also runs
     * on its successor.
     */
    private void notifyMachine(Consumer<EquilibriumStateMachine> what) {
        Optional<EquilibriumStateMachine> notified = Optional.empty();
        for (Optional<EquilibriumStateMachine> at = registry.serving(); !at.equals(notified); at = registry.serving()) {
            at.ifPresent(machine -> machine.context().execute(() -> what.accept(machine)));
            notified = at;
        }
    }

    @Override
    @SuppressWarnings("unchecked")
    public <T> Optional<AgreementStatus<T>> status(String name, AgreementKind<T> kind) {
        return agreementState(name, kind).status().map(standing -> (AgreementStatus<T>) standing);
    }

    @Override
    @SuppressWarnings("unchecked")
    public <T> Registration onSettled(String name, AgreementKind<T> kind, double epsilon, SettledListener<T> listener) {
        requireNonNull(listener, "listener");
        if (!(epsilon >= kind.epsilon())) {
            throw new IllegalArgumentException("ε " + epsilon + " is too small for '" + name
                    + "', whose members stop at " + kind.epsilon() + ": use at least that value");
        }
        SettledSubscription subscription = new SettledSubscription(
                Names.check("name", name), check(kind), epsilon, (SettledListener<Object>) listener);
        registry.subscribe(subscription);
        notifyMachine(machine -> machine.onSubscribed(subscription));
        return () -> {
            subscription.close();
            registry.unsubscribe(subscription);
        };
    }

    @Override
    public <T> CompletableFuture<T> freeze(String name, AgreementKind<T> kind) {
        Names.check("name", name);
        return windows.admit("calls to freeze '" + name + "'", FREEZES, 0, () -> requestFreeze(name, kind));
    }

    @SuppressWarnings("unchecked")
    private <T> CompletableFuture<T> requestFreeze(String name, AgreementKind<T> kind) {
        Optional<EquilibriumStateMachine> at = registry.serving();
        CompletableFuture<Outcome<HeldValue>> frozen =
                at.isEmpty() ? notYet() : at.get().requestFreeze(name, kind);
        return ValueFuture.of(frozen.thenApply(outcome -> outcome.map(held -> (T) held.value(kind))));
    }

    @Override
    @SuppressWarnings("unchecked")
    public <T> Optional<FrozenValue<T>> frozen(String name, AgreementKind<T> kind) {
        return frozen(agreementState(name, kind).log()).map(frozen -> (FrozenValue<T>) frozen);
    }

    private static Optional<FrozenValue<?>> frozen(AgreementLog log) {
        return log.frozen().map(settled -> new FrozenValue<>(settled.held().value(log.kind()), settled.receipt()));
    }

    @Override
    public Registration register(String name, MoveFunction function) {
        Registration registration = registry.add(Names.check("name", name), function);
        notifyMachine(machine -> machine.moves(name));
        return () -> {
            registration.close();
            notifyMachine(machine -> machine.moves(name));
        };
    }

    @Override
    public Statistics statistics() {
        EquilibriumCounters counters = registry.counters();
        Statistics.Builder all = Statistics.builder();
        all.put("equilibrium.agreements", state().byName().size());
        all.put("equilibrium.early", counters.early.sum());
        all.put("equilibrium.malformed", counters.malformed.sum());
        all.put("equilibrium.refused", counters.refused.sum());
        all.put("equilibrium.reported", counters.reported.sum());
        all.put("equilibrium.said", counters.sent.sum());
        all.put("equilibrium.settled", counters.settled.sum());
        return all.build();
    }

    private CompletableFuture<Outcome<Long>> submit(
            ByteBuffer entry, Function<Outcome<ByteBuffer>, Outcome<Long>> reply) {
        Optional<EquilibriumStateMachine> at = registry.serving();
        return at.isEmpty()
                ? notYet()
                : at.get().context().submit(entry, Delivery.ATOMIC).thenApply(reply);
    }

    /**
     * Returns the rejection for a call made before this node has joined for the first time. State machines of past
     * incarnations reject requests themselves.
     */
    private <T> CompletableFuture<Outcome<T>> notYet() {
        return CompletableFuture.completedFuture(Model.notJoined(group));
    }

    private EquilibriumState state() {
        return registry.serving().map(EquilibriumStateMachine::state).orElse(NOTHING_YET);
    }

    private AgreementState agreementState(String name, AgreementKind<?> kind) {
        Names.check("name", name);
        EquilibriumStateMachine machine =
                registry.serving().orElseThrow(() -> Model.notJoined(group).exception());
        return orThrow(() -> machine.agreementState(name, kind));
    }

    private static <T> T orThrow(java.util.function.Supplier<T> question) {
        try {
            return question.get();
        } catch (DeclinedException declined) {
            throw new RejectedException(declined.reason(), declined.detail());
        }
    }
}
