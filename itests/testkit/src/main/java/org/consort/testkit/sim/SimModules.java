package org.consort.testkit.sim;

import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.consort.Group;
import org.consort.host.ConsortNode;
import org.consort.host.kernel.modules.ModuleRegistry;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.protocol.ProtocolFactory;
import org.consort.spi.transport.Transport;

/** A node's modules. As in a container, each module can be removed and later reinstalled as another version. */
final class SimModules implements ModuleRegistry {

    private static final long LATEST_MILLIS = 400;

    private final ClusterSim sim;
    private final SimProcess process;
    private final SeededRandom random;
    private final List<ProtocolFactory> protocols;
    private final List<ModelFactory> models;
    private final ModelFactory recorder;

    /** The models that can be updated, whether or not they are installed now. */
    private final List<ModelFactory> allModels;

    private final Set<Object> updating = new HashSet<>();
    private final Map<String, Transport> transports = new TreeMap<>();
    private final Transport mainTransport;
    private final long allOpenNanos;
    private Optional<Group> group = Optional.empty();

    SimModules(ClusterSim sim, SimProcess process) {
        this.sim = sim;
        this.process = process;
        this.random = sim.context().random.split();
        this.protocols = new ArrayList<>(sim.plan().protocols());
        this.models = new ArrayList<>(sim.plan().abstractions());
        this.recorder = new RecordingModel.Factory(sim);
        this.allModels = Stream.concat(models.stream(), Stream.of(recorder)).toList();
        sim.plan().transports().forEach(type -> transports.put(type, new SimTransport(process, type)));
        this.mainTransport = Objects.requireNonNull(transports.get(SimTransport.TYPE));
        // Sometimes the additional transports open late. This never applies with the TLS transport, because a node that
        // is configured to use it cannot join before it is open.
        boolean late = transports.size() > 1 && !transports.containsKey(SimTransport.TLS) && random.chance(0.3);
        this.allOpenNanos =
                late ? sim.context().clock.nowNanos() + random.between(1, LATEST_MILLIS) * VirtualClock.MILLI : 0;
    }

    ModelFactory recorder() {
        return recorder;
    }

    /** Sets the group that uses these modules. */
    void serve(Group user) {
        group = Optional.of(user);
    }

    void install(ModelFactory model) {
        models.add(0, model);
        ConsortNode.reconcileModules(group.orElseThrow());
    }

    void uninstall(ModelFactory model) {
        models.remove(model);
        ConsortNode.releaseModule(group.orElseThrow(), model);
    }

    /** Removes a module and reinstalls it after the given time. Returns an action that reinstalls it immediately. */
    Runnable replace(Fault.Part part, long awayNanos) {
        ModuleUpdate<?> update = switch (part) {
            case MODEL -> model();
            case PROTOCOL -> protocol();
            case TRANSPORT -> transport();
        };
        process.simThread(() -> {}).post(() -> update.begin(awayNanos));
        return update::finishNow;
    }

    private ModuleUpdate<ModelFactory> model() {
        return new ModuleUpdate<>(random.pick(allModels), models::add, models::remove);
    }

    private ModuleUpdate<ProtocolFactory> protocol() {
        String type = group.orElseThrow().stack().protocol();
        return new ModuleUpdate<>(
                protocol(type).orElseGet(() -> random.pick(sim.plan().protocols())), protocols::add, protocols::remove);
    }

    private ModuleUpdate<Transport> transport() {
        return new ModuleUpdate<>(
                mainTransport,
                back -> {
                    process.listen(true);
                    process.setClosingTransport(false);
                    transports.put(SimTransport.TYPE, back);
                },
                gone -> {
                    process.setClosingTransport(true);
                    transports.remove(SimTransport.TYPE);
                });
    }

    /** The update of one module. The same factory serves as the old and the new version, because it is stateless. */
    private final class ModuleUpdate<M> {
        private final M module;
        private final Consumer<M> add;
        private final Consumer<M> remove;
        private boolean away;
        private boolean skipsDelay;

        ModuleUpdate(M module, Consumer<M> add, Consumer<M> remove) {
            this.module = module;
            this.add = add;
            this.remove = remove;
        }

        private void begin(long awayNanos) {
            if (!updating.add(module)) {
                return;
            }
            remove.accept(module);
            ConsortNode.releaseModule(group.orElseThrow(), module).thenAccept(may -> {
                if (module instanceof SimTransport) {
                    process.listen(false);
                }
                process.simThread(() -> {}).post(() -> onRemoved(may, awayNanos));
            });
        }

        private void onRemoved(boolean may, long awayNanos) {
            trace(may ? " releases " : " can't release ");
            away = true;
            process.simThread(() -> {}).postAfter(may && !skipsDelay ? awayNanos : 0, this::reinstall);
        }

        void finishNow() {
            skipsDelay = true;
            process.simThread(() -> {}).post(this::reinstall);
        }

        private void reinstall() {
            if (!away || !process.runs()) {
                return;
            }
            away = false;
            trace(" gets another version of ");
            add.accept(module);
            updating.remove(module);
            ConsortNode.reconcileModules(group.orElseThrow()).thenAccept(inPlace -> {
                if (!inPlace) {
                    sim.fail(process.name() + " can't update in place to another version of " + module);
                }
            });
        }

        private void trace(String what) {
            sim.context()
                    .trace
                    .add(
                            sim.context().clock.nowNanos(),
                            () -> process.name() + what + module.getClass().getSimpleName());
        }
    }

    @Override
    public Transport transport(String name) {
        if (!hasTransport(name)) {
            throw new IllegalArgumentException("there is no transport '" + name + "'");
        }
        return Objects.requireNonNull(transports.get(name));
    }

    @Override
    public boolean hasTransport(String name) {
        return openTransports().containsKey(name);
    }

    @Override
    public Map<String, Transport> openTransports() {
        boolean all = sim.context().clock.nowNanos() >= allOpenNanos;
        Map<String, Transport> open = new TreeMap<>(transports);
        open.keySet().removeIf(type -> !all && !type.equals(SimTransport.TYPE));
        return open;
    }

    @Override
    public List<ProtocolFactory> protocols() {
        return List.copyOf(protocols);
    }

    @Override
    public List<ModelFactory> abstractions() {
        return List.copyOf(models);
    }

    @Override
    public void close() {
        transports.values().forEach(Transport::close);
    }
}
