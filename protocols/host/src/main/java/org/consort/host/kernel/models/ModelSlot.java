package org.consort.host.kernel.models;

import java.lang.ref.WeakReference;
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

/** The slot of one model in a group at this node. It stays while versions of the model come and go. Any thread. */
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

    /** Weak, so that its bundle can be unloaded. */
    private WeakReference<@Nullable ModelFactory> rejected = new WeakReference<>(null);

    private Object api;
    private final ConcurrentMap<String, Object> shared = new ConcurrentHashMap<>();

    /**
     * Creates the model for the first time.
     *
     * @throws IllegalArgumentException if it refuses its settings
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

    /** The wire version of the installed version of the model, or of the last one if there is none now. */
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
     * Whether the group has this model, as far as this node knows. Until it has joined, it assumes so for the models
     * that it started with.
     */
    public boolean isEnabled() {
        return isEnabled;
    }

    public void setEnabled(boolean now) {
        isEnabled = now;
    }

    /** A machine of the installed version, as the log sees it. */
    public StateMachineLookup.Model with(StateMachine machine) {
        return new StateMachineLookup.Model(name, target(), machine, version);
    }

    /** The hash of its name, which entries carry. */
    public int target() {
        return Entries.hash(name);
    }

    /** The API object that users hold. */
    synchronized Object api() {
        return proxy.map(ModelProxy::proxy).orElse(api);
    }

    /** The installed version. */
    public synchronized Optional<Model> model() {
        return model;
    }

    /** Whether it has a version other than the preferred version, which is null if none is installed. */
    public synchronized boolean isOutdated(@Nullable ModelFactory preferred) {
        return factory.isPresent() && factory.get() != preferred;
    }

    /** Whether another version can take over: its API must have exactly the type that users hold. */
    public boolean isCompatibleWith(ModelFactory next) {
        return next.name().equals(name) && next.type().equals(type);
    }

    /** Removes the installed version: nothing here refers to it any more. */
    public synchronized void leave(Outcome.NotExecuted<?> refusal) {
        // Without a model, the proxy keeps the results of the version that was removed before.
        Optional<Map<String, Object>> results = model.map(Model::detach);
        proxy.ifPresent(p -> results.ifPresent(r -> p.leave(refusal, r)));
        factory = Optional.empty();
        version = ModelVersion.absent(wireVersion());
        model = Optional.empty();
    }

    /** Like {@link #leave}, for a version that has failed. */
    public synchronized void reject(Outcome.NotExecuted<?> refusal) {
        rejected = new WeakReference<>(factory.orElse(null));
        leave(refusal);
    }

    /** Whether this version has failed. It stays unused until its bundle is started again. */
    public synchronized boolean hasRejected(ModelFactory installed) {
        return rejected.get() == installed;
    }

    /**
     * Adds another version; {@link #serve} follows when its machine runs.
     *
     * @throws IllegalArgumentException if it refuses the settings
     */
    public synchronized void enter(ModelFactory next) {
        Model made = next.create(settings, group);
        made.attach(shared);
        factory = Optional.of(next);
        model = Optional.of(made);
        version = ModelVersion.of(next);
        proxy.ifPresent(p -> p.enter(made.api()));
    }

    /** The new version answers calls from now on. */
    public synchronized void serve() {
        api = model.map(Model::api).orElse(api);
        proxy.ifPresent(ModelProxy::serve);
    }
}
