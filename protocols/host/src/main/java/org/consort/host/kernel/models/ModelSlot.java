package org.consort.host.kernel.models;

import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentMap;
import org.consort.Group;
import org.consort.Outcome;
import org.consort.host.base.wire.Entries;
import org.consort.host.base.wire.ModuleVersion;
import org.consort.host.kernel.log.ModelVersion;
import org.consort.host.kernel.log.StateMachineLookup;
import org.consort.spi.Settings;
import org.consort.spi.WireVersion;
import org.consort.spi.model.Model;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.model.StateMachine;
import org.jspecify.annotations.Nullable;

/**
 * The place of one model in a group at this node. It holds the currently installed version of the model and the API
 * object that users hold, and it outlives updates of the model's bundle. May be used from any thread.
 */
public final class ModelSlot {

    private final String name;
    private final Class<?> type;
    private final int number;
    private final Settings settings;
    private final Group group;
    private volatile ModelVersion version;
    private volatile boolean isEnabled;
    private final Optional<ModelProxy> proxy;
    private Optional<ModelFactory> factory;
    private Optional<Model> model;

    private Object api;
    private final ConcurrentMap<String, Object> shared = new ConcurrentHashMap<>();

    /**
     * Creates the slot, and the first version of its model.
     *
     * @throws IllegalArgumentException if the model rejects its settings
     */
    ModelSlot(int number, ModelFactory factory, Settings settings, Group group) {
        this.number = number;
        this.name = factory.name();
        this.type = factory.type();
        this.settings = settings;
        this.group = group;
        this.version = ModelVersion.of(factory);
        if (name.equals(ModuleVersion.HOST.name())) {
            throw new IllegalArgumentException("the name '" + name + "' is reserved: give the model another one");
        }
        Model made = factory.create(settings, group);
        made.attach(shared);
        this.factory = Optional.of(factory);
        this.model = Optional.of(made);
        this.api = made.api();
        this.proxy = ModelProxy.of(name, type, api);
    }

    /**
     * Returns the wire version of the installed version of the model, or of the last version if none is installed now.
     */
    public WireVersion wireVersion() {
        return version.wire();
    }

    public ModelVersion version() {
        return version;
    }

    public String name() {
        return name;
    }

    Class<?> type() {
        return type;
    }

    public int number() {
        return number;
    }

    /**
     * Returns true if the group uses this model, as far as this node knows. Until the node has joined, that is assumed
     * for the models that it started with.
     */
    public boolean isEnabled() {
        return isEnabled;
    }

    public void setEnabled(boolean now) {
        isEnabled = now;
    }

    /**
     * Combines a state machine of the installed version with this slot's name, target and version, for applying the
     * log.
     */
    public StateMachineLookup.Model with(StateMachine machine) {
        return new StateMachineLookup.Model(name, target(), machine, version);
    }

    /** Returns the hash of the model's name, which log entries carry as their target. */
    public int target() {
        return Entries.hash(name);
    }

    /** Returns the API object that users hold. */
    synchronized Object api() {
        return proxy.map(ModelProxy::proxy).orElse(api);
    }

    /** Returns the factory of the installed version, or empty while there is none. */
    public synchronized Optional<ModelFactory> factory() {
        return factory;
    }

    /** Returns the installed version of the model, or empty while there is none. */
    public synchronized Optional<Model> model() {
        return model;
    }

    /**
     * Returns true if this slot holds a version other than the preferred version. The argument is null if no version is
     * installed.
     */
    public synchronized boolean isOutdated(@Nullable ModelFactory preferred) {
        return factory.isPresent() && factory.get() != preferred;
    }

    /**
     * Returns true if the given version can replace the current version. Its API must have exactly the type that users
     * hold.
     */
    public boolean isCompatibleWith(ModelFactory next) {
        return next.name().equals(name) && next.type().equals(type);
    }

    /** Removes the installed version, so that this slot no longer references it. */
    public synchronized void leave(Outcome.NotExecuted<?> refusal) {
        // If there is no model now, the proxy keeps the results of the version that was removed earlier.
        Optional<Map<String, Object>> results = model.map(Model::detach);
        proxy.ifPresent(p -> results.ifPresent(r -> p.leave(refusal, r)));
        factory = Optional.empty();
        version = ModelVersion.absent(wireVersion());
        model = Optional.empty();
    }

    /**
     * Installs a new version of the model. {@link #serve} must be called when its state machine runs.
     *
     * @throws IllegalArgumentException if the new version rejects the settings
     */
    public synchronized void enter(ModelFactory next) {
        Model made = next.create(settings, group);
        made.attach(shared);
        ModelVersion nextVersion = ModelVersion.of(next);
        proxy.ifPresent(p -> p.enter(made.api()));
        factory = Optional.of(next);
        model = Optional.of(made);
        version = nextVersion;
    }

    /** Directs the users' calls to the new version from now on. */
    public synchronized void serve() {
        api = model.map(Model::api).orElse(api);
        proxy.ifPresent(ModelProxy::serve);
    }
}
