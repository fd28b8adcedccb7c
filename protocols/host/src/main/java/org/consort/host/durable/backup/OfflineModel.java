package org.consort.host.durable.backup;

import java.io.IOException;
import java.lang.reflect.Proxy;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.concurrent.CompletableFuture;
import java.util.function.BiFunction;
import org.consort.Group;
import org.consort.MemberId;
import org.consort.host.base.metrics.GroupCounters;
import org.consort.host.base.runtime.Callbacks;
import org.consort.host.base.runtime.Environment;
import org.consort.host.base.runtime.Listeners;
import org.consort.host.base.wire.Entries;
import org.consort.host.kernel.log.GroupSnapshot;
import org.consort.host.kernel.log.LogApplier;
import org.consort.host.kernel.log.ModelVersion;
import org.consort.host.kernel.log.StateMachineLookup;
import org.consort.host.kernel.log.VersionLevels;
import org.consort.host.kernel.submission.SubmissionQueue;
import org.consort.spi.ByteReader;
import org.consort.spi.Settings;
import org.consort.spi.model.MemoryBudget;
import org.consort.spi.model.Model;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.model.StateMachine;
import org.consort.spi.model.StateMachineContext;

/**
 * Loads a saved state into a single model, so that offline tools can read it without a node and without the other
 * models.
 */
public final class OfflineModel {
    private OfflineModel() {}

    /**
     * Finds the model with the given API type on the class path, loads the saved state into it, and returns its API.
     * Only local reads work, and nothing expires.
     */
    public static <T> T load(SavedState saved, Class<T> type) throws IOException {
        return type.cast(load(saved, factory(type), Model::machine).api());
    }

    /** Finds the model with the given API type on the class path. */
    public static ModelFactory factory(Class<?> type) throws IOException {
        return ServiceLoader.load(ModelFactory.class).stream()
                .map(ServiceLoader.Provider::get)
                .filter(each -> each.type() == type)
                .findFirst()
                .orElseThrow(() -> new IOException("no installed model provides " + type.getName()));
    }

    /** Creates a model, and loads the saved state into the state machine that {@code machine} returns for it. */
    static Model load(
            SavedState saved, ModelFactory factory, BiFunction<Model, StateMachineContext, StateMachine> machine)
            throws IOException {
        GroupSnapshot.Head head = saved.head();
        // The stub pretends to be an active member, because a model serves reads only at a member.
        Group group = stub(
                Group.class,
                Map.of("name", saved.group(), "self", head.view().oldest().id(), "state", Group.State.ACTIVE));
        Model model = factory.create(new Settings(factory.name(), Map.of()), group);
        StateMachineContext context =
                stub(StateMachineContext.class, Map.of("group", group, "memory", MemoryBudget.NOMINAL));
        replay(saved, factory.name(), ModelVersion.of(factory), machine.apply(model, context));
        return model;
    }

    /** Gives a state machine the snapshot of the model with this name, and applies the later entries and views. */
    public static void replay(SavedState saved, String model, ModelVersion version, StateMachine machine)
            throws IOException {
        GroupSnapshot.Head head = saved.head();
        StateMachineLookup machines = new StateMachineLookup(
                List.of(new StateMachineLookup.Model(model, Entries.hash(model), machine, version)));
        check(VersionLevels.of(head).only(model), machines);
        saved.snapshot()
                .read(in -> GroupSnapshot.read(in, (name, part) -> {
                    if (name.equals(model)) {
                        machine.restore(part);
                    }
                }));
        // The submission queue and the callbacks stay unused, because no entry comes from this member and there are no
        // listeners.
        Callbacks callbacks = new Callbacks(saved.group(), stub(Environment.TaskExecutor.class, Map.of()), () -> 1);
        LogApplier applier = new LogApplier(
                new MemberId("offline", 1),
                new SubmissionQueue(1, 1, "offline", () -> {}, callbacks.waitCheck()),
                callbacks,
                new Listeners(),
                new GroupCounters(),
                stub(LogApplier.HostEntries.class, Map.of()));
        applier.replaceModels(() -> machines);
        applier.adoptTables(ByteReader.of(head.tables()));
        applier.reassembler().restore(head.partials());
        applier.begin(head.view(), head.lastIndex());
        saved.replay(applier::deliver, applier::install);
        check(applier.levels().only(model), machines);
    }

    private static void check(VersionLevels levels, StateMachineLookup machines) throws IOException {
        Optional<String> refusal = levels.refusal(machines.versions());
        if (refusal.isPresent()) {
            throw new IOException(refusal.get());
        }
    }

    /**
     * Returns a proxy whose methods return the given results, by method name. Other methods do nothing if they return
     * void, a boolean (false), a long (0) or a future (which never completes). The remaining methods throw
     * {@code UnsupportedOperationException}.
     */
    private static <T> T stub(Class<T> type, Map<String, Object> results) {
        Map<Class<?>, Object> nothing = Map.of(
                void.class,
                "",
                boolean.class,
                false,
                long.class,
                0L,
                CompletableFuture.class,
                new CompletableFuture<>());
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    Object result = results.getOrDefault(method.getName(), nothing.get(method.getReturnType()));
                    if (result == null) {
                        throw new UnsupportedOperationException(method + " needs a running node");
                    }
                    return result;
                }));
    }
}
