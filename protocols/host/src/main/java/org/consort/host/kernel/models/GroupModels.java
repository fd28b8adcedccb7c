package org.consort.host.kernel.models;

import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BiFunction;
import org.consort.Group;
import org.consort.host.base.wire.ModuleVersion;
import org.consort.host.kernel.log.ModelStandIn;
import org.consort.host.kernel.log.StateMachineLookup;
import org.consort.host.kernel.modules.GroupModules;
import org.consort.spi.Settings;
import org.consort.spi.model.ModelFactory;
import org.consort.spi.model.StateMachine;
import org.consort.spi.model.StateMachineContext;

/**
 * Holds a group's models at this node, each in a slot, and provides their API objects. The API objects stay valid for
 * as long as the group exists, across incarnations of the member and versions of the models. May be used from any
 * thread.
 */
public final class GroupModels {

    private final List<ModelSlot> slots = new CopyOnWriteArrayList<>();
    private final Settings settings;
    private final Group group;
    private final GroupModules modules;
    private volatile Runnable onChange = () -> {};
    private volatile Optional<String> missingModel = Optional.empty();

    private GroupModels(Settings settings, Group group, GroupModules modules) {
        this.modules = modules;
        this.settings = settings;
        this.group = group;
    }

    /**
     * Creates the models of a group.
     *
     * @throws IllegalArgumentException if a model refuses its settings
     */
    public static GroupModels of(List<ModelFactory> factories, Settings settings, Group group, GroupModules modules) {
        GroupModels models = new GroupModels(settings, group, modules);
        factories.forEach(preferred -> modules.useFirstThatWorks(
                preferred, factory -> models.install(factory).setEnabled(true)));
        return models;
    }

    /**
     * Creates a model that the group does not use yet. This method must not be called concurrently.
     *
     * @throws IllegalArgumentException if the model rejects its settings
     */
    public ModelSlot install(ModelFactory factory) {
        Optional<ModelSlot> earlier = slot(factory.name());
        if (earlier.isPresent() && earlier.get().isCompatibleWith(factory)) {
            earlier.get().enter(factory);
            earlier.get().serve();
            return earlier.get();
        }
        int number = earlier.map(ModelSlot::number).orElse(slots.size());
        ModelSlot slot = new ModelSlot(number, factory, settings.under(factory.name()), group);
        earlier.ifPresentOrElse(old -> slots.set(number, slot), () -> slots.add(slot));
        return slot;
    }

    /** Sets the action that runs on the group's thread when {@link #apis} may have changed. */
    public void onChange(Runnable action) {
        onChange = action;
    }

    /**
     * Returns the name of a model that the last incarnation needed for a log or a snapshot, and that was not installed.
     */
    public Optional<String> missingModel() {
        return missingModel;
    }

    public void setMissingModel(Optional<String> model) {
        missingModel = model;
    }

    void changed() {
        onChange.run();
    }

    public List<ModelSlot> slots() {
        return slots;
    }

    /** Returns the API object of the given type, if a model provides it. */
    public Optional<Object> api(Class<?> type) {
        return slots.stream()
                .filter(slot -> slot.type().equals(type))
                .map(ModelSlot::api)
                .findFirst();
    }

    /** Returns the API objects of the models that the group uses, by type. */
    public Map<Class<?>, Object> apis() {
        Map<Class<?>, Object> all = new LinkedHashMap<>();
        slots.stream().filter(ModelSlot::isEnabled).forEach(slot -> all.put(slot.type(), slot.api()));
        return all;
    }

    /** Returns the name and the wire version of each model that the group uses. */
    public List<String> versions() {
        return slots.stream()
                .filter(ModelSlot::isEnabled)
                .map(slot -> new ModuleVersion(slot.name(), slot.wireVersion()).toString())
                .toList();
    }

    ModelSlot slot(int number) {
        return slots.get(number);
    }

    /** Returns the slot of the model with the given name, if there is one. */
    public Optional<ModelSlot> slot(String name) {
        return slots.stream().filter(slot -> slot.name().equals(name)).findFirst();
    }

    /**
     * Returns the names of the models that are missing while their bundles are updated, or while another version
     * replaces one that has failed. No incarnation can start without them.
     */
    public List<String> absent() {
        return slots.stream()
                .filter(slot -> slot.isEnabled()
                        && slot.factory().map(modules::isBeingReplaced).orElse(true))
                .map(ModelSlot::name)
                .toList();
    }

    /**
     * Creates the empty state machines for one incarnation, with a stand-in for each model of the group that is
     * missing. Must be called on the group's thread.
     */
    public StateMachineLookup machines(BiFunction<Integer, Integer, StateMachineContext> contexts) {
        List<StateMachineLookup.Model> machines = new ArrayList<>();
        for (ModelSlot slot : slots) {
            StateMachineContext context = contexts.apply(slot.number(), slot.target());
            machine(slot, context)
                    .or(() -> slot.isEnabled()
                            ? Optional.of(new ModelStandIn(Optional.empty(), () -> {}))
                            : Optional.empty())
                    .ifPresent(machine -> machines.add(slot.with(machine)));
        }
        return new StateMachineLookup(machines, new StateMachineLookup.Faults() {
            @Override
            public void refused(String why) {
                modules.rejectIfIncompatible(why);
            }

            @Override
            public void restoreFailed(String model, Throwable failure) {
                slot(model).ifPresent(slot -> rejectIfReplaceable(slot, failure));
            }
        });
    }

    private Optional<StateMachine> machine(ModelSlot slot, StateMachineContext context) {
        try {
            return slot.model().map(model -> model.machine(context));
        } catch (RuntimeException | LinkageError e) {
            if (!rejectIfReplaceable(slot, e)) {
                throw e;
            }
            return Optional.empty();
        }
    }

    private boolean rejectIfReplaceable(ModelSlot slot, Throwable failure) {
        return slot.factory()
                .filter(factory -> modules.rejectIfReplaceable(factory, "it has thrown " + failure))
                .isPresent();
    }

    /**
     * Returns true if an explicit setting, instead of the memory budget, limits the state of the model in the given
     * slot.
     */
    public boolean hasOwnLimit(int slot) {
        return settings.values().containsKey(slots.get(slot).name() + ".limit.bytes");
    }
}
